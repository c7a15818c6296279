using KafkaCompatBroker.Copying.Stores;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>Opens the store that --to or --from names.</summary>
internal static class StoreOptions
{
    private const string Scheme = "s3://";
    private const string BucketProperty = "storage.s3.bucket.name";
    private const string NodePrefix = "rsm.config.";

    // The default of default.api.timeout.ms, for the commands that have no cluster.
    private const int TimeoutMs = 60_000;

    /// <param name="context">The run.</param>
    /// <param name="location">A directory that exists, or s3://BUCKET/PREFIX.</param>
    /// <param name="configFile">The properties of the bucket, or null.</param>
    /// <param name="timeoutMs">How long failed calls are retried.</param>
    public static BackupStore Open(ToolContext context, string location, string? configFile, CopyReport report, int timeoutMs = TimeoutMs)
    {
        StoreRetries retries = new(report, timeoutMs, context.Stop);
        if (!location.StartsWith(Scheme, StringComparison.Ordinal))
        {
            if (location.Contains("://", StringComparison.Ordinal))
            {
                throw new ToolFailure($"{location} is neither a directory nor {Scheme}BUCKET.");
            }

            if (configFile is not null) throw new ToolFailure($"--store-config is for a bucket, and {location} is a directory.");

            // It is not created: its volume may not be mounted, and the backup would then fill another disk.
            if (!Directory.Exists(location)) throw new ToolFailure($"The directory {location} does not exist. Create or mount it.");
            return new(new DirectoryStore(location, createsRoot: false) { IsPrivate = true }, "", retries);
        }

        string[] parts = location[Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0) throw new ToolFailure($"{location} names no bucket.");
        Dictionary<string, string> properties = [];
        foreach ((string name, string value) in ClientProperties.Read(context, configFile))
        {
            properties[name.StartsWith(NodePrefix, StringComparison.Ordinal) ? name[NodePrefix.Length..] : name] = value;
        }

        if (!properties.TryAdd(BucketProperty, parts[0]) && properties[BucketProperty] != parts[0])
        {
            throw new ToolFailure($"{BucketProperty}={properties[BucketProperty]} contradicts {location}.");
        }

        IObjectStore bucket = context.OpenBucket?.Invoke(S3Settings.Read(properties))
            ?? throw new ToolFailure("This process has no S3 client. Run the executable kafka-broker.");
        return new(bucket, string.Concat(parts.Skip(1).Select(static part => part + "/")), retries);
    }
}
