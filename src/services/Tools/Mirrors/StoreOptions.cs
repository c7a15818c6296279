using System.Text.RegularExpressions;
using KafkaCompatBroker.Copying.Stores;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>Opens the store that --to or --from names.</summary>
internal static partial class StoreOptions
{
    private const string Scheme = "s3://";
    private const string BucketProperty = "storage.s3.bucket.name";
    private const string NodePrefix = "rsm.config.";

    // The default of default.api.timeout.ms, for the commands that have no cluster.
    private const int TimeoutMs = 60_000;

    /// <param name="context">The run.</param>
    /// <param name="location">A directory that exists, s3://BUCKET/PREFIX, or the URL of a container with a prefix.</param>
    /// <param name="configFile">The properties of the bucket, or null.</param>
    /// <param name="timeoutMs">How long failed calls are retried.</param>
    public static BackupStore Open(ToolContext context, string location, string? configFile, CopyReport report, int timeoutMs = TimeoutMs)
    {
        StoreRetries retries = new(report, timeoutMs, context.Stop);
        if (location.Contains("://", StringComparison.Ordinal))
        {
            (BucketSettings bucket, string prefix) = ReadBucket(context, location, configFile);
            return new(OpenBucket(context, bucket), prefix, retries);
        }

        RefuseSecret(location);
        if (configFile is not null) throw new ToolFailure($"--store-config is for a bucket, and {location} is a directory.");

        // It is not created: its volume may not be mounted, and the backup would then fill another disk.
        if (!Directory.Exists(location)) throw new ToolFailure($"The directory {location} does not exist. Create or mount it.");
        return new(new DirectoryStore(location, createsRoot: false) { IsPrivate = true }, "", retries);
    }

    public static IObjectStore OpenBucket(ToolContext context, BucketSettings bucket) => context.OpenBucket?.Invoke(bucket)
        ?? throw new ToolFailure("This process has no client for S3 or Azure. Run the executable kafka-broker.");

    /// <summary>The settings of the bucket or container that a URL names, and what the keys begin with.</summary>
    public static (BucketSettings Bucket, string Prefix) ReadBucket(ToolContext context, string location, string? configFile)
    {
        RefuseSecret(location);
        Dictionary<string, string> properties = [];
        foreach ((string name, string value) in ClientProperties.Read(context, configFile))
        {
            properties[name.StartsWith(NodePrefix, StringComparison.Ordinal) ? name[NodePrefix.Length..] : name] = value;
        }

        if (!location.StartsWith(Scheme, StringComparison.Ordinal))
        {
            if (!Uri.TryCreate(location, UriKind.Absolute, out Uri? url) || url is not { Scheme: "http" or "https", Fragment: "" })
            {
                throw new ToolFailure(
                    $"{location} is neither a directory, nor {Scheme}BUCKET, nor https://ACCOUNT.blob.core.windows.net/CONTAINER.");
            }

            (AzureSettings container, string[] folders) = AzureSettings.Read(url, properties);
            return (container, Prefix(folders));
        }

        string[] parts = location[Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0) throw new ToolFailure($"{location} names no bucket.");
        if (!properties.TryAdd(BucketProperty, parts[0]) && properties[BucketProperty] != parts[0])
        {
            throw new ToolFailure($"{BucketProperty}={properties[BucketProperty]} contradicts {location}.");
        }

        return (S3Settings.Read(properties), Prefix(parts[1..]));
    }

    private static string Prefix(string[] folders) => string.Concat(folders.Select(static folder => folder + "/"));

    // Messages repeat the location, so this comes before any other check.
    private static void RefuseSecret(string location)
    {
        if (!Secret().IsMatch(location)) return;
        throw new ToolFailure(
            "The store must be named without a query, a password or a key, because every user of this machine can read the arguments of "
            + "a command. Put a SAS token into AZURE_STORAGE_SAS_TOKEN, a connection string into AZURE_STORAGE_CONNECTION_STRING, "
            + "or either into the file of --store-config.");
    }

    [GeneratedRegex(@"[?&]sig=|AccountKey=|SharedAccessSignature=|^\s*https?://([^/]*@|.*\?)|://[^/]*:[^/]*@", RegexOptions.IgnoreCase)]
    private static partial Regex Secret();
}
