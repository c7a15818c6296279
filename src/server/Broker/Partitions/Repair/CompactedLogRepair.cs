using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Copies the stable segments of a compacted log anew, all from one replica, because none has a damaged range as it was here. Filling
/// only that range could bring back an erased key: its tombstone may have expired on one side, while the other still has an older value.
/// The log is served meanwhile, except for the damage.
/// </summary>
internal sealed class CompactedLogRepair(PartitionLog log, DamagedReplica local, long wallClockMs)
{
    private bool _hasAll;

    /// <summary>The broker whose log was copied; null if that has not succeeded.</summary>
    public int? Source { get; private set; }

    /// <summary>Whether the log has changed or is not stable yet, so that the copy has to begin again later.</summary>
    public bool MustRetry { get; private set; }

    /// <summary>The brokers for which it is unknown what they have, each with its error.</summary>
    public List<(int BrokerId, ErrorCode Error)> Unavailable { get; } = [];

    /// <summary>Tries the sources in order. The caller sends each fetch before it moves to the next.</summary>
    public IEnumerable<RepairFetch> Run(DamagedRange damaged, int[] sources)
    {
        List<LocalSegment> segments = log.Damage.ListStableSegments(wallClockMs);
        long endOffset = segments.Select(static segment => segment.NextOffset).DefaultIfEmpty().Max();
        MustRetry = endOffset < damaged.NextOffset;
        foreach (int source in sources.TakeWhile(_ => Source is null && !MustRetry))
        {
            // Nothing is replaced from a replica that ends earlier: it may have values whose tombstones have expired here.
            _hasAll = true;
            foreach (RepairFetch fetch in Fetch(source, endOffset - 1, endOffset, into: null)) yield return fetch;
            foreach (RepairFetch fetch in Fetch(source, damaged.FirstOffset, damaged.NextOffset, into: null)) yield return fetch;
            foreach (LocalSegment segment in segments.TakeWhile(_ => _hasAll && !MustRetry))
            {
                using SegmentRepair? repair = log.Damage.BeginCopy(segment, wallClockMs);
                foreach (RepairFetch fetch in repair is null ? [] : Fetch(source, segment.BaseOffset, segment.NextOffset, repair))
                {
                    yield return fetch;
                }

                MustRetry = _hasAll && repair?.TryCommit() != true;
            }

            if (_hasAll && !MustRetry) Source = source;
        }
    }

    private IEnumerable<RepairFetch> Fetch(int source, long firstOffset, long nextOffset, SegmentRepair? into)
    {
        RangeRepair repair = new(firstOffset, nextOffset, local, [source]) { IsProbe = into is null };
        while (_hasAll && !repair.IsDone && repair.Source is not null)
        {
            RepairFetch fetch = new(source, log, repair.Offset, readsCommitted: true);
            yield return fetch;
            repair.Take(fetch.Result).ForEach(batch => into?.Add(batch.Span));
        }

        _hasAll &= repair.IsDone;
        Unavailable.AddRange(repair.Unavailable);
    }
}
