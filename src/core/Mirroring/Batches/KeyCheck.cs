namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// Decides whether a copy that has met a gap has an erased key, and tells it. That reads both logs whole, so it can pause between two
/// responses, and the command goes on with its other topics meanwhile.
/// </summary>
internal sealed class KeyCheck
{
    // 32 MB. Beyond them the keys are compared again.
    private const int DeletesMax = 4_000_000;

    private readonly PartitionCopy _copy;
    private readonly LogRecords _copied;
    private readonly LogRecords _source;
    private readonly IEnumerator<long> _steps;

    public KeyCheck(PartitionCopy copy, LogRead copied, LogRead source, long wallClockMs)
    {
        _copy = copy;
        _copied = new(copied);
        _source = new(source);
        _steps = Run(wallClockMs).GetEnumerator();
    }

    /// <summary>Goes on until it has read another response. Returns false when the check has ended.</summary>
    public bool Step()
    {
        for (long before = _copied.Responses + _source.Responses; _steps.MoveNext();)
        {
            if (_copied.Responses + _source.Responses > before) return true;
        }

        return false;
    }

    private IEnumerable<long> Run(long wallClockMs)
    {
        long end = Math.Max(_copy.OpenedEnd, _copy.End);
        KnownDeletes? known = null;
        if (_copy.AwaitsKeyCheck)
        {
            // These come first: a tombstone that has gone before this reading has taken its values along before the next one.
            List<long> deletes = [];
            foreach (KeyedRecord record in _source.Read(end, KeyedRecord.Of).TakeWhile(_ => deletes.Count < DeletesMax))
            {
                if (record.IsTombstone || record.IsCommit is not null) deletes.Add(record.Offset);
                yield return record.Offset;
            }

            known = new(deletes, deletes.Count == DeletesMax ? deletes[^1] : _source.End);
        }

        KeyComparison keys = new(_copied, _source);
        foreach (long offset in keys.Compare()) yield return offset;
        long? undecided = known is not null && _copy.IsOverdue(wallClockMs) ? keys.RemovedTransaction : null;
        string? erasure = keys.MissingKey is { } erased ? KeyComparison.DescribeErasure(erased)
            : undecided is not null ? $"The source may have removed the marker of the transaction at offset {undecided}."
            : null;
        _copy.EndKeyCheck(known, erasure, end);
    }
}
