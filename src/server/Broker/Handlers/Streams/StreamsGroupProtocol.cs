using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Streams;

/// <summary>Whether streams groups (KIP-1071) are enabled, and which topics they may use.</summary>
internal static class StreamsGroupProtocol
{
    private const string Name = "streams";

    /// <summary>The feature streams.version is at least 1 and the broker's properties name the protocol.</summary>
    public static bool IsOn(ClusterView cluster) =>
        cluster.Image.Features.GetValueOrDefault(FeatureNames.Streams) >= 1
        && cluster.BrokerValues().Get(GroupCoordinatorDefinitions.GroupCoordinatorRebalanceProtocols).Contains(Name);

    /// <summary>The distinct names of all topics that a topology uses.</summary>
    public static string[] Topics(StreamsGroupHeartbeatRequest request) =>
    [
        .. (request.Topology?.Subtopologies ?? []).SelectMany(static part =>
            part.SourceTopics.Concat(part.RepartitionSinkTopics).Concat(part.RepartitionSourceTopics.Select(static topic => topic.Name))
                .Concat(part.StateChangelogTopics.Select(static topic => topic.Name))).Distinct(StringComparer.Ordinal),
    ];

    /// <summary>STREAMS_INVALID_TOPOLOGY for internal topics and invalid names; null if all topics are allowed.</summary>
    public static StreamsGroupHeartbeatResponse? Refuse(IEnumerable<string> topics)
    {
        string[] coordinators = [.. topics.Where(TopicName.IsInternal)], wrong = [.. topics.Where(static name => !TopicName.IsValid(name))];
        string? message =
            coordinators.Length > 0
                ? $"Use of Kafka internal topics {string.Join(",", coordinators)} in a Kafka Streams topology is prohibited."
            : wrong.Length > 0 ? $"Topic names {string.Join(",", wrong)} are not valid topic names."
            : null;
        return message is null ? null : new() { ErrorCode = ErrorCode.StreamsInvalidTopology, ErrorMessage = message };
    }
}
