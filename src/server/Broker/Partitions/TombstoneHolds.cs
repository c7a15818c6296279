using System.Runtime.CompilerServices;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Directories;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// A replica that misses a tombstone keeps the erased key, and one that misses a marker never ends the transaction. This class tells the
/// cleaner which of them every replica has. Followers need that too, because any of them may lead when the absent one returns. Thread-safe.
/// </summary>
internal sealed class TombstoneHolds(PartitionHost host, BrokerConfig config)
{
    /// <summary>The pause between calls of <see cref="WriteBack"/>.</summary>
    public const long WriteBackIntervalMs = 5_000;

    // The extra time is for the journal, and for the age of an observation.
    private const long WriteBackMs = KernelWriteBack.DefaultMs + 15_000;
    private const long UnflushedMsMax = KernelWriteBack.DefaultMs - WriteBackIntervalMs;

    private readonly Lock _lock = new();
    private readonly ConditionalWeakTable<Partition, ReplicatedEnd> _ends = [];
    private readonly bool _expectsNoOpRecords = config.Values.Get(ControllerDefinitions.MetadataMaxIdleIntervalMs) > 0;
    private long _observedOffset = -1;

    /// <summary>The pause between calls of <see cref="Observe"/>.</summary>
    public long IntervalMs { get; } =
        (WriteBackMs + config.Values.Get(ControllerDefinitions.BrokerSessionTimeoutMs)) / ReplicatedEnd.Confirmations;

    /// <summary>The replicas whose cleaner holds batches, each with the brokers that are not in the ISR.</summary>
    public static IEnumerable<(TopicPartition Name, int Batches, int[] Absent)> FindHeld(PartitionHost? host)
    {
        foreach (Partition partition in host?.Partitions ?? [])
        {
            if (partition.Log.HeldTombstones is not { } held) continue;
            PartitionAssignment assignment = partition.Report().Assignment;
            yield return (partition.Name, held.Batches, [.. assignment.Replicas.Except(assignment.Isr)]);
        }
    }

    public static long HoldMsMax(BrokerConfig config, MetadataImage image) =>
        OwnSettings.ValueOf(DeletionDefinitions.TombstoneHoldMaxMs, config.Resolver, image.ConfigsOf(ConfigResource.AllBrokers));

    public CleanerOptions AddTo(CleanerOptions options) =>
        options with { HoldMsMax = HoldMsMax(config, host.Image), ReplicatedEnd = ReplicatedEndOf };

    /// <summary>The other replicas rely on this one to have its records on the disk in time, whatever its kernel is set to.</summary>
    public void WriteBack(long wallClockMs)
    {
        if (KernelWriteBack.IsPrompt()) return;
        foreach (Partition partition in host.Partitions)
        {
            if (partition.Log is not { Config.IsCompacted: true, IsSoleReplica: false } log) continue;
            KernelWriteBack.FlushIfOlder(log, UnflushedMsMax, wallClockMs);
        }
    }

    public void Observe(bool isControllerKnown)
    {
        // An idle controller writes a NoOpRecord twice a second (KIP-835), so metadata that does not advance is stale.
        long offset = host.Image.Offset;
        bool hasAdvanced = Interlocked.Exchange(ref _observedOffset, offset) < offset;
        if (!isControllerKnown || (_expectsNoOpRecords && !hasAdvanced)) return;

        foreach (Partition partition in host.Partitions)
        {
            if (!partition.Log.Config.IsCompacted || partition.Report() is not { Assignment.Replicas.Count: > 1 } replica) continue;
            lock (_lock) _ends.GetValue(partition, static _ => new()).Observe(replica.Assignment, replica.HighWatermark);
        }
    }

    private long ReplicatedEndOf(TopicPartition name)
    {
        host.Find(name.Topic, name.Partition, out Partition? partition);
        if (partition is null) return 0;
        PartitionAssignment assignment = partition.Report().Assignment;
        if (assignment.Replicas.Count == 1) return long.MaxValue;
        lock (_lock) return _ends.TryGetValue(partition, out ReplicatedEnd? end) ? end.Under(assignment) : 0;
    }
}
