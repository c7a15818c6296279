using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>Runs a broker's <see cref="ReplicaRepair"/> for each damaged replica, and carries its fetches to the other brokers.</summary>
internal sealed class ReplicaRepairer(BrokerProcess broker)
{
    private const int IntervalMs = 100;

    private readonly Dictionary<TopicPartition, ReplicaRepair> _repairs = [];

    public async Task RunAsync()
    {
        await broker.SleepAsync(0);
        foreach (TopicPartition name in broker.History.AllPartitions)
        {
            broker.Machine.Life.Unharmed(() => broker.Logs.Find(name)?.Damage.FindMissing(CancellationToken.None));
        }

        while (true)
        {
            await broker.SleepAsync(IntervalMs);
            foreach (TopicPartition name in broker.Logs.Directories[0].Damaged.Take())
            {
                if (broker.Find(name) is not { } replica || _repairs.GetValueOrDefault(name)?.Partition == replica) continue;
                _repairs[name] = new(replica, broker.Host.Withdrawals, broker.Id, timeoutMs: -1, broker.Machine.Clock, NullLogger.Instance);
            }

            foreach (TopicPartition name in broker.History.AllPartitions)
            {
                if (broker.Machine.IsDiskFrozen || !_repairs.TryGetValue(name, out ReplicaRepair? repair)) continue;
                if (broker.Find(name) == repair.Partition) await AttemptAsync(repair);
                if (broker.Find(name) == repair.Partition && !repair.IsDone) continue;
                broker.History.Note(Situation.DamageRepaired, repair.RepairedCount > 0);
                repair.End();
                _repairs.Remove(name);
            }
        }
    }

    private async Task AttemptAsync(ReplicaRepair repair)
    {
        try
        {
            foreach (RepairFetch fetch in repair.Attempt())
            {
                fetch.Response = await broker.CallAsync(
                    broker.History.Serving(fetch.BrokerId), source => source.Requests.FetchAsync(fetch.Request));
                broker.Tell($"repairs {repair.Partition.Name} from {fetch.BrokerId}: {fetch.Result.ErrorCode}");
                broker.History.Note(Situation.RepairSourceDamaged, fetch.Result.ErrorCode == ErrorCode.CorruptMessage);
            }
        }
        catch (Exception cause) when (cause is DiskFullException || broker.Find(repair.Partition.Name) != repair.Partition)
        {
            repair.Failed(cause);
        }
    }
}
