using System.Globalization;
using static KafkaCompatBroker.Metadata.Configs.Definitions.TopicDefinitions;

namespace KafkaCompatBroker.Metadata.Configs;

public enum RiskKind
{
    /// <summary>Records are deleted at a lower age.</summary>
    Age,

    /// <summary>The limit of a partition's size takes more records.</summary>
    Size,

    /// <summary>Compaction removes values that it would have kept.</summary>
    Compaction,

    /// <summary>Tombstones are removed earlier, so a slow consumer can miss them.</summary>
    Tombstones,

    /// <summary>Records that the limits no longer protect, but that are still there, are deleted sooner.</summary>
    Sooner,

    /// <summary>All remote records are deleted.</summary>
    Remote,

    /// <summary>Nothing is deleted, but a smaller failure can lose acknowledged records.</summary>
    Durability,

    /// <summary>Nothing is deleted, but writes stop whenever one broker is down.</summary>
    Availability,
}

/// <summary>
/// The one answer to "can this change of a topic's properties delete records?", which every command and the console ask. If it finds
/// nothing, the change deletes no record that would have stayed without it.
/// </summary>
/// <param name="Property">The changed property that causes it.</param>
/// <param name="Kind">What can be lost.</param>
/// <param name="Limit">The new retention.ms or retention.bytes, for the kinds Age and Size.</param>
public sealed record ChangeRisk(string Property, RiskKind Kind, long Limit = 0)
{
    private const string Delete = "delete";
    private const string Compact = "compact";
    private const string UncleanElection = "unclean.leader.election.enable";

    /// <summary>They decide how later records are accepted and stored, or which tier has a record. All others are judged.</summary>
    public static IReadOnlySet<string> Harmless { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        "compression.gzip.level", "compression.lz4.level", "compression.type", "compression.zstd.level",
        "errors.deadletterqueue.group.enable", "file.delete.delay.ms", "follower.replication.throttled.replicas", "index.interval.bytes",
        "leader.replication.throttled.replicas", "local.retention.bytes", "local.retention.ms", "max.decompressed.message.bytes",
        "max.message.bytes", "message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "message.timestamp.type", "preallocate",
        "remote.copy.lag.bytes", "remote.copy.lag.ms", "remote.log.copy.disable",
    };

    public bool Deletes => Kind is not (RiskKind.Durability or RiskKind.Availability);

    /// <summary>What the change can do, as a predicate.</summary>
    public string Effect => Kind switch
    {
        RiskKind.Durability => "weakens durability",
        RiskKind.Availability => "stops writes whenever one of its brokers restarts",
        _ => "can delete records",
    };

    /// <param name="before">The effective value of each topic property. One that is null or invalid counts as the worst possible.</param>
    /// <param name="after">The same after the change.</param>
    public static ChangeRisk[] Find(Func<string, string?> before, Func<string, string?> after)
    {
        Change change = new(before, after);
        return [.. OfRetention(change), .. OfCompaction(change), .. OfSegments(change), .. OfTiering(change), .. OfDurability(change)];
    }

    /// <summary>What a change of the brokers' defaults can do to a topic whose own properties are unknown.</summary>
    public static IEnumerable<ChangeRisk> FindForAnyTopic(Func<string, string?> before, Func<string, string?> after) =>
        ConfigDefinitions.Topic.Names.Where(name => before(name) != after(name)).SelectMany(changed =>
            Find(name => name == changed ? before(name) : null, name => name == changed ? after(name) : null));

    /// <summary>The worst that another number of replicas does to a partition; null if it does no harm.</summary>
    /// <param name="minInSync">The topic's min.insync.replicas.</param>
    public static ChangeRisk? OfReplicationFactor(int before, int after, int minInSync) => after >= before ? null
        : new("replication.factor", after <= minInSync ? RiskKind.Availability : RiskKind.Durability);

    private static IEnumerable<ChangeRisk> OfRetention(Change change)
    {
        foreach ((ConfigDefinition limit, RiskKind kind) in new[] { (RetentionMs, RiskKind.Age), (RetentionBytes, RiskKind.Size) })
        {
            if (change.LimitOf(limit) is not { } next) continue;
            if (change.Gains(Delete)) yield return new(CleanupPolicy.Name, kind, next);
            if (change.Lowers(limit)) yield return new(limit.Name, kind, next);
        }
    }

