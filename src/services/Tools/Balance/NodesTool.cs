using System.Globalization;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;
using static KafkaCompatBroker.Protocol.Messages.DescribeBalanceResponse;

namespace KafkaCompatBroker.Tools.Balance;

/// <summary>kafka-broker nodes: shows the nodes, and takes one out of service or back in.</summary>
internal static class NodesTool
{
    private const int MovesShownMax = 20;

    private static readonly Option[] Common = [BalanceClient.Server, Option.Config, BalanceClient.NoWait, BalanceClient.Timeout];
    private static readonly Option Unavoidable =
        new("accept-unavoidable", null, "Continues even if a topic or the quorum becomes unavailable without the node.");

    public static CommandGroup Commands { get; } = new(
        "nodes",
        new("", "each node, what moves, and what cannot", [.. Common, Option.Json], static (context, _, given) =>
        {
            using BalanceClient client = new(context, given);
            if (given.Has(Option.Json.Name)) NodesJson.Print(context, client);
            else Print(context, client);
        }),
        ForNode("maintenance", "moves its leaderships away; returns when it may be stopped", BeginMaintenance,
            Unavoidable, new("until-restart", null, "Ends maintenance mode automatically when the broker has restarted.")),
        ForNode("resume", "ends maintenance or a drain; returns when it is in sync and leads again",
            static (context, client, id, _) => Resume(context, client, id)),
        ForNode("drain", "moves all its replicas away",
            static (context, client, id, given) => Drain(context, client, id, BalanceOperation.Drain, given)),
        ForNode("decommission", "drains it, removes it from the quorum, and unregisters it once it has stopped",
            static (context, client, id, given) => Drain(context, client, id, BalanceOperation.Decommission, given),
            Unavoidable with { Help = "Removes a voter even if one more failure would then stop the quorum." }),
        ForNode("add-voter", "makes a running controller a voter, also in place of its own lost disk",
            static (context, client, id, _) => ClusterGrowth.AddVoter(context, client, id)),
        ForCluster("grow", "makes all running controllers voters, and gives every topic at least three replicas", ClusterGrowth.Run),
        NodeInstallation.Command, CertificateRenewal.Command, NodeRestart.RestartCommand, NodeRestart.StartCommand);

    private static GroupCommand ForCluster(string name, string help, Action<ToolContext, BalanceClient> run) =>
        new(name, help, Common, (context, _, given) =>
        {
            using BalanceClient client = new(context, given);
            run(context, client);
        });

    private static GroupCommand ForNode(
        string name, string help, Action<ToolContext, BalanceClient, int, GivenOptions> run, params Option[] options) =>
        new($"{name} ID", help, [.. Common, .. options], (context, operands, given) =>
        {
            bool isId = int.TryParse(operands[0], NumberStyles.None, CultureInfo.InvariantCulture, out int id);
            if (!isId) throw given.Refuse($"Expected the id of a node, not: {operands[0]}");
            using BalanceClient client = new(context, given);
            run(context, client, id, given);
        });

    private static NodeData? Find(DescribeBalanceResponse status, int id) => Array.Find(status.Nodes, node => node.BrokerId == id);

    public static void BeginMaintenance(ToolContext context, BalanceClient client, int id, GivenOptions given)
    {
        client.Alter(
            given.Has("until-restart") ? BalanceOperation.MaintenanceUntilRestart : BalanceOperation.Maintenance,
            new() { BrokerId = id, AcceptsUnavoidable = given.Has("accept-unavoidable") });
        DescribeBalanceResponse? last = client.WaitFor(
            status => Find(status, id) switch
            {
                null or { Intent: (sbyte)NodeIntent.None or (sbyte)NodeIntent.Returning } => throw Ended(id),
                { StopObstacle: { } obstacle } node => $"{NameOf(node)} must not stop yet: {obstacle}.",
                _ => null,
            },
            $"nodes resume {id}");
        if (last is not null) context.Say($"{NameOf(Find(last, id)!)} may be stopped.");
    }

    public static void Resume(ToolContext context, BalanceClient client, int id)
    {
        client.Alter(BalanceOperation.ResumeNode, new() { BrokerId = id });
        long startedMs = Environment.TickCount64;
        DescribeBalanceResponse? last = client.WaitFor(
            status => Find(status, id) switch
            {
                null or { Intent: not ((sbyte)NodeIntent.None or (sbyte)NodeIntent.Returning) } => throw Ended(id),
                { } node when node.IsFenced || node.IsSilent || node.State.StartsWith("stopping", StringComparison.Ordinal) =>
                    $"{NameOf(node)} is down. Start it; if it runs, its /health/ready says why it has not joined. Waiting for it.",
                { Intent: (sbyte)NodeIntent.Returning, IsBroker: true } => $"Waiting for broker {id} to be in sync and to lead again.",

                // A controller has no session: only its fetches show that it runs, and the last one may be from before its stop.
                { IsBroker: false } when Environment.TickCount64 - startedMs <= QuorumState.LagMsMax + 1_000 =>
                    $"Waiting for controller {id} to fetch the metadata log.",
                _ => null,
            },
            wayOut: null);
        if (last is null) return;
        NodeData resumed = Find(last, id)!;
        context.Say($"{NameOf(resumed)} is in service.");
        bool isUnused = resumed is { IsBroker: true, Replicas: 0 } && last.Nodes.Any(static node => node.Replicas > 0);
        if (isUnused) context.Say("It has no replicas; kafka-broker balance gives it some.");
        if (resumed is { IsController: true, IsVoter: false }) context.Say($"It does not vote until kafka-broker nodes add-voter {id}.");
    }

