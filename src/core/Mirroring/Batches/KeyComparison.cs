using System.Runtime.InteropServices;
using KafkaCompatBroker.Mirroring.Reports;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Compares the keys of two compacted logs that have the same offsets. Memory grows only with the keys that differ.</summary>
/// <param name="log">The log whose keys are looked for.</param>
/// <param name="other">The log in which they are looked for.</param>
internal sealed class KeyComparison(LogRecords log, LogRecords other)
{
    private const int ReadingsMax = 20;

    // The offset of each key's last value, as long as the other log has shown neither that record nor a later one.
    private readonly Dictionary<UInt128, long> _unmatched = [];

    // The records of each producer's open transaction, and the tombstones that have come after the beginning of the oldest.
    private readonly Dictionary<long, List<(KeyedRecord Record, bool IsInOther)>> _open = [];
    private readonly Dictionary<UInt128, long> _erased = [];

    /// <summary>The offset of a key's last committed value, if the other log has neither that record nor a later one of the key.</summary>
    public long? MissingKey { get; private set; }

    /// <summary>The first offset of a transaction that the log leaves open, and of which the other log has no record.</summary>
    public long? RemovedTransaction { get; private set; }

    public static string DescribeErasure(long offset) =>
        $"The source has erased the key at offset {offset} and removed its tombstone before that was copied. "
        + "A longer delete.retention.ms there prevents this.";

    /// <inheritdoc cref="MissingKey"/>
    public long? FindMissingKey(long end = long.MaxValue)
    {
        _ = Compare(end).LongCount();
        return MissingKey;
    }

    /// <summary>Yields the offsets that it reads, and then sets the results. Both logs may grow and be compacted meanwhile.</summary>
    public IEnumerable<long> Compare(long end = long.MaxValue)
    {
        using IEnumerator<long> others = other.Read(0, static (_, record) => record.Offset).GetEnumerator();
        bool hasMore = others.MoveNext();
        foreach (KeyedRecord record in log.Read(other.Start, KeyedRecord.Of, end))
        {
            while (hasMore && others.Current < record.Offset) hasMore = others.MoveNext();
            Take(record, isInOther: hasMore && others.Current == record.Offset);
            yield return record.Offset;
        }

        // The cleaner keeps a marker as long as its transaction has a record.
        RemovedTransaction = _open.Values.Where(static records => records.TrueForAll(static each => !each.IsInOther))
            .Min(static records => (long?)records[0].Record.Offset);
        long resume = _open.Values.Min(static records => (long?)records[0].Record.Offset) ?? log.End;
        foreach (long offset in MatchLaterRecords()) yield return offset;

        // The log may have got the tombstone since, and its own cleaner may even have applied it.
        _open.Clear();
        foreach (KeyedRecord record in _unmatched.Count > 0 ? log.Read(resume, KeyedRecord.Of, end) : [])
        {
            if (record.IsTombstone || record.IsCommit is not null) Take(record, isInOther: true);
            yield return record.Offset;
        }

        MissingKey = _unmatched.Values.Where(offset => offset >= other.Start).Order().Select(static offset => (long?)offset)
            .FirstOrDefault(offset => log.Read(offset!.Value, static (_, _) => true, offset.Value + 1).Any());
    }

    // While the other log is read, its cleaner may remove the later value too, for one beyond the end of the reading. So each reading
    // continues the last, until one has met no gap.
    private IEnumerable<long> MatchLaterRecords()
    {
        _open.Clear();
        long from = _unmatched.Values.DefaultIfEmpty().Min();
        for (int reading = 0; _unmatched.Count > 0; reading++, from = other.End)
        {
            if (reading == ReadingsMax) throw new CommandFailure("It is compacted faster than it is read. Raise min.compaction.lag.ms.");
            long records = 0;
            foreach (KeyedRecord record in other.Read(from, KeyedRecord.Of).TakeWhile(_ => _unmatched.Count > 0))
            {
                Take(record, isInOther: true);
                records++;
                yield return record.Offset;
            }

            if (from + records >= other.End) yield break;
        }
    }

    private void Take(KeyedRecord record, bool isInOther)
    {
        if (_open.Count == 0) _erased.Clear();
        if (record.Producer is not { } producer)
        {
            Apply(record, isInOther);
        }
        else if (record.IsCommit is not { } isCommit)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_open, producer, out _) ??= []).Add((record, isInOther));
        }
        else if (_open.Remove(producer, out var records) && isCommit)
        {
            records.ForEach(each => Apply(each.Record, each.IsInOther));
        }
    }

    private void Apply(KeyedRecord record, bool isInOther)
    {
        if (record.Key is not { } key || record.Offset < _unmatched.GetValueOrDefault(key)) return;
        if (record.Offset < _erased.GetValueOrDefault(key)) return;
        if (record.IsTombstone && _open.Count > 0) _erased[key] = record.Offset;
        if (isInOther || record.IsTombstone) _unmatched.Remove(key);
        else _unmatched[key] = record.Offset;
    }
}
