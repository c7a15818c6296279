using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>A replica as tiered storage sees it.</summary>
internal sealed record HostedReplica(Partition Partition, TimerQueue Timers) : IHostedReplica
{
    private const int CommitTimeoutMs = 20_000;

    public PartitionLog Log => Partition.Log;

    public ReplicaRole Role => Partition.RemoteEnd.Role;

    /// <summary>See <see cref="ITieringHost.TieredReplicas"/>.</summary>
    public static IEnumerable<HostedReplica> TieredIn(PartitionHost host, TimerQueue timers) => host.Partitions
        .Where(static partition => partition.Log.Config is { Tiering: not null } or { DeletesRemoteOnDisable: true })
        .Select(partition => new HostedReplica(partition, timers));

    public async Task<ErrorCode> AppendAsync(ReadOnlyMemory<byte> batch)
    {
        await Log.Disk.SwitchIfSlow();
        long wallClockMs = Timers.Time.GetUtcNow().ToUnixTimeMilliseconds();
        AppendOutcome outcome = Partition.Append(batch, acks: -1, wallClockMs, allowsZstd: true, out PartitionView after);
        return await OwnAppends.CommittedAsync(Partition, outcome, after, Timers, CommitTimeoutMs).WithoutHostPool();
    }

    public ErrorCode DeleteRecordsBefore(long offset) => Partition.DeleteRecordsBefore(offset, out _, out _);

    public bool Resume(int leaderEpoch, Action<PartitionLog> restore) => Partition.RemoteEnd.Resume(leaderEpoch, restore);
}
