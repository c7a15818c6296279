using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Takes the decisions of a broker's <see cref="ReplicaWithdrawals"/> to the controller, one request at a time.</summary>
internal sealed class DirectoryAssigner(BrokerProcess broker)
{
    private readonly List<TopicIdPartition> _pending = [];
    private bool _isSending;

    /// <summary>The id of a broker's only log directory.</summary>
    public static Uuid DirectoryOf(int broker) => new(5, (ulong)broker);

    /// <summary>Reports replicas whose directory the metadata has otherwise, and withdrawn ones that are still in the ISR.</summary>
    public void CompareWithMetadata()
    {
        foreach (TopicPartition name in broker.History.Partitions)
        {
            if (broker.Find(name) is not { } replica || broker.Host.Placement(name.Topic, name.Partition) is not { } placement) continue;
            int at = Array.IndexOf(placement.Replicas, broker.Id);
            if (at < 0) continue;
            bool isLost = placement.Directories[at] == Uuid.LostDirectory;
            if (broker.Host.Withdrawals.IsWanted(replica.Id) ? !isLost || placement.Isr.Contains(broker.Id) : isLost) Send([replica.Id]);
        }
    }

    public void Send(IReadOnlyList<TopicIdPartition> replicas)
    {
        _pending.AddRange(replicas.Except(_pending).ToArray());
        if (_isSending || _pending.Count == 0) return;
        _isSending = true;
        broker.After(0, () => broker.Spawn(SendAllAsync));
    }

    private async Task SendAllAsync()
    {
        while (_pending.Count > 0)
        {
            TopicIdPartition id = _pending[0];
            _pending.RemoveAt(0);
            while (!await TrySendAsync(id)) await broker.SleepAsync(50);
        }

        _isSending = false;
    }

    private async Task<bool> TrySendAsync(TopicIdPartition id)
    {
        bool withdraws = broker.Host.Withdrawals.IsWanted(id);
        PartitionImage? placement = broker.Host.Image.Topic(id.TopicId)?.Partition(id.Partition);
        AssignReplicasToDirsRequest request = new()
        {
            BrokerId = broker.Id,
            BrokerEpoch = broker.Epoch,
            Directories =
            [
                new()
                {
                    Id = withdraws ? Uuid.LostDirectory : DirectoryOf(broker.Id),
                    Topics = [new() { TopicId = id.TopicId, Partitions = [new() { PartitionIndex = id.Partition }] }],
                },
            ],
        };
        broker.Tell($"{(withdraws ? "withdraws" : "returns")} {id}");
        if (await broker.History.Quorum.CallAsync(broker, (active, _) => active.AssignReplicasToDirs(request))
            is not { ErrorCode: ErrorCode.None, Directories: [{ Topics: [{ Partitions: [var response] }] }] })
        {
            return false;
        }

        if (!withdraws) return true;
        if (response.ErrorCode == ErrorCode.None) broker.Host.Withdrawals.Accepted(id, placement?.LeaderEpoch ?? -1);
        else broker.Host.Withdrawals.Refused(id);
        broker.History.Note(Situation.ReplicaWithdrew, response.ErrorCode == ErrorCode.None);
        return true;
    }
}
