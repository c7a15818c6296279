using KafkaCompatBroker.Client;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>How records are read, by the names of Apache Kafka's consumer.</summary>
internal static class ConsumerSettings
{
    private const string Package = "org.apache.kafka.clients.consumer.";
    private const string ByDuration = "by_duration:";
    private const int PollRecords = 500;

    /// <exception cref="ToolFailure">A value is not allowed.</exception>
    public static SourceSettings Read(ToolContext context, Dictionary<string, string> properties, string? topic, string? pattern) => new()
    {
        Topic = topic,
        Pattern = pattern is null ? null : new TopicPattern(pattern),
        Member = ReadMember(properties),
        CommitEveryMs =
            IsOn(properties, "enable.auto.commit") ? ClientProperties.Whole(properties, "auto.commit.interval.ms") ?? 5_000 : null,
        MayCreateTopic = IsOn(properties, "allow.auto.create.topics"),
        MatchesInternalTopics = !IsOn(properties, "exclude.internal.topics"),
        Fetch = ReadFetch(properties) with { ResetTo = ReadReset(context, properties) },
    };

    /// <exception cref="ToolFailure">A value is not allowed.</exception>
    public static FetcherSettings ReadFetch(Dictionary<string, string> properties)
    {
        FetcherSettings standard = new();
        return new FetcherSettings
        {
            CommittedOnly = ClientProperties.OneOf(properties, "isolation.level", "read_uncommitted", "read_committed") == "read_committed",
            PartitionBytesMax = ClientProperties.Whole(properties, "max.partition.fetch.bytes") ?? standard.PartitionBytesMax,
            BytesMax = ClientProperties.Whole(properties, "fetch.max.bytes") ?? standard.BytesMax,
            AcquiredRecordsMax = ClientProperties.Whole(properties, "max.poll.records") ?? standard.AcquiredRecordsMax,
        };
    }

    /// <summary>Apache Kafka's tools get records 500 at a time, and count all of the poll in which they have enough.</summary>
    public static bool EndsLastPoll(long count, long wanted) => count >= wanted && count % PollRecords == 0;

    private static bool IsOn(Dictionary<string, string> properties, string name) =>
        ClientProperties.OneOf(properties, name, "true", "false") == "true";

    private static long? ReadReset(ToolContext context, Dictionary<string, string> properties)
    {
        if (properties.GetValueOrDefault("auto.offset.reset") is { } text && text.StartsWith(ByDuration, StringComparison.Ordinal))
            return Times.Ago(context, text[ByDuration.Length..]);
        return ClientProperties.OneOf(properties, "auto.offset.reset", "latest", "earliest", "none") switch
        {
            "latest" => PartitionOffsets.Latest,
            "earliest" => PartitionOffsets.Earliest,
            _ => null,
        };
    }

    private static MemberSettings? ReadMember(Dictionary<string, string> properties)
    {
        string protocol = ClientProperties.OneOf(properties, "group.protocol", "classic", "consumer");
        if (properties.GetValueOrDefault("group.id") is not { } group) return null;
        MemberSettings standard = new(group.Trim());
        return standard with
        {
            UsesConsumerProtocol = protocol == "consumer",
            InstanceId = properties.GetValueOrDefault("group.instance.id")?.Trim(),
            ServerAssignor = properties.GetValueOrDefault("group.remote.assignor")?.Trim(),
            SessionTimeoutMs = ClientProperties.Whole(properties, "session.timeout.ms") ?? standard.SessionTimeoutMs,
            RebalanceTimeoutMs = ClientProperties.Whole(properties, "max.poll.interval.ms") ?? standard.RebalanceTimeoutMs,
            HeartbeatMs = ClientProperties.Whole(properties, "heartbeat.interval.ms") ?? standard.HeartbeatMs,
            Assignors = properties.GetValueOrDefault("partition.assignment.strategy")?.Split(',').Select(AssignorOf).ToArray()
                ?? standard.Assignors,
        };
    }

    private static string AssignorOf(string name) => name.Trim() switch
    {
        Package + "RangeAssignor" => ClassicAssignors.Range,
        Package + "RoundRobinAssignor" => ClassicAssignors.RoundRobin,
        Package + "StickyAssignor" => ClassicAssignors.Sticky,
        Package + "CooperativeStickyAssignor" => ClassicAssignors.CooperativeSticky,
        _ => throw new ToolFailure(JavaOnly.Class(name)),
    };
}
