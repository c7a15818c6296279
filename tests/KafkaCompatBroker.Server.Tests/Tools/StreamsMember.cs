using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The heartbeats of a Streams application with one input topic and one store.</summary>
internal static class StreamsMember
{
    public static StreamsGroupHeartbeatRequest Joining(string input, string store) => new()
    {
        ProcessId = "process",
        RebalanceTimeoutMs = 300_000,
        Topology = new()
        {
            Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [input], StateChangelogTopics = [new() { Name = store }] }],
        },
        ActiveTasks = [],
        StandbyTasks = [],
        WarmupTasks = [],
    };

    public static StreamsGroupHeartbeatResponse Heartbeat(ClusterClient client, string group, StreamsGroupHeartbeatRequest request)
    {
        (request.GroupId, request.MemberId) = (group, "member");
        return client.CallCoordinator(
            "heartbeat", CoordinatorKind.Group, group, request, response => (response.ErrorCode, response.ErrorMessage));
    }
}