    private static void Drain(ToolContext context, BalanceClient client, int id, BalanceOperation operation, GivenOptions given)
    {
        bool isForGood = operation == BalanceOperation.Decommission;
        bool isBroker = Find(client.Describe(), id)?.IsBroker != false;
        client.Alter(operation, new() { BrokerId = id, AcceptsUnavoidable = given.Has("accept-unavoidable") }, needsSizes: true);
        DescribeBalanceResponse? last = client.WaitFor(
            status => Find(status, id) switch
            {
                null => null,
                { Intent: not ((sbyte)NodeIntent.Drain or (sbyte)NodeIntent.Decommission) } => throw Ended(id),
                { Replicas: > 0 } node => $"Broker {id} has {node.Replicas} replicas: {BalanceClient.Progress(status)}.",
                { IsVoter: true } when isForGood =>
                    $"Node {id} is leaving the controller quorum; a majority of the others must be running, and one more "
                    + "unless you give --accept-unavoidable.",
                { } node when isForGood && (node.IsFenced || !node.IsBroker) => $"{NameOf(node)} is being unregistered.",
                _ => null,
            },
            $"nodes resume {id}");
        if (last is null) return;
        context.Say(!isBroker ? $"Controller {id} does not vote and is no longer registered. Stop it."
            : Find(last, id) is null ? $"Broker {id} has no replicas and is no longer registered."
            : isForGood ? $"Broker {id} has no replicas. Stop it; it is then unregistered." : $"Broker {id} has no replicas.");
    }

    private static string NameOf(NodeData node) => $"{(node.IsBroker ? "Broker" : "Controller")} {node.BrokerId}";

    private static ToolFailure Ended(int id) => new($"Another command has changed the state of broker {id}.");

    private static void Print(ToolContext context, BalanceClient client)
    {
        DescribeBalanceResponse status = client.Describe();
        List<ReportDisksRequest> reports = client.ReadDisks();
        DiskReports disks = new(reports);
        TextTable table = new(
            new("ID", 4, Grows: true), new("RACK", 6, Grows: true), new("STATE", 8, Grows: true), new("VOTER", 6), new("REPLICAS", 9),
            new("LEADERS", 8), new("SIZE", 10), new("DISK", 5), new("ROLES", 0));
        foreach (NodeData node in status.Nodes)
        {
            ReportDisksRequest? report = reports.Find(found => found.BrokerId == node.BrokerId);
            table.Add(
                $"{node.BrokerId}", node.Rack ?? TextTable.Unknown, node.State, node.IsVoter ? "yes" : "no", $"{node.Replicas}",
                $"{node.Leaders}", report is null ? TextTable.Unknown : BalanceClient.Size(DiskReports.ReplicaBytes(report)),
                report is { TotalBytes: > 0 } ? $"{disks.UsedPercent(node.BrokerId)}%" : TextTable.Unknown,
                !node.IsBroker ? "controller" : node.IsController || node.IsVoter ? "broker,controller" : "broker");
        }

        table.Write(context);
        context.Out.WriteLine(
            $"\nbalance.mode={status.Mode}: {(status.MovesLeft == 0 ? "nothing moves" : BalanceClient.Progress(status))}.");
        foreach (MoveData move in status.Moves.Take(MovesShownMax))
        {
            string step = move.SourceId < 0 ? $"gets a replica on {move.TargetId}"
                : move.TargetId < 0 ? $"loses its replica on {move.SourceId}" : $"moves from {move.SourceId} to {move.TargetId}";
            context.Out.WriteLine($"  {move.Topic}-{move.PartitionIndex} {step}, {BalanceClient.Size(move.BytesLeft)} left");
        }

        foreach (string obstacle in status.Obstacles) context.Out.WriteLine(obstacle);
        foreach (NodeData node in status.Nodes.Where(static node => node.StopObstacle is not null))
        {
            context.Out.WriteLine($"{NameOf(node)} must not stop yet: {node.StopObstacle}.");
        }

        if (status.PinnedTopics.Length == 0) return;
        context.Out.WriteLine(
            $"Placed by hand, and left alone until kafka-broker balance --adopt: {string.Join(", ", status.PinnedTopics)}");
    }
}
