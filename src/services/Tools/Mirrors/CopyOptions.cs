using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Records;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>The options that backup, restore and mirror share.</summary>
internal static class CopyOptions
{
    public static readonly Option Server = BalanceClient.Server;
    public static readonly Option DryRun = new("dry-run", null, "Changes nothing, and says what it would do.");
    public static readonly Option Rate = new("bytes-per-second", "NUMBER", "Copies no faster than this.");
    public static readonly Option Topics = new("topics", "PATTERN", "Selects topics by comma-separated names or regular expressions.");
    public static readonly Option From = new("from", "STORE", "The directory of the backups, s3://BUCKET/PREFIX, or a container's URL.");
    public static readonly Option StoreConfig = new("store-config", "FILE", "For a URL: the storage.* properties of tiered storage.");
    public static readonly Option At = new(
        "at", "TIME",
        "Uses the newest restore point up to this time, such as 2026-03-01T09:00Z or 2026-03-01T10:00+01:00. Only on a machine in UTC "
        + "may it lack a time zone.");
    public static readonly Option Override = new("config", "NAME=VALUE", "A property of the copied topics, in place of the source's.");
    public static readonly Option Factor = new(
        "replication-factor", "NUMBER",
        "Sets the replication factor of new topics. By default it is the source's, up to the number of brokers; a topic with one "
        + "replica gets the cluster's default.");

    /// <summary>Runs a command that a test may end, and that a signal simply kills: every step of it can be repeated.</summary>
    public static int Run(ToolContext context, GivenOptions given, Action<ToolReport> command)
    {
        ToolReport report = new(context, given.Has(DryRun.Name), () => context.Stop.IsCancellationRequested)
        {
            IsJson = given.Has(Option.Json.Name),
        };
        try
        {
            command(report);
            return report.ExitCode;
        }
        catch (OperationCanceledException) when (context.Stop.IsCancellationRequested)
        {
            return 1;
        }
    }

    public static ClusterAccess Cluster(ToolContext context, GivenOptions given)
    {
        ClusterConnection connection = ClusterConnection.Choose(context, given);
        return Cluster(context, "the cluster", connection.Servers, connection.Properties);
    }

    public static ClusterAccess Cluster(ToolContext context, string name, string servers, Dictionary<string, string> properties)
    {
        properties.TryAdd("client.id", "kafka-broker-copy");
        return new(
            name, ClientProperties.Settings(context, servers, properties), properties,
            properties.ContainsKey(ISchemaRegistry.UrlProperty) ? new RegistryProperties(properties).OpenTransport(context) : null);
    }

    public static TopicPattern? Pattern(GivenOptions given) => given.Value(Topics.Name) is { } text ? new(text) : null;

    public static CopyPace Pace(GivenOptions given) =>
        given.Long(Rate.Name) is <= 0 ? throw given.Refuse($"--{Rate.Name} must be above 0") : new(given.Long(Rate.Name));

    public static short? ReplicationFactor(GivenOptions given) => given.Int(Factor.Name) is < 1 or > short.MaxValue
        ? throw given.Refuse("The replication factor must be between 1 and 32767") : (short?)given.Int(Factor.Name);

    public static long? Time(ToolContext context, GivenOptions given) =>
        given.Value(At.Name) is { } text ? Times.ReadZoned(context, At.Name, text) : null;

    public static Dictionary<string, string> Overrides(GivenOptions given)
    {
        Dictionary<string, string> overrides = PropertyArguments.Merge([], given.Values(Override.Name));
        foreach ((string name, string value) in overrides)
        {
            ConfigDefinition known = ConfigDefinitions.Topic.Find(name) ?? throw new ToolFailure(
                $"--config {name}: a topic has no such property{Spelling.Hint(name, ConfigDefinitions.Topic.Names)}");
            if (known.Parse(value, out _) is { } problem) throw new ToolFailure(problem);
        }

        return overrides;
    }
}
