using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>Which properties a copied topic gets.</summary>
/// <param name="filter">Names those that the operator leaves out.</param>
/// <param name="overrides">Those that the operator sets.</param>
public sealed class TopicProperties(CopyFilter filter, IReadOnlyDictionary<string, string> overrides)
{
    public const string RetentionMs = "retention.ms";

    private const string RetentionBytes = "retention.bytes";
    private const string DeleteRetentionMs = "delete.retention.ms";
    private const string CleanupPolicy = "cleanup.policy";
    private const string MinInSyncReplicas = "min.insync.replicas";
    public const string RemoteStorage = "remote.storage.enable";
    private const long DeleteRetentionDefaultMs = 86_400_000;

    /// <summary>Whether the source is the same cluster, whose defaults the topic was set against.</summary>
    public bool IsSameCluster { get; init; }

    /// <summary>Whether the properties of tiered storage are copied.</summary>
    public bool KeepsTiering { get; init; }

    /// <summary>Those that this command or an earlier one has set. They never follow the source again.</summary>
    public IReadOnlyList<string> Own { get; private init; } = [.. overrides.Keys.Order(StringComparer.Ordinal)];

    /// <summary>A copy with a retention of its own may keep more than the source.</summary>
    public bool FollowsStart => IsCopied(RetentionMs) && IsCopied(RetentionBytes);

    /// <summary>
    /// Whether a property is copied even as the source's default, because another default would lose or refuse records. Some are copied
    /// only where the source's operator has chosen another value than Kafka's.
    /// </summary>
    public static bool IsNeededAsDefault(string name, string value) =>
        name is RetentionMs or RetentionBytes or DeleteRetentionMs or CleanupPolicy or "max.message.bytes"
        || (name is MinInSyncReplicas or "min.compaction.lag.ms" or "max.compaction.lag.ms" or "message.timestamp.type"
            && value != ConfigDefinitions.Topic[name].Default);

    public static bool IsCompacted(IReadOnlyDictionary<string, string> properties) => HasPolicy(properties, "compact");

    public static bool IsTiered(IReadOnlyDictionary<string, string> properties) =>
        bool.TryParse(properties.GetValueOrDefault(RemoteStorage), out bool isTiered) && isTiered;

    /// <summary>Whether the source may have removed tombstones or markers that were written after a copy was last complete.</summary>
    public static bool MayHaveMissedDeletes(IReadOnlyDictionary<string, string> properties, long completeAtMs, long wallClockMs) =>
        wallClockMs > completeAtMs && IsCompacted(properties)
        && wallClockMs - completeAtMs > (Number(properties, DeleteRetentionMs) ?? DeleteRetentionDefaultMs);

    /// <summary>The timestamp before which retention deletes records; null if it deletes none for their age.</summary>
    public static long? ExpiredBeforeMs(IReadOnlyDictionary<string, string> properties, long wallClockMs) =>
        HasPolicy(properties, "delete") && Number(properties, RetentionMs) is >= 0 and var retentionMs ? wallClockMs - retentionMs : null;

    /// <summary>The rules for a mirror whose note names properties, with commas, that earlier commands have set.</summary>
    public TopicProperties With(string own) => new(filter, overrides)
    {
        IsSameCluster = IsSameCluster,
        KeepsTiering = KeepsTiering,
        Own = [.. Own.Union(own.Split(',', StringSplitOptions.RemoveEmptyEntries)).Order(StringComparer.Ordinal)],
    };

    /// <summary>Whether the operator has set the copy's retention.</summary>
    public bool HasOwnRetention => Own.Contains(RetentionMs) || Own.Contains(RetentionBytes);

    /// <summary>The size beyond which retention deletes segments; null if it deletes none for their size.</summary>
    public static long? RetainedBytes(IReadOnlyDictionary<string, string> properties) =>
        HasPolicy(properties, "delete") && Number(properties, RetentionBytes) is >= 0 and var bytes ? bytes : null;

