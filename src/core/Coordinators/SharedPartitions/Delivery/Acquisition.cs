namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>
/// Acquires records for one member from batches that were read. Records are delivered in delivery batches and redelivered with the same
/// batch. A batch that has been redelivered often is halved each time, and the last attempt delivers single records. So one poison record
/// does not cause the others to be archived.
/// </summary>
internal sealed class Acquisition(
    DeliveryRanges ranges, IReadOnlyList<ReadBatch> read, RecordDemand demand, DeliveryLimits limits, long nowMs)
{
    private readonly List<AcquiredRange> _acquired = [];
    private long _left;
    private int _batch;

    /// <param name="from">The offset at which the read began; from there to the last batch the log has no other batches.</param>
    /// <param name="room">How many more records may be in flight.</param>
    /// <param name="aborted">Receives the skipped records of aborted transactions.</param>
    public List<AcquiredRange> Run(long from, long room, DeliveryChange? aborted)
    {
        long last = room > 0 ? read[^1].Last : Math.Min(read[^1].Last, ranges.EndOffset - 1);
        _left = room > 0 ? Math.Min(demand.RecordsMax, room) : demand.RecordsMax;
        for (long next = from; _left > 0;)
        {
            DeliveryRange? range = ranges.NextAvailable(next);
            long first = Math.Max(next, range?.First ?? ranges.EndOffset);
            if (first > last) break;
            while (read[_batch].Last < first) _batch++;
            if (read[_batch].First > first || !read[_batch].HasRecords)
            {
                bool isHole = read[_batch].First > first;
                next = isHole ? read[_batch].First : read[_batch].Last + 1;
                Skip(first, next - 1, isHole ? null : aborted);
                continue;
            }

            (long First, long Last) deliveryBatch = range?.DeliveryBatch ?? FormDeliveryBatch(first, Math.Min(last, range?.Last ?? last));
            next = Math.Min(deliveryBatch.Last, EndOfRun(deliveryBatch.Last)) + 1;
            TakeFromBatch(first, next - 1, deliveryBatch.Last - deliveryBatch.First + 1);
        }

        return _acquired;
    }

    private void Skip(long first, long last, DeliveryChange? written)
    {
        ranges.Extend(last);
        foreach (DeliveryRange range in ranges.CutOut(first, last, DeliveryState.Available))
        {
            range.Free(DeliveryState.Missing);
            written?.AddDone(range);
        }
    }

    /// <summary>The end of the batch that contains an offset, or of the consecutive records if they end earlier.</summary>
    private long EndOfRun(long wanted)
    {
        int index = _batch;
        while (read[index].Last < wanted && index + 1 < read.Count && read[index + 1].HasRecords
            && read[index + 1].First == read[index].Last + 1)
        {
            index++;
        }

        return read[index].Last;
    }

    private (long First, long Last) FormDeliveryBatch(long first, long lastMax)
    {
        long last = Math.Min(lastMax, EndOfRun(first + (demand.IsStrict ? _left : Math.Min(_left, demand.BatchSize)) - 1));
        ranges.Extend(last);
        foreach (DeliveryRange range in ranges.CutOut(first, last, DeliveryState.Available)) range.DeliveryBatch = (first, last);
        return (first, last);
    }

    private void TakeFromBatch(long first, long last, long batchLength)
    {
        bool isSuspect = false;
        foreach (DeliveryRange range in ranges.Touching(first, last))
        {
            isSuspect |= range.State == DeliveryState.Available && range.DeliveryCount >= limits.SuspectAfter;
        }

        // Records that may be poison are delivered without any others.
        long most = isSuspect && _acquired.Count > 0 ? 0 : demand.IsStrict ? _left : long.MaxValue;
        long taken = 0, share = long.MaxValue;
        while (ranges.NextAvailable(first) is { } range && range.First <= last)
        {
            // The first suspect record determines how many are delivered.
            if (share == long.MaxValue || range.DeliveryCount >= limits.Deliveries - 1) share = ShareOf(batchLength, range.DeliveryCount);
            most = Math.Min(most, share);
            if (taken >= most) break;
            first = Math.Max(first, range.First);
            if (first > last) break;
            long count = Math.Min(most - taken, Math.Min(last, range.Last) - first + 1);
            Take(ranges.CutOut(first, first + count - 1, DeliveryState.Available).First(), mayJoin: taken > 0);
            taken += count;
            first += count;
        }

        _left = isSuspect ? 0 : _left - taken;
    }

    /// <summary>How many records of a delivery batch are delivered together at a given delivery count.</summary>
    private long ShareOf(long batchLength, int deliveries) =>
        deliveries < limits.SuspectAfter ? long.MaxValue
        : deliveries >= limits.Deliveries - 1 ? 1
        : Math.Max(1, batchLength >> (deliveries - limits.SuspectAfter + 1));

    private void Take(DeliveryRange range, bool mayJoin)
    {
        range.DeliveryCount++;
        range.State = DeliveryState.Acquired;
        range.Owner = demand.Member;
        range.LockEndMs = nowMs + limits.LockMs;
        if (mayJoin && _acquired[^1] is var before && before.Last + 1 == range.First && before.DeliveryCount == range.DeliveryCount)
        {
            _acquired[^1] = before with { Last = range.Last };
        }
        else
        {
            _acquired.Add(new(range.First, range.Last, range.DeliveryCount));
        }
    }
}
