using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeBalanceResponse;

namespace KafkaCompatBroker.Tools.Balance;

/// <summary>
/// kafka-broker nodes grow: makes the running controllers voters, and gives topics three replicas. It only adds, and may be repeated.
/// </summary>
internal static class ClusterGrowth
{
    private const int Copies = 3;

    public static void Run(ToolContext context, BalanceClient client)
    {
        DescribeBalanceResponse status = client.Describe();
        NodeData[] running =
            [.. status.Nodes.Where(static node => !node.IsFenced && node.Intent is (sbyte)NodeIntent.None or (sbyte)NodeIntent.Returning)];
        int[] brokers = running.Where(static node => node.IsBroker).ToArray(static node => node.BrokerId);
        int[] joining = running.Where(static node => node is { IsController: true, IsVoter: false }).ToArray(static node => node.BrokerId);
        int voters = status.Nodes.Count(static node => node.IsVoter) + joining.Length;
        if (brokers.Length < Copies)
        {
            throw new ToolFailure(
                $"Growing needs {Copies} brokers in service, and the cluster has only these: {string.Join(", ", brokers)}. Start the "
                + "others; the /health/ready of a node says why it has not joined. Nothing was changed.");
        }

        if (joining.Length > 0 && voters < Copies)
        {
            throw new ToolFailure(
                "With two voters the failure of either would stop the cluster. Start a third node that has controller in process.roles. "
                + "Nothing was changed.");
        }

        if (joining.Length > 0 && !status.IsQuorumDynamic) MakeDynamic(context, client);
        foreach (int id in joining) AddVoter(context, client, id);
        if (voters < Copies)
        {
            context.Say($"The quorum keeps its {voters} of {Copies} voters: no other running node has the controller role.");
        }

        if (AddReplicas(context, client)) context.Say("Run kafka-broker balance to spread the leaders, and then kafka-broker doctor.");
    }

    public static void AddVoter(ToolContext context, BalanceClient client, int id)
    {
        client.Alter(BalanceOperation.AddVoter, new() { BrokerId = id });
        context.Say($"Node {id} is a voter.");
    }

    private static void MakeDynamic(ToolContext context, BalanceClient client)
    {
        UpdateFeaturesRequest request = new()
        {
            FeatureUpdates = [new() { Feature = FeatureNames.KRaftVersion, MaxVersionLevel = 1 }],
        };
        client.Cluster.Call("updateFeatures", request, static response => (response.ErrorCode, response.ErrorMessage));
        context.Say("The quorum is dynamic now. Replace controller.quorum.voters by controller.quorum.bootstrap.servers in all files.");
    }

    /// <returns>False if the command does not wait for the replicas.</returns>
    private static bool AddReplicas(ToolContext context, BalanceClient client)
    {
        string[] topics = client.Cluster.Metadata("listTopics").Topics
            .Where(static topic => topic.Partitions.Any(static partition => partition.ReplicaNodes.Length < Copies)
                && topic.Partitions.All(static partition => partition.ReplicaNodes.Length <= Copies))
            .ToArray(static topic => topic.Name!);
        if (topics.Length == 0) return true;
        client.Alter(BalanceOperation.ChangeReplicationFactor, new() { Topics = topics, ReplicationFactor = Copies }, needsSizes: true);
        DescribeBalanceResponse? last = client.WaitFor(
            status => status.ChangingTopics.Intersect(topics).Any() ? $"{BalanceClient.Progress(status)}." : null, "balance --cancel");
        if (last is null) return false;
        BalanceTool.RequireFactor(client, topics, Copies);
        context.Say($"Replication factor {Copies}: {string.Join(", ", topics.Order(StringComparer.Ordinal))}");
        return true;
    }
}
