using System.Text.Json.Nodes;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.DescribeBalanceResponse;

namespace KafkaCompatBroker.Tools.Balance;

/// <summary>kafka-broker nodes --json.</summary>
internal static class NodesJson
{
    public static void Print(ToolContext context, BalanceClient client)
    {
        DescribeBalanceResponse status = client.Describe();
        List<ReportDisksRequest> reports = client.ReadDisks();
        JsonOutput.Write(context.Out, new()
        {
            ["nodes"] = JsonOutput.List(status.Nodes, node => Of(node, reports.Find(report => report.BrokerId == node.BrokerId))),
            ["balanceMode"] = status.Mode,
            ["paused"] = status.IsPaused,
            ["movesLeft"] = status.MovesLeft,
            ["bytesLeft"] = status.BytesLeft,
            ["moves"] = JsonOutput.List(status.Moves, Of),
            ["obstacles"] = JsonOutput.List(status.Obstacles),
            ["pinnedTopics"] = JsonOutput.List(status.PinnedTopics),
        });
    }

    private static JsonObject Of(NodeData node, ReportDisksRequest? report) => new()
    {
        ["id"] = node.BrokerId,
        ["rack"] = node.Rack,
        ["state"] = node.State,
        ["voter"] = node.IsVoter,
        ["replicas"] = node.Replicas,
        ["leaders"] = node.Leaders,
        ["bytes"] = report is null ? null : (long)DiskReports.ReplicaBytes(report),
        ["diskUsedPercent"] = report is { TotalBytes: > 0 } ? new DiskReports([report]).UsedPercent(node.BrokerId) : null,
        ["roles"] = JsonOutput.List(
            !node.IsBroker ? ["controller"] : node.IsController || node.IsVoter ? ["broker", "controller"] : ["broker"]),
        ["stopObstacle"] = node.StopObstacle,
    };

    private static JsonObject Of(MoveData move) => new()
    {
        ["topic"] = move.Topic,
        ["partition"] = move.PartitionIndex,
        ["from"] = JsonOutput.UnlessNegative(move.SourceId),
        ["to"] = JsonOutput.UnlessNegative(move.TargetId),
        ["bytesLeft"] = move.BytesLeft,
    };
}
