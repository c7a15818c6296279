using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupTopologyDescriptionUpdateRequest;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// The sources, processors and sinks of topologies, for operators to inspect (KIP-1331). They are kept in memory, as Kafka's bundled plugin
/// does; a new coordinator requests them from the members again.
/// </summary>
internal static class TopologyDescriptions
{
    private const sbyte Source = 1;
    private const sbyte Processor = 2;
    private const sbyte Sink = 3;
    private const int RequestIntervalMs = 30_000;

    // Tens of thousands of nodes; every group may have one.
    private const int BytesMax = 4 * 1024 * 1024;

    /// <summary>
    /// Whether this response should request the topology description: from the first member, and later from one member at a time.
    /// </summary>
    public static bool ShouldRequest(StreamsGroup group, long nowMs)
    {
        StreamsSoftState softState = group.SoftState;
        bool shouldRequest = softState.Description is null && (group.IsEmpty || nowMs >= softState.NextDescriptionRequestMs);
        if (shouldRequest || softState.NextDescriptionRequestMs is null) softState.NextDescriptionRequestMs = nowMs + RequestIntervalMs;
        return shouldRequest;
    }

    /// <returns>INVALID_REQUEST, GROUP_ID_NOT_FOUND, UNKNOWN_MEMBER_ID; null when it is kept.</returns>
    public static GroupError? TryTake(StreamsGroups context, StreamsGroupTopologyDescriptionUpdateRequest request)
    {
        if (string.IsNullOrWhiteSpace(request.MemberId)) return Invalid("MemberId can't be empty.");
        if (string.IsNullOrWhiteSpace(request.GroupId)) return Invalid("GroupId can't be empty.");
        if (context.Find(request.GroupId) is not { } group) return GroupError.NotFound(context.Table, request.GroupId, StreamsGroup.Type);
        if (group.TryIdentify(request.MemberId, null, out _) is { } unknown) return unknown;
        if (group.Topology?.Epoch is var epoch && epoch != request.TopologyEpoch)
        {
            return Invalid($"Topology epoch {request.TopologyEpoch} does not match the group's current topology epoch {epoch}.");
        }

        if (request.Size(0) > BytesMax) return Invalid($"A topology description may have {BytesMax} bytes.");

        TopologyDescriptionData given = request.TopologyDescription;
        foreach (TopologyDescriptionNode node in given.Subtopologies.SelectMany(static part => part.Nodes))
        {
            if (node.NodeType is < Source or > Sink) return Invalid($"Unknown topology node type: {node.NodeType}");
        }

        if (Array.Exists(given.GlobalStores, static store => store.Source.NodeType != Source || store.Processor.NodeType != Processor))
        {
            return Invalid("Global store must be composed of a source and a processor node.");
        }

        group.SoftState.Description = new()
        {
            Subtopologies = given.Subtopologies.ToArray(static part => new StreamsGroupDescribeResponse.TopologyDescriptionSubtopology
            {
                SubtopologyId = part.SubtopologyId,
                Nodes = part.Nodes.ToArray(Of),
            }),
            GlobalStores = given.GlobalStores.ToArray(static store => new StreamsGroupDescribeResponse.TopologyDescriptionGlobalStore
            {
                Source = Of(store.Source),
                Processor = Of(store.Processor),
            }),
        };
        return null;
    }

    private static StreamsGroupDescribeResponse.TopologyDescriptionNode Of(TopologyDescriptionNode node) => new()
    {
        Name = node.Name,
        NodeType = node.NodeType,
        SourceTopics = node.SourceTopics,
        SinkTopic = node.SinkTopic,
        Stores = node.Stores,
        Successors = node.Successors,
    };

    private static GroupError Invalid(string message) => new(ErrorCode.InvalidRequest, message);
}
