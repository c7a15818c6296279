using System.Text.Json.Nodes;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Brokers and the balancer, reassignments and leader elections.</summary>
internal static class NodeCalls
{
    private const int ReassignmentsShownMax = 200;

    public static async Task<JsonObject> DescribeAsync(ConsoleCall call)
    {
        var status = await call.Link.SendAsync(new DescribeBalanceRequest()).WithoutHostPool();
        RefusedCallException.ThrowIfError(status.ErrorCode, status.ErrorMessage);
        var listed = await call.Link.SendAsync(new ListPartitionReassignmentsRequest()).WithoutHostPool();
        RefusedCallException.ThrowIfError(listed.ErrorCode, listed.ErrorMessage);
        ClusterSnapshot snapshot = (await call.GetOverviewAsync().WithoutHostPool()).Snapshot;
        ILookup<int, string> releases = (await ClusterFindings.FindAsync(call.Node, call.Link, snapshot).WithoutHostPool()).Releases;
        DiskReports disks =
            new(snapshot.Directories.Select(static broker => DiskReports.Condense(broker.Key, new() { Results = broker.Value })));
        return new JsonObject
        {
            ["mode"] = status.Mode,
            ["isPaused"] = status.IsPaused,
            ["isBalancing"] = status.IsBalancingOnce || status.ChangingTopics.Length > 0,
            ["movesLeft"] = status.MovesLeft,
            ["bytesLeft"] = status.BytesLeft,
            ["secondsLeft"] = status.SecondsLeft,
            ["obstacles"] = status.Obstacles.ToJson(),
            ["pinned"] = status.PinnedTopics.ToJson(),
            ["topicIds"] = TopicIds.Of(call.Node.Image, status.PinnedTopics.Concat(listed.Topics.Select(static topic => topic.Name))),
            ["nodes"] = status.Nodes.ToJson(node => new JsonObject
            {
                ["id"] = node.BrokerId,
                ["rack"] = node.Rack,
                ["states"] = node.State.Split(',').ToJson(),
                ["replicas"] = node.Replicas,
                ["leaders"] = node.Leaders,
                ["stopObstacle"] = node.StopObstacle,
                ["isBroker"] = node.IsBroker,
                ["isVoter"] = node.IsVoter,
                ["isController"] = node.IsController,
                ["release"] = releases[node.BrokerId].FirstOrDefault(),
                ["diskPercent"] = disks.DiskOf(node.BrokerId) is null ? null : disks.UsedPercent(node.BrokerId),
            }),
            ["reassignments"] = listed.Topics.SelectMany(static topic => topic.Partitions, static (topic, partition) => new JsonObject
            {
                ["topic"] = topic.Name,
                ["partition"] = partition.PartitionIndex,
                ["adding"] = partition.AddingReplicas.ToJson(),
                ["removing"] = partition.RemovingReplicas.ToJson(),
            }).Take(ReassignmentsShownMax).ToJson(static row => row),
        };
    }

    public static async Task<JsonObject> AlterAsync(ConsoleCall call)
    {
        ClusterOverview overview = await call.GetOverviewAsync().WithoutHostPool();
        AlterBalanceRequest request = new()
        {
            Operation = (sbyte)call.Given.Choice<BalanceOperation>("operation"),
            BrokerId = call.Given.NumberOrNull<int>("broker") ?? -1,
            Topics = call.Given.TextOrNull("topic") is { } topic ? [topic]
                : call.Given.Items("topics").ToArray(static item => item.Text("topic")),
            ReplicationFactor = call.Given.NumberOrNull<short>("factor") ?? 0,
            AcceptsUnavoidable = call.Given.Flag("acceptsUnavoidable"),
            ValidateOnly = call.Given.Flag("isDryRun"),
            Disks = overview.Snapshot.Directories.ToArray(static broker =>
                DiskReports.Encode(DiskReports.Condense(broker.Key, new() { Results = broker.Value }))),
        };
        if (request is { Operation: (sbyte)BalanceOperation.ChangeReplicationFactor, ValidateOnly: false })
        {
            await FactorGuard.RequireAsync(call, request.Topics, partition: null, request.ReplicationFactor).WithoutHostPool();
        }

        var response = await call.Link.SendAsync(request).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return new JsonObject { ["partitions"] = response.Partitions.Length, ["bytes"] = response.BytesToCopy };
    }

    /// <summary>Without replicas the partition's reassignment is cancelled.</summary>
    public static async Task<JsonObject> ReassignAsync(ConsoleCall call)
    {
        int[] replicas = call.Given.Items("replicas").ToArray(static replica => replica.Number<int>("id"));
        TopicPartition partition = new(call.Given.Text("topic"), call.Given.Number<int>("partition"));
        await FactorGuard.RequireAsync(call, [partition.Topic], partition.Partition, replicas.Length).WithoutHostPool();
        await call.Link.SendCheckedAsync(PartitionRequests.Reassign([new(partition, replicas is [] ? null : replicas)])).WithoutHostPool();
        return [];
    }

    /// <summary>Elects the preferred leader of every partition that has another.</summary>
    public static async Task<JsonObject> ElectAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(PartitionRequests.ElectLeaders(partitions: null)).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, null);
        ErrorCode[] results =
            [.. response.ReplicaElectionResults.SelectMany(static topic => topic.PartitionResult, static (_, result) => result.ErrorCode)];
        return new JsonObject { ["elected"] = results.Count(static code => code == ErrorCode.None), ["needed"] = results.Length };
    }
}
