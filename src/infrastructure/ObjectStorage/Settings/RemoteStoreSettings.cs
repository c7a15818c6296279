using System.Collections;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;

namespace KafkaCompatBroker.ObjectStorage.Settings;

/// <summary>The built-in store that remote.log.storage.manager.class.name selects, with its properties.</summary>
public sealed class RemoteStoreSettings
{
    private const string ClassProperty = "remote.log.storage.manager.class.name";
    private const string MetadataClassProperty = "remote.log.metadata.manager.class.name";
    private const string KafkasClass = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage";
    private const string AivenPackage = "io.aiven.kafka.tieredstorage.";
    private const string AivensClass = AivenPackage + "RemoteStorageManager";
    private const string Choices = $"directory, s3, azure, {AivensClass} or {KafkasClass}";
    private const string Backend = "storage.backend.class";
    private const string S3Backend = AivenPackage + "storage.s3.S3Storage";
    private const string AzureBackend = AivenPackage + "storage.azure.AzureBlobStorage";
    private const string DirectoryBackend = AivenPackage + "storage.filesystem.FileSystemStorage";
    private const string Backends = $"{S3Backend}, {AzureBackend} or {DirectoryBackend}";
    private const int ChunkBytesDefault = 4 * 1024 * 1024;

    private readonly string _directory = "";
    private readonly BucketSettings? _bucket;
    private readonly bool _hasKafkasLayout;
    private readonly int _chunkBytes;

    private RemoteStoreSettings(string? className, StoreProperties properties)
    {
        _hasKafkasLayout = className == KafkasClass;
        if (_hasKafkasLayout)
        {
            properties.Refuse("delete.on.close", true, "remote segments are never deleted because a node stops");
            properties.Refuse("delete.enable", false, "remote segments are always deleted when they expire");
            _directory = properties.Required("dir", "the directory for remote segments");
        }
        else
        {
            _bucket = ReadBucket(className, properties);
            if (_bucket is null) _directory = properties.Required("storage.root", "the directory for remote segments");
            RefuseOtherFormats(properties);
            KeyPrefix = properties.Text("key.prefix") ?? "";
            _chunkBytes = properties.Number("chunk.size", least: 1, int.MaxValue / 2) ?? ChunkBytesDefault;
        }

        IgnoredProperties = properties.Unread;
    }

    /// <summary>What the key of every object begins with.</summary>
    public string KeyPrefix { get; } = "";

    /// <summary>The properties of the store that are set and have no effect.</summary>
    public IReadOnlyList<string> IgnoredProperties { get; }

    /// <summary>Reads the settings from a node's static properties.</summary>
    /// <exception cref="BrokerConfigException">A property is missing or cannot be obeyed. The message holds no secret.</exception>
    public static RemoteStoreSettings Read(ConfigResolver resolver)
    {
        ConfigValues values = resolver.BrokerValues(DynamicBrokerConfigs.None);
        string? builtIn = RemoteStorageDefinitions.RemoteLogMetadataManagerClassName.Default;
        if (values.Get(RemoteStorageDefinitions.RemoteLogMetadataManagerClassName) is var metadataClass && metadataClass != builtIn)
        {
            throw new BrokerConfigException(
                $"{MetadataClassProperty}={metadataClass}: this Java class is not built in, and its metadata cannot be read. Only Kafka's "
                + "default is, which uses the topic __remote_log_metadata.");
        }

        string prefix = values.Get(RemoteStorageDefinitions.RemoteLogStorageManagerImplPrefix)!;
        return new RemoteStoreSettings(
            values.Get(RemoteStorageDefinitions.RemoteLogStorageManagerClassName), new StoreProperties(resolver.StaticConfigs, prefix));
    }

    /// <exception cref="BrokerConfigException">The store would not open with these variables.</exception>
    public void CheckVariables(IDictionary environment) => (_bucket as AzureSettings)?.AccountIn(environment);

    /// <summary>Opens the store, without reading or writing.</summary>
    /// <param name="openBucket">Null in a process that does not link the SDKs of AWS and Azure.</param>
    /// <exception cref="BrokerConfigException">The store is a bucket, and the process cannot open one.</exception>
    public IRemoteSegmentStore Open(Func<BucketSettings, IObjectStore>? openBucket)
    {
        IObjectStore objects = OpenObjects(openBucket, _bucket);
        return _hasKafkasLayout ? new LocalTieredLayout(objects) : new AivenLayout(objects, KeyPrefix, _chunkBytes);
    }

    /// <summary>Tries the calls that a broker needs. Returns the location of the store, and a warning or null.</summary>
    /// <exception cref="ObjectStoreException">The store cannot be used.</exception>
    public Task<(string Location, string? Warning)> ProbeAsync(Func<BucketSettings, IObjectStore> openBucket, CancellationToken timeout) =>
        StoreProbe.RunAsync(_bucket, bucket => OpenObjects(openBucket, bucket), KeyPrefix, timeout);

    private IObjectStore OpenObjects(Func<BucketSettings, IObjectStore>? openBucket, BucketSettings? bucket) =>
        bucket is null ? new DirectoryStore(_directory, createsRoot: _hasKafkasLayout)
        : openBucket?.Invoke(bucket) ?? throw new BrokerConfigException(
            $"{ClassProperty}: an embedded broker has no S3 client and no Azure client. "
            + "Use directory, or run the executable kafka-broker.");

    /// <summary>Null for a directory.</summary>
    private static BucketSettings? ReadBucket(string? className, StoreProperties properties)
    {
        string backend = className switch
        {
            "s3" => S3Backend,
            "azure" => AzureBackend,
            "directory" => DirectoryBackend,
            AivensClass => properties.Required(Backend, $"the store, {Backends}"),
            null => throw new BrokerConfigException($"{ClassProperty} is missing: tiered storage needs {Choices}."),
            _ => throw new BrokerConfigException(
                $"{ClassProperty}={className}: this Java class is not built in, and its objects cannot be read. Use {Choices}."),
        };
        if (properties.Text(Backend) is { } named && named != backend)
        {
            throw properties.Invalid(Backend, $"it contradicts {ClassProperty}={className}");
        }

        return backend switch
        {
            S3Backend => S3Settings.Read(properties),
            AzureBackend => AzureSettings.Read(properties),
            DirectoryBackend => null,
            _ => throw properties.Invalid(Backend, $"this Java class is not built in. Use {Backends}"),
        };
    }

    private static void RefuseOtherFormats(StoreProperties properties)
    {
        properties.Refuse("compression.enabled", true, "compressed objects are not supported; use the topic's compression.type");
        properties.Refuse("encryption.enabled", true, "encrypted objects are not supported; let the store encrypt them");
        properties.Refuse("key.prefix.mask", true, "error messages show the keys of objects with their prefix");
        if (properties.Text("segment.format") is { } format && !format.Equals("kafka", StringComparison.OrdinalIgnoreCase))
        {
            throw properties.Invalid("segment.format", "only kafka is supported");
        }

        if (properties.Text("upload.rate.limit.bytes.per.second") is not null)
        {
            throw properties.Invalid("upload.rate.limit.bytes.per.second", "use remote.log.manager.copy.max.bytes.per.second");
        }
    }
}
