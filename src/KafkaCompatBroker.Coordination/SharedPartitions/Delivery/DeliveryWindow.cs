using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>
/// The records of a partition that are on their way to the members of one share group (KIP-932): from the first that is not settled to the
/// last that was delivered. Pure and not thread-safe. What members say counts only after it is written: <see cref="Acknowledge"/> decides,
/// <see cref="Complete"/> or <see cref="RollBack"/> ends it.
/// </summary>
public sealed class DeliveryWindow
{
    private const long Over = 0;

    private readonly DeliveryRanges _ranges;

    /// <param name="startOffset">First offset that is not settled.</param>
    /// <param name="known">What the share coordinator knows of records from there on.</param>
    public DeliveryWindow(long startOffset, IEnumerable<ShareStateBatch> known)
    {
        _ranges = new(startOffset);
        foreach (ShareStateBatch batch in ShareStateBatch.Merge(known, startOffset))
        {
            _ranges.Add(new(batch.FirstOffset, batch.LastOffset)
            {
                Lot = (batch.FirstOffset, batch.LastOffset),
                DeliveryCount = batch.DeliveryCount,
                State = (DeliveryState)batch.DeliveryState switch
                {
                    DeliveryState.Available or DeliveryState.Acquired => DeliveryState.Available,
                    DeliveryState.Acknowledged => DeliveryState.Acknowledged,
                    DeliveryState.Archiving => DeliveryState.Archiving,
                    _ => DeliveryState.Archived,
                },
            });
        }

        _ranges.Tidy();
    }

    /// <summary>First offset that is not settled.</summary>
    public long StartOffset => _ranges.StartOffset;

    /// <summary>First offset that was never read for a member.</summary>
    public long EndOffset => _ranges.EndOffset;

    /// <summary>True while a member has a record.</summary>
    public bool HasLocks => _ranges.Count(static range => range.State == DeliveryState.Acquired) > 0;

    /// <summary>True while a record waits for the dead-letter topic.</summary>
    public bool HasDeadLetters => _ranges.Count(static range => range.State == DeliveryState.Archiving) > 0;

    /// <summary>When the next member loses a record; <see cref="long.MaxValue"/> when none has one.</summary>
    public long NextLockEndMs
    {
        get
        {
            long endMs = long.MaxValue;
            foreach (DeliveryRange range in _ranges.All)
                if (range.State == DeliveryState.Acquired && range.Next is null) endMs = Math.Min(endMs, range.LockEndMs);
            return endMs;
        }
    }

    /// <summary>Offsets from the start on that are settled, or will be when what is decided is written.</summary>
    public int SettledCount => int.CreateSaturating(_ranges.Count(static range => DeliveryRange.IsFinal(range.Next ?? range.State)));

    /// <summary>Number of ranges: what the window costs.</summary>
    public int RangeCount => _ranges.All.Length;

    /// <summary>Where a member finds its next records; null while as many are on their way as may be.</summary>
    public long? NextOffset(in DeliveryLimits limits) =>
        _ranges.NextAvailable(StartOffset)?.First ?? (Room(limits) > 0 ? EndOffset : null);