    public bool IsOverridden(string name) => overrides.ContainsKey(name);

    public Dictionary<string, string> ForCopy(IReadOnlyDictionary<string, string> source)
    {
        Dictionary<string, string> properties = [];
        foreach ((string name, string value) in source.Where(property => IsCopied(property.Key)))
        {
            if (SourceValues.Nearest(name, value) is { } nearest) properties[name] = nearest;
        }

        // The destination's default is never weaker than this, and may be stronger.
        if (!IsSameCluster && Number(properties, MinInSyncReplicas) == 1) properties.Remove(MinInSyncReplicas);
        foreach ((string name, string value) in overrides) properties[name] = value;
        // A compacted topic cannot be tiered, and would be refused.
        if (IsCompacted(properties)) properties.Remove(RemoteStorage);
        return properties;
    }

    /// <summary>The source's properties that the copy does not get, although the operator has not asked for that.</summary>
    public IEnumerable<string> LeftOut(IReadOnlyDictionary<string, string> source) =>
        source.Keys.Where(name => filter.HasProperty(name) && !IsOverridden(name))
            .Where(name => !IsCopied(name) || SourceValues.Nearest(name, source[name]) is null).Order(StringComparer.Ordinal);

    /// <summary>Says which properties of a topic its copy does not get, or gets with another value.</summary>
    public void Report(PointTopic source, CopyReport report)
    {
        if (string.Join(", ", LeftOut(source.Properties)) is { Length: > 0 } list)
        {
            report.Warn($"{source.Name}: these properties are not copied; --config sets them: {list}");
        }

        foreach ((string name, string value) in source.Properties.Where(property => IsCopied(property.Key)))
        {
            if (SourceValues.Nearest(name, value) is not { } nearest || nearest == value) continue;
            report.Warn($"{source.Name}: {name}={value} is not allowed here, and becomes {name}={nearest}; --config sets another.");
        }
    }

    /// <summary>What to set on a mirror that has <paramref name="ours"/>, or to remove where the value is null.</summary>
    public Dictionary<string, string?> Changes(IReadOnlyDictionary<string, string> source, IReadOnlyDictionary<string, string> ours)
    {
        Dictionary<string, string> wanted = ForCopy(source);
        Dictionary<string, string?> changes = [];
        foreach ((string name, string value) in wanted.Where(property => ours.GetValueOrDefault(property.Key) != property.Value))
        {
            changes[name] = value;
        }

        foreach (string name in ours.Keys.Where(name => IsCopied(name) && !wanted.ContainsKey(name))) changes[name] = null;

        // The operator may have raised it for this cluster.
        bool isLowered = (Number(wanted, MinInSyncReplicas) ?? 1) < Number(ours, MinInSyncReplicas);
        if (isLowered && !IsOverridden(MinInSyncReplicas)) changes.Remove(MinInSyncReplicas);
        return changes;
    }

    private static bool HasPolicy(IReadOnlyDictionary<string, string> properties, string policy) =>
        properties.GetValueOrDefault(CleanupPolicy, "delete").Contains(policy, StringComparison.Ordinal);

    private static long? Number(IReadOnlyDictionary<string, string> properties, string name) =>
        properties.TryGetValue(name, out string? value)
        && long.TryParse(SourceValues.Nearest(name, value), CultureInfo.InvariantCulture, out long number) ? number : null;

    private static bool IsAboutTiering(string name) =>
        name.StartsWith("remote.", StringComparison.Ordinal) || name.StartsWith("local.retention.", StringComparison.Ordinal);

    public bool IsCopied(string name) => filter.HasProperty(name) && !Own.Contains(name) && ConfigDefinitions.Topic.Find(name) is not null
        && !name.EndsWith(".throttled.replicas", StringComparison.Ordinal) && (KeepsTiering || !IsAboutTiering(name));
}
