using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Compares the keys of two compacted logs that have the same offsets. Memory grows only with the keys that differ.</summary>
/// <param name="log">The log whose keys are looked for.</param>
/// <param name="other">The log in which they are looked for.</param>
internal sealed class KeyComparison(LogRecords log, LogRecords other)
{
    // 32 MB. Beyond them the keys are compared again.
    private const int DeletesMax = 4_000_000;

    // The offset of each key's last value, as long as the other log has shown neither that record nor a later one.
    private readonly Dictionary<UInt128, long> _unmatched = [];

    // The records of each producer's open transaction, and the tombstones that have come after the beginning of the oldest.
    private readonly Dictionary<long, List<(KeyedRecord Record, bool IsInOther)>> _open = [];
    private readonly Dictionary<UInt128, long> _erased = [];

    // The first offset of a transaction that the log leaves open, and of which the other log has no record.
    private long? _removedTransaction;

    /// <summary>Decides whether a copy that has met a gap may go on, and tells it.</summary>
    public static void Check(PartitionCopy copy, LogRead copied, LogRead source, long nowMs)
    {
        // These come first: a tombstone that has gone before this reading has taken its values along before the next one.
        LogRecords theirs = new(source);
        List<long> deletes =
        [
            .. theirs.Read(Math.Max(copy.OpenedEnd, copy.End), KeyedRecord.Of)
                .Where(static record => record.IsTombstone || record.IsCommit is not null)
                .Select(static record => record.Offset).Take(DeletesMax),
        ];
        KnownDeletes known = new(deletes, deletes.Count == DeletesMax ? deletes[^1] : theirs.End);
        KeyComparison keys = new(new(copied), theirs);
        long? erased = keys.FindMissingKey();
        long? undecided = copy.IsOverdue(nowMs) ? keys._removedTransaction : null;
        copy.EndKeyCheck(
            known,
            erased is not null ? $"The source has erased the key at offset {erased} and removed its tombstone before that was copied. "
                + "A longer delete.retention.ms there prevents this."
            : undecided is not null ? $"The source may have removed the marker of the transaction at offset {undecided}."
            : null);
    }

    /// <summary>The offset of a key's last committed value, if the other log has neither that record nor a later one of the key.</summary>
    public long? FindMissingKey(long end = long.MaxValue)
    {
        using IEnumerator<long> others = other.Read(0, static (_, record) => record.Offset).GetEnumerator();
        bool hasMore = others.MoveNext();
        foreach (KeyedRecord record in log.Read(other.Start, KeyedRecord.Of, end))
        {
            while (hasMore && others.Current < record.Offset) hasMore = others.MoveNext();
            Take(record, isInOther: hasMore && others.Current == record.Offset);
        }

        // The cleaner keeps a marker as long as its transaction has a record.
        _removedTransaction = _open.Values.Where(static records => records.TrueForAll(static each => !each.IsInOther))
            .Min(static records => (long?)records[0].Record.Offset);
        _open.Clear();
        if (_unmatched.Count == 0) return null;
        foreach (KeyedRecord record in other.Read(_unmatched.Values.Min(), KeyedRecord.Of).TakeWhile(_ => _unmatched.Count > 0))
        {
            Take(record, isInOther: true);
        }

        return _unmatched.Values.Where(offset => offset >= other.Start).Min(static offset => (long?)offset);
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
