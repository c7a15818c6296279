using System.Buffers.Binary;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Strays;

/// <summary>A transaction whose coordinator had decided to commit it, but may not have written all its markers.</summary>
public sealed record DecidedCommit(long ProducerId, short ProducerEpoch, long TimestampMs);

/// <summary>
/// The log that the stray copies of one partition give together. The most recent copy decides: that with the highest leader epoch, and
/// then the highest end. Copies that end in the same epoch are parts of the same leader's log, so they add the older records that it
/// lacks, and replace its damaged batches. Other copies may have diverged, and are never read.
/// </summary>
public sealed class StrayPartition
{
    private readonly StrayReplica[] _used;
    private readonly IReadOnlyList<DecidedCommit> _commits;
    private readonly long _logEnd;

    /// <param name="copies">At least one, all readable.</param>
    /// <param name="commits">Their markers follow the log, as the coordinator would have sent them again after its restart.</param>
    public StrayPartition(IReadOnlyList<StrayReplica> strays, IReadOnlyList<DecidedCommit> commits)
    {
        StrayReplica newest = Newest = strays.MaxBy(static stray => (stray.LastEpoch, stray.Range.End, stray.Bytes))!;
        StrayReplica[] agreeing =
            [.. strays.Where(stray => stray == newest || (stray.LastEpoch == newest.LastEpoch && stray.LastEpoch >= 0))];
        long start = newest.Range.Start;
        foreach (StrayReplica stray in agreeing.OrderByDescending(static stray => stray.Range.End))
        {
            if (stray.Range.End >= start) start = Math.Min(start, stray.Range.Start);
        }

        // One replica is read as far as it goes, because two may differ in the tombstones and markers that compaction has left them.
        _used = [.. agreeing.Where(stray => stray.Range.Start >= start)
            .OrderBy(static stray => (stray.Range.Start, -stray.Bytes, stray.Broker))];

        // Retention may have emptied the replica that came furthest, and its offsets must not be given to new records.
        _logEnd = Math.Max(newest.Range.End, strays.Max(static stray => stray.Range.Start));
        _commits = commits;
        Range = new(start, _logEnd + commits.Count);
        Bytes = _used.Max(static stray => stray.Bytes);
        StrayReplica[] others = [.. strays.Except(_used).Where(static stray => !stray.Range.IsEmpty)];
        WithOlderRecords = Array.FindAll(others, stray => stray.Range.Start < start);
        WithReplacedRecords = Array.FindAll(others, stray => stray.Range.Start >= start && stray.Range.End > newest.Range.End);
    }

    public StrayReplica Newest { get; }

    public LogRange Range { get; }

    /// <summary>About the size of the log.</summary>
    public long Bytes { get; }

    /// <summary>The replicas that begin before the log, and cannot be shown to belong to it.</summary>
    public IReadOnlyList<StrayReplica> WithOlderRecords { get; }

    /// <summary>The replicas that go beyond the log in an earlier epoch. A later leader did not have those records.</summary>
    public IReadOnlyList<StrayReplica> WithReplacedRecords { get; }

    /// <summary>The next batches from an offset on. Damage and failures count only if no copy has those batches.</summary>
    /// <param name="offset">Within <see cref="Range"/>.</param>
    /// <param name="fetch">Reads one copy.</param>
    /// <param name="skipsDamage">Is given damaged offsets, and says whether to go on behind them.</param>
    public StrayRead Read(long offset, StrayFetch fetch, Predicate<LogRange> skipsDamage)
    {
        while (offset < Newest.Range.End)
        {
            List<StrayRead> reads = [];
            long next = Newest.Range.End;
            foreach (StrayReplica stray in _used.Where(stray => stray.Range.End > offset))
            {
                bool hasOffset = stray.Range.Start <= offset;
                StrayRead read = hasOffset ? fetch(stray, offset) : default;
                if (!read.Batches.IsEmpty) return read;
                reads.Add(read);
                next = Math.Min(next, hasOffset ? Math.Max(offset + 1, read.DamageEnd ?? stray.Range.End) : stray.Range.Start);
            }

            if (reads.Find(static read => read.Failure is not null) is { Failure: not null } failed) return failed;
            if (reads.Exists(static read => read.DamageEnd is not null) && !skipsDamage(new(offset, next)))
            {
                return new() { DamageEnd = next };
            }

            offset = next;
        }

        return new(_commits.Index().Where(each => _logEnd + each.Index >= offset).SelectMany(Marker).ToArray());
    }

    private byte[] Marker((int Index, DecidedCommit Commit) each)
    {
        (long producerId, short producerEpoch, long timestampMs) = each.Commit;
        byte[] marker = ControlRecords.EndTransactionMarker(commit: true, producerId, producerEpoch, coordinatorEpoch: 0, timestampMs);
        BinaryPrimitives.WriteInt64BigEndian(marker.AsSpan(RecordBatchLayout.BaseOffset), _logEnd + each.Index);
        return marker;
    }
}
