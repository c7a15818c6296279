using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>
/// Moves leadership as an operator would: a reassignment makes the target the preferred replica, and an election follows. So automatic
/// leader rebalancing does not undo the move.
/// </summary>
/// <param name="client">The cluster.</param>
/// <param name="healthyNodes">The ids of the nodes that run without a network or disk fault.</param>
internal sealed class LeaderMoves(LocalClient client, Func<IEnumerable<int>> healthyNodes)
{
    /// <summary>Returns the new leader's id, once all healthy nodes know it.</summary>
    public async Task<int> MoveAsync(TopicPartition partition, int? target, CancellationToken token)
    {
        await Polling.UntilAsync($"moving the leader of {partition}", StepAsync, timeout: null, token).WithoutHostPool();
        return target!.Value;

        async Task<string?> StepAsync()
        {
            PartitionImage current = Find(client.Image, partition)
                ?? throw new KafkaBrokerException($"Partition {partition} does not exist.");
            int leader = target ??= ChooseTarget(partition, current);
            if (current.Replicas[0] != leader)
            {
                await ReassignAsync(partition, [leader, .. current.Replicas.Except([leader]).Take(current.Replicas.Length - 1)])
                    .WithoutHostPool();
            }

            if (current.Leader != leader) await ElectAsync(partition).WithoutHostPool();
            var informed = client.Images.Where(node => Find(node.Image, partition)?.Leader == leader);
            int[] uninformed = [.. healthyNodes().Except(informed.Select(static node => node.NodeId))];
            return uninformed is [] ? null : $"Broker {leader} is not yet the leader in the metadata of broker {uninformed[0]}.";
        }
    }

    /// <summary>Moves the partition of an internal topic that holds a group or a transactional id.</summary>
    public async Task<int> MoveCoordinatorAsync(CoordinatorKind kind, string key, int? target, CancellationToken token)
    {
        string topic = kind == CoordinatorKind.Group ? TopicName.GroupMetadata : TopicName.TransactionState;
        await Polling.RetryAsync($"finding the coordinator of {key}", FindAsync, token).WithoutHostPool();
        return await MoveAsync(client.CoordinatorPartition(topic, key)!.Value, target, token).WithoutHostPool();

        // The request creates the internal topic if no client has needed it yet.
        async Task FindAsync()
        {
            if (client.Image.Topic(topic) is not null) return;
            FindCoordinatorResponse response = await client.SendAsync(
                new FindCoordinatorRequest { KeyType = (sbyte)kind, CoordinatorKeys = [key] }).WithoutHostPool();
            LocalClient.Check(response.Coordinators[0].ErrorCode, $"Topic {topic}");
        }
    }

    private static PartitionImage? Find(MetadataImage image, TopicPartition partition) =>
        image.Topic(partition.Topic)?.Partition(partition.Partition);

    private int ChooseTarget(TopicPartition partition, PartitionImage current) =>
        healthyNodes().Where(node => node != current.Leader).OrderByDescending(current.Isr.Contains).Cast<int?>().FirstOrDefault()
        ?? throw new KafkaBrokerException($"No other broker is available to lead {partition}.");

    private async Task ReassignAsync(TopicPartition partition, int[] replicas)
    {
        var response = await client.SendAsync(PartitionRequests.Reassign([new(partition, replicas)])).WithoutHostPool();
        (ErrorCode error, string? message) = ResponseErrors.First(response);
        LocalClient.Check(error, $"Partition {partition}", message);
    }

    private async Task ElectAsync(TopicPartition partition)
    {
        var response = await client.SendAsync(PartitionRequests.ElectLeaders([partition])).WithoutHostPool();
        (ErrorCode error, string? message) = ResponseErrors.First(response);
        if (error != ErrorCode.ElectionNotNeeded) LocalClient.Check(error, $"Partition {partition}", message);
    }
}
