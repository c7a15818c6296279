using System.Globalization;
using System.Text;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Metadata.Telemetry;

/// <summary>A client's effective subscription: the combination of all client metrics subscriptions that match it (KIP-714).</summary>
/// <param name="SubscriptionId">Derived from the other fields; a push with a different id is out of date.</param>
/// <param name="PushIntervalMs">The shortest interval of the subscriptions, in ms.</param>
/// <param name="Metrics">Prefixes of metric names; empty for none.</param>
public sealed record TelemetryTerms(int SubscriptionId, int PushIntervalMs, IReadOnlyList<string> Metrics)
{
    private const int IntervalDefaultMs = 300_000;
    private const string EveryMetric = "*";

    /// <summary>The terms of a client under the subscriptions of an image.</summary>
    public static TelemetryTerms Of(MetadataImage image, TelemetryClient client)
    {
        var metrics = new SortedSet<string>(StringComparer.Ordinal);
        int? intervalMs = null;
        foreach ((ConfigResource resource, IReadOnlyDictionary<string, string> configs) in Subscriptions(image))
        {
            if (!Matches(configs.GetValueOrDefault("match"), client)) continue;
            metrics.UnionWith(Items(configs.GetValueOrDefault("metrics")));
            int own = ClientMetricsConfigRules.IntervalMsOf(configs.GetValueOrDefault("interval.ms")) ?? IntervalDefaultMs;
            intervalMs = Math.Min(intervalMs ?? own, own);
        }

        string[] requested = metrics.Contains(EveryMetric) ? [EveryMetric] : [.. metrics];
        int interval = intervalMs ?? IntervalDefaultMs;
        string text = $"{string.Join(',', requested)} {interval.ToString(CultureInfo.InvariantCulture)}";
        return new TelemetryTerms((int)Crc32C.Compute(Encoding.UTF8.GetBytes(text)) ^ client.InstanceId.GetHashCode(), interval, requested);
    }

    /// <summary>Whether an image has any subscription.</summary>
    public static bool AreAny(MetadataImage image) => Subscriptions(image).Any();

    private static IEnumerable<(ConfigResource Resource, IReadOnlyDictionary<string, string> Configs)> Subscriptions(MetadataImage image) =>
        image.Configs.Keys.Where(static resource => resource.Type == ConfigResourceType.ClientMetrics)
            .Select(resource => (resource, (IReadOnlyDictionary<string, string>)image.ConfigsOf(resource)));

    private static string[] Items(string? list) =>
        (list ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    // Apache Kafka stores patterns that need backtracking. Such a subscription matches nobody.
    private static bool Matches(string? patterns, TelemetryClient client) =>
        Array.TrueForAll(Items(patterns), pattern => ClientMetricsConfigRules.Matches(pattern, key => ValueOf(key, client)) == true);

    private static string ValueOf(string key, TelemetryClient client) => key switch
    {
        "client_instance_id" => client.InstanceId.ToString(),
        "client_id" => client.ClientId,
        "client_software_name" => client.SoftwareName,
        "client_software_version" => client.SoftwareVersion,
        "client_source_address" => client.SourceAddress,
        _ => client.SourcePort,
    };
}