    private static IEnumerable<ChangeRisk> OfCompaction(Change change)
    {
        if (change.Gains(Compact)) yield return new(CleanupPolicy.Name, RiskKind.Compaction);
        if (change.MayHave(Compact))
        {
            if (change.Lowers(MinCompactionLagMs)) yield return new(MinCompactionLagMs.Name, RiskKind.Compaction);
            if (change.Lowers(DeleteRetentionMs)) yield return new(DeleteRetentionMs.Name, RiskKind.Tombstones);
            if (change.Lowers(MaxCompactionLagMs)) yield return new(MaxCompactionLagMs.Name, RiskKind.Sooner);
            if (change.Lowers(MinCleanableDirtyRatio)) yield return new(MinCleanableDirtyRatio.Name, RiskKind.Sooner);
        }

        // With less compaction the log grows, and the limit of its size then takes keys that would have stayed.
        if (change.LimitOf(RetentionBytes) is not { } bytes) yield break;
        if (change.Reversed.Gains(Compact)) yield return new(CleanupPolicy.Name, RiskKind.Size, bytes);
        ConfigDefinition[] delays = [MinCompactionLagMs, DeleteRetentionMs, MaxCompactionLagMs, MinCleanableDirtyRatio];
        foreach (ConfigDefinition delay in delays.Where(each => change.MayHave(Compact) && change.Raises(each)))
        {
            yield return new(delay.Name, RiskKind.Size, bytes);
        }
    }

    // A record outlives its limits while it shares a segment with newer ones. In a quiet topic, that can be most of the records.
    private static IEnumerable<ChangeRisk> OfSegments(Change change)
    {
        if (!change.MayHave(Compact) && (change.LimitOf(RetentionMs) ?? change.LimitOf(RetentionBytes)) is null) return [];
        ConfigDefinition[] sizes = [SegmentMs, SegmentBytes, InternalSegmentBytes, SegmentIndexBytes];
        IEnumerable<ConfigDefinition> causes = sizes.Where(change.Lowers).Concat(change.Raises(SegmentJitterMs) ? [SegmentJitterMs] : []);

        // An unusable value has kept the topic from deleting anything.
        return causes.Concat(RetentionInDoubt.Causes.Where(change.Repairs))
            .Select(static cause => new ChangeRisk(cause.Name, RiskKind.Sooner));
    }

    // Apache Kafka before 3.9 could disable tiering and leave the remote records, which the second property then deletes.
    private static IEnumerable<ChangeRisk> OfTiering(Change change)
    {
        if (change.Lowers(RemoteStorageEnable)) yield return new(RemoteStorageEnable.Name, RiskKind.Remote);
        if (change.Raises(RemoteLogDeleteOnDisable) && Change.NumberOf(RemoteStorageEnable, change.After) != 1)
        {
            yield return new(RemoteLogDeleteOnDisable.Name, RiskKind.Remote);
        }
    }

    private static IEnumerable<ChangeRisk> OfDurability(Change change)
    {
        ConfigDefinition[] tolerances = [ConfigDefinitions.Topic[UncleanElection], FlushMessages, FlushMs];
        return tolerances.Where(change.Raises).Concat(change.Lowers(MinInsyncReplicas) ? [MinInsyncReplicas] : [])
            .Select(static cause => new ChangeRisk(cause.Name, RiskKind.Durability));
    }

    private sealed record Change(Func<string, string?> Before, Func<string, string?> After)
    {
        public Change Reversed => new(After, Before);

        /// <summary>A negative limit is none, and true is 1. Null if the value is unknown.</summary>
        public static decimal? NumberOf(ConfigDefinition property, Func<string, string?> values) => ValueOf(property, values) switch
        {
            null => null,
            long and < 0 => long.MaxValue,
            var value => Convert.ToDecimal(value, CultureInfo.InvariantCulture),
        };

        public bool Lowers(ConfigDefinition property) =>
            Touches(property) && (NumberOf(property, After) ?? 0) < (NumberOf(property, Before) ?? long.MaxValue);

        public bool Raises(ConfigDefinition property) => Reversed.Lowers(property);

        public bool Repairs(ConfigDefinition property) =>
            Touches(property) && Before(property.Name) is not null && ValueOf(property, Before) is null;

        public bool MayHave(string policy) => ValueOf(CleanupPolicy, After) is not string[] policies || policies.Contains(policy);

        public bool Gains(string policy) =>
            Touches(CleanupPolicy) && MayHave(policy) && (ValueOf(CleanupPolicy, Before) as string[])?.Contains(policy) != true;

        /// <summary>A retention that is in force after the change; null if it is not.</summary>
        public long? LimitOf(ConfigDefinition retention) =>
            MayHave(Delete) && (NumberOf(retention, After) ?? 0) is < long.MaxValue and var limit ? (long)limit : null;

        private static object? ValueOf(ConfigDefinition property, Func<string, string?> values) =>
            values(property.Name) is { } text && property.Parse(text, out object? value) is null && value is not double.NaN ? value : null;

        private bool Touches(ConfigDefinition property) => Before(property.Name) != After(property.Name);
    }
}