    /// <summary>Up to which offset the log has to be read for a member that wants so many records.</summary>
    public long LastOffsetFor(long records, in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.State != DeliveryState.Available) continue;
            if (range.Length >= records) return range.Lot?.Last ?? (range.First + records - 1);
            records -= range.Length;
        }

        return EndOffset + Math.Min(records, Room(limits)) - 1;
    }

    /// <summary>Gives a member what nobody has of batches that were read.</summary>
    /// <param name="demand">Who wants how much.</param>
    /// <param name="from">Where the reading began; between there and the last batch is nothing but the batches.</param>
    /// <param name="read">The batches in their order.</param>
    /// <param name="limits">What the group's properties say.</param>
    /// <param name="nowMs">The time in milliseconds.</param>
    /// <param name="aborted">Gets the aborted records that are passed over: the next leader may read at another isolation level.</param>
    public IReadOnlyList<AcquiredRange> Acquire(
        in RecordDemand demand, long from, IReadOnlyList<ReadBatch> read, in DeliveryLimits limits, long nowMs,
        DeliveryChange? aborted = null)
    {
        if (read.Count == 0) return [];
        List<AcquiredRange> acquired = new Acquisition(_ranges, read, demand, limits, nowMs).Run(from, Room(limits), aborted);
        _ranges.Tidy();
        return acquired;
    }

    /// <summary>
    /// Decides what a member says of its records; all of it or nothing. What is below the start offset is settled and is passed over.
    /// </summary>
    public AcknowledgeOutcome Acknowledge(string member, IReadOnlyList<Acknowledgement> all, in DeliveryLimits limits, long nowMs)
    {
        long before = -1;
        foreach (Acknowledgement one in all)
        {
            if ((one.First == before ? NotAcquired : Check(member, one, limits)) is { } refusal) return refusal;
            before = one.Last;
        }

        DeliveryChange change = new();
        foreach ((long first, long last, sbyte[] types) in all)
        {
            for (int from = 0, to; from < types.Length; from = to)
            {
                for (to = from + 1; to < types.Length && types[to] == types[from];) to++;
                Decide(
                    first + from, types.Length == 1 ? last : first + to - 1, (AcknowledgeType)types[from], limits, nowMs, change);
            }
        }

        _ranges.Tidy();
        return new(ErrorCode.None, null, change);
    }

    /// <summary>A change is written.</summary>
    public void Complete(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending) range.Free(range.Next ?? range.State);
        _ranges.Tidy();
    }

    /// <summary>A change could not be written: members have again what they had.</summary>
    public void RollBack(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending) (range.Next, range.IsRejected) = (null, false);
        _ranges.Tidy();
    }

    /// <summary>A member is gone, and all that it had goes to others.</summary>
    public DeliveryChange Release(string member, in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges.All)
            if (range.Owner == member) range.LockEndMs = Over;
        return Expire(Over, limits);
    }

    /// <summary>Takes records from members whose time is over.</summary>
    public DeliveryChange Expire(long nowMs, in DeliveryLimits limits)
    {
        DeliveryChange change = new();
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.State != DeliveryState.Acquired || range.Next is not null || range.LockEndMs > nowMs) continue;
            range.Free(AfterRelease(range, limits));
            change.AddDone(range);
        }

        _ranges.Tidy();
        return change;
    }

    /// <summary>The first records that wait for the dead-letter topic; they do until <see cref="Archive"/>.</summary>
    public List<DeadLetter> DeadLetters(int most, in DeliveryLimits limits)
    {
        List<DeadLetter> letters = [];
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.State != DeliveryState.Archiving) continue;

            // The reason is not written: a new leader tells it from the number of deliveries.
            bool isRejected = range.IsRejected || range.DeliveryCount < limits.Deliveries;
            for (long offset = range.First; offset <= range.Last && letters.Count < most; offset++)
                letters.Add(new(offset, range.DeliveryCount, isRejected));
        }

        return letters;
    }

    /// <summary>Records are in the dead-letter topic, or will never be.</summary>
    public DeliveryChange Archive(IEnumerable<DeadLetter> letters)
    {
        DeliveryChange change = new();
        foreach (DeliveryRange range in letters.SelectMany(one => _ranges.CutOut(one.Offset, one.Offset, DeliveryState.Archiving)))
        {
            range.Free(DeliveryState.Archived);
            change.AddDone(range);
        }

        _ranges.Tidy();
        return change;
    }

    /// <summary>The log begins later now.</summary>
    public void MoveStart(long logStartOffset) => _ranges.MoveStart(logStartOffset);

    private static DeliveryState AfterRelease(DeliveryRange range, in DeliveryLimits limits) =>
        range.DeliveryCount >= limits.Deliveries ? limits.GivenUp : DeliveryState.Available;

    private static AcknowledgeOutcome Refuse(ErrorCode error, string reason) => new(error, reason, new());

    private static AcknowledgeOutcome NotAcquired =>
        Refuse(ErrorCode.InvalidRecordState, "The offset cannot be acknowledged. The offset is not acquired.");

    private long Room(in DeliveryLimits limits) =>
        Math.Max(0, limits.RecordLocks - _ranges.Count(static range => range.State != DeliveryState.Missing));

    private AcknowledgeOutcome? Check(string member, in Acknowledgement one, in DeliveryLimits limits)
    {
        if (one.Last < StartOffset) return null;
        if (RangeCount == 0)
            return Refuse(ErrorCode.InvalidRecordState, "Batch record not found. The request batch offsets are not found in the cache.");
        if (one.Last >= EndOffset)
        {
            return Refuse(
                ErrorCode.InvalidRequest,
                $"Batch record not found. The {(one.First >= EndOffset ? "first" : "last")} offset in request is past acquired records.");
        }

        if (!limits.AllowsRenewal && one.Types.Contains((sbyte)AcknowledgeType.Renew))
            return Refuse(ErrorCode.InvalidRecordState, "Renewing acquisition locks is not enabled for the group.");
        foreach (DeliveryRange range in _ranges.Touching(one.First, one.Last))
        {
            if (range.State == DeliveryState.Missing) continue;
            if (range.State != DeliveryState.Acquired || range.Next is not null) return NotAcquired;
            if (range.Owner != member) return Refuse(ErrorCode.InvalidRecordState, "Member is not the owner of offset");
        }

        return null;
    }

    private void Decide(long first, long last, AcknowledgeType type, in DeliveryLimits limits, long nowMs, DeliveryChange change)
    {
        foreach (DeliveryRange range in _ranges.CutOut(first, last, DeliveryState.Acquired))
        {
            if (type == AcknowledgeType.Renew)
            {
                range.LockEndMs = nowMs + limits.LockMs;
                continue;
            }

            range.IsRejected = type == AcknowledgeType.Reject;
            range.Next = type switch
            {
                AcknowledgeType.Accept => DeliveryState.Acknowledged,
                AcknowledgeType.Release => AfterRelease(range, limits),
                AcknowledgeType.Reject => limits.GivenUp,
                _ => DeliveryState.Archived,
            };
            change.Pending.Add(range);
        }
    }
}
