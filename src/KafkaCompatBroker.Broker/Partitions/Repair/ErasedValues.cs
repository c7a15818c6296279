using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Damage;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Removes from a log that may have missed tombstones the values that none of the other replicas has. That one of them lacks a value is
/// no evidence: it may have lost it.
/// </summary>
internal sealed class ErasedValues(PartitionLog log, DamagedReplica local, long nowMs)
{
    public const int SourcesMin = 2;

    public bool AreRemoved { get; private set; }

    /// <summary>Whether a segment was compacted or truncated during its comparison.</summary>
    public bool WasDisturbed { get; private set; }

    /// <summary>Compares the segments that begin below an offset. The caller sends each fetch before it moves to the next.</summary>
    public IEnumerable<RepairFetch> Remove(long endOffset, int[] sources)
    {
        var segments = log.Damage.ListStableSegments(nowMs).FindAll(segment => segment.BaseOffset < endOffset);
        if (!segments.Exists(segment => segment.NextOffset >= endOffset)) yield break;
        foreach (var segment in segments)
        {
            using SegmentRepair? repair = log.Damage.BeginCopy(segment, nowMs);
            WasDisturbed = repair is null;
            if (repair is null) yield break;
            CommonRecords common = new(log, repair);
            RangeCopy[] copies =
                Array.ConvertAll(sources, id => new RangeCopy(segment.BaseOffset, segment.NextOffset, local, [id]) { ShowsLosses = true });
            while (copies.MinBy(static copy => copy.Offset) is { IsDone: false } last)
            {
                if (last.Source is not { } source) yield break;
                RepairFetch fetch = new(source, log, last.Offset, readsCommitted: true);
                yield return fetch;
                List<ReadOnlyMemory<byte>> batches = last.Take(fetch.Result);
                common.Take(batches, copies.Min(static copy => copy.Offset));
            }

            WasDisturbed = !repair.TryCommit();
            if (WasDisturbed) yield break;
        }

        AreRemoved = true;
    }
}
