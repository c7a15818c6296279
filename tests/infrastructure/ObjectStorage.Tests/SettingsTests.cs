using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.ObjectStorage.Tests;

/// <summary>In the rows, CLASS stands for the property that selects the store, and ~ for rsm.config.</summary>
public sealed class SettingsTests
{
    private const string Aiven = "CLASS=io.aiven.kafka.tieredstorage.RemoteStorageManager ";
    private const string Kafkas = "CLASS=org.apache.kafka.server.log.remote.storage.LocalTieredStorage ";
    private const string Backend = "~storage.backend.class=io.aiven.kafka.tieredstorage.storage.";
    private const string Bucket = "CLASS=s3 ~storage.s3.bucket.name=b ";
    private const string Container = "CLASS=azure ~storage.azure.container.name=box ";

    [Theory]
    [InlineData("", "remote.log.storage.manager.class.name is missing")]
    [InlineData("CLASS=com.example.Hdfs", "class.name=com.example.Hdfs: this Java class is not built in")]
    [InlineData(Bucket + "remote.log.metadata.manager.class.name=a.B", "remote.log.metadata.manager.class.name=a.B")]
    [InlineData(Aiven + Backend + "gcs.GcsStorage", "GcsStorage: this Java class is not built in")]
    [InlineData(Bucket + Backend + "filesystem.FileSystemStorage", "it contradicts")]
    [InlineData("CLASS=directory", "rsm.config.storage.root is missing")]
    [InlineData(Kafkas + "~dir=d ~delete.on.close=true", "rsm.config.delete.on.close=true")]
    [InlineData(Bucket + "~encryption.enabled=true", "rsm.config.encryption.enabled=true")]
    [InlineData(Bucket + "~compression.enabled=true", "rsm.config.compression.enabled=true")]
    [InlineData(Bucket + "~storage.s3.multipart.upload.part.size=1", "part.size=1: expected a number from 5242880")]
    [InlineData(Bucket + "~storage.s3.storage.class=GLACIER", "storage.class=GLACIER")]
    [InlineData(Bucket + "~storage.s3.endpoint.url=https://user:hush@host", "endpoint.url: expected")]
    [InlineData(Bucket + "~storage.aws.secret.access.key=hush", "must be set together")]
    [InlineData(Bucket + "~storage.aws.access.key.id=hush ~storage.aws.secret.access.key=hush ~storage.aws.credentials.file=f", "Only one")]
    [InlineData(Aiven + Backend + "azure.AzureBlobStorage", "rsm.config.storage.azure.container.name is missing")]
    [InlineData(Container + "~storage.azure.connection.string=hush ~storage.azure.account.name=abc", "cannot be combined with rsm.config")]
    [InlineData(Container + "~storage.azure.endpoint.url=https://host?hush", "endpoint.url: expected")]
    [InlineData(Container + "~storage.azure.upload.block.size=102399", "block.size=102399: expected a number from 102400")]
    [InlineData(Container + "~storage.proxy.password=hush", "rsm.config.storage.proxy.password is not supported")]
    public void What_cannot_be_obeyed_is_refused_by_name_and_without_secrets(string properties, string expected)
    {
        string message = Assert.Throws<BrokerConfigException>(() => Read(properties)).Message;

        Assert.Contains(expected, message);
        Assert.DoesNotContain("hush", message);
    }

    [Theory]
    [InlineData(Kafkas + "~dir=here", typeof(LocalTieredLayout))]
    [InlineData("CLASS=directory ~storage.root=here", typeof(AivenLayout))]
    [InlineData(Aiven + Backend + "filesystem.FileSystemStorage ~storage.root=here", typeof(AivenLayout))]
    [InlineData("CLASS=directory remote.log.storage.manager.impl.prefix=own. own.storage.root=here", typeof(AivenLayout))]
    public void The_class_selects_the_layout(string properties, Type layout)
    {
        using IRemoteSegmentStore store = Read(properties).Open(openBucket: null);

        Assert.Equal((layout, Path.GetFullPath("here")), (store.GetType(), store.Location));
    }

    [Fact]
    public void A_properties_file_of_Aivens_plugin_opens_its_bucket_and_names_what_is_ignored()
    {
        RemoteStoreSettings settings = Read(
            Aiven + Backend + "s3.S3Storage ~storage.s3.bucket.name=b ~storage.s3.region=r ~chunk.size=1 ~fetch.chunk.cache.size=1");
        S3Settings? bucket = null;

        settings.Open(given => new DirectoryStore((bucket = (S3Settings)given).Bucket, createsRoot: false)).Dispose();

        Assert.Equal(("b", "r"), (bucket?.Bucket, bucket?.Region));
        Assert.Equal(["rsm.config.fetch.chunk.cache.size"], settings.IgnoredProperties);
        Assert.Contains("no S3 client", Assert.Throws<BrokerConfigException>(() => settings.Open(openBucket: null)).Message);
    }

    private static RemoteStoreSettings Read(string properties) => RemoteStoreSettings.Read(new ConfigResolver(properties
        .Replace("CLASS", "remote.log.storage.manager.class.name").Replace("~", "rsm.config.")
        .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1])));
}
