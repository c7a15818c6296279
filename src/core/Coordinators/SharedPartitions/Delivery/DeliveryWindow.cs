using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>
/// The in-flight records of one share-partition (KIP-932), from the first that is not in a final state to the last that was delivered. Pure
/// and not thread-safe. An acknowledgement takes effect only once it is written: <see cref="Acknowledge"/> prepares the change, and <see
/// cref="Complete"/> or <see cref="RollBack"/> finishes it.
/// </summary>
public sealed class DeliveryWindow
{
    private const long ExpiredLockMs = 0;

    private readonly DeliveryRanges _ranges;

    /// <param name="startOffset">The share-partition start offset: the first offset that is not in a final state.</param>
    /// <param name="known">The state batches that the share coordinator has stored from that offset on.</param>
    public DeliveryWindow(long startOffset, IEnumerable<ShareStateBatch> known)
    {
        _ranges = new(startOffset);
        foreach (ShareStateBatch batch in ShareStateBatch.Merge(known, startOffset))
        {
            _ranges.Add(new(batch.FirstOffset, batch.LastOffset)
            {
                DeliveryBatch = (batch.FirstOffset, batch.LastOffset),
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

    /// <summary>The share-partition start offset: the first offset that is not in a final state.</summary>
    public long StartOffset => _ranges.StartOffset;

    /// <summary>First offset that was never read for a member.</summary>
    public long EndOffset => _ranges.EndOffset;

    /// <summary>True while any record is acquired.</summary>
    public bool HasLocks => _ranges.Count(static range => range.State == DeliveryState.Acquired) > 0;

    /// <summary>True while a record waits for the dead-letter topic.</summary>
    public bool HasDeadLetters => _ranges.Count(static range => range.State == DeliveryState.Archiving) > 0;

    /// <summary>When the next acquisition lock expires; <see cref="long.MaxValue"/> when there is none.</summary>
    public long NextLockEndMs
    {
        get
        {
            long endMs = long.MaxValue;
            foreach (DeliveryRange range in _ranges.All)
            {
                if (range.State == DeliveryState.Acquired && range.Next is null) endMs = Math.Min(endMs, range.LockEndMs);
            }

            return endMs;
        }
    }

    /// <summary>
    /// The delivery complete count: offsets in the window that are in a final state, or will be once pending writes succeed.
    /// </summary>
    public int SettledCount => int.CreateSaturating(_ranges.Count(static range => DeliveryRange.IsFinal(range.Next ?? range.State)));

    /// <summary>Number of ranges, which determines the cost of the window.</summary>
    public int RangeCount => _ranges.All.Length;

    /// <summary>The next offset to fetch; null while the limit of in-flight records is reached.</summary>
    public long? NextOffset(in DeliveryLimits limits) =>
        _ranges.NextAvailable(StartOffset)?.First ?? (Room(limits) > 0 ? EndOffset : null);

    /// <summary>The offset up to which the log must be read to acquire the given number of records.</summary>
    public long LastOffsetFor(long records, in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.State != DeliveryState.Available) continue;
            if (range.Length >= records) return range.DeliveryBatch?.Last ?? (range.First + records - 1);
            records -= range.Length;
        }

        return EndOffset + Math.Min(records, Room(limits)) - 1;
    }

    /// <summary>Acquires the available records of the read batches for a member.</summary>
    /// <param name="demand">The member and how many records it requests.</param>
    /// <param name="from">The offset at which the read began; from there to the last batch the log has no other batches.</param>
    /// <param name="read">The batches in their order.</param>
    /// <param name="limits">The group's delivery configs.</param>
    /// <param name="aborted">Receives the skipped aborted records, because the next leader may read at another isolation level.</param>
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
    /// Validates and prepares a member's acknowledgements, all or none. Offsets below the start offset are already final and are skipped.
    /// </summary>
    public AcknowledgeOutcome Acknowledge(string member, IReadOnlyList<Acknowledgement> all, in DeliveryLimits limits, long nowMs)
    {
        long before = -1;
        foreach (Acknowledgement acknowledgement in all)
        {
            if ((acknowledgement.First == before ? NotAcquired : Check(member, acknowledgement, limits)) is { } refusal) return refusal;
            before = acknowledgement.Last;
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

    /// <summary>Applies a change that has been written.</summary>
    public void Complete(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending) range.Free(range.Next ?? range.State);
        _ranges.Tidy();
    }

    /// <summary>Rolls back a change that could not be written: the members keep their acquired records.</summary>
    public void RollBack(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending)
        {
            range.Next = null;
            range.IsRejected = false;
        }

        _ranges.Tidy();
    }

    /// <summary>Releases all records that a departed member had acquired.</summary>
    public DeliveryChange Release(string member, in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.Owner == member) range.LockEndMs = ExpiredLockMs;
        }

        return Expire(ExpiredLockMs, limits);
    }

    /// <summary>Releases the records whose acquisition locks have expired.</summary>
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

    /// <summary>The first records that wait for the dead-letter topic. They stay in that state until <see cref="Archive"/>.</summary>
    public List<DeadLetter> DeadLetters(int most, in DeliveryLimits limits)
    {
        List<DeadLetter> deadLetters = [];
        foreach (DeliveryRange range in _ranges.All)
        {
            if (range.State != DeliveryState.Archiving) continue;

            // The reason is not persisted, so a new leader infers it from the delivery count.
            bool isRejected = range.IsRejected || range.DeliveryCount < limits.Deliveries;
            for (long offset = range.First; offset <= range.Last && deadLetters.Count < most; offset++)
            {
                deadLetters.Add(new(offset, range.DeliveryCount, isRejected));
            }
        }

        return deadLetters;
    }

    /// <summary>Archives records that have been written to the dead-letter topic, or never will be.</summary>
    public DeliveryChange Archive(IEnumerable<DeadLetter> deadLetters)
    {
        DeliveryChange change = new();
        foreach (DeliveryRange range in deadLetters.SelectMany(
            letter => _ranges.CutOut(letter.Offset, letter.Offset, DeliveryState.Archiving)))
        {
            range.Free(DeliveryState.Archived);
            change.AddDone(range);
        }

        _ranges.Tidy();
        return change;
    }

    /// <summary>Follows an increase of the log start offset.</summary>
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
        {
            return Refuse(ErrorCode.InvalidRecordState, "Batch record not found. The request batch offsets are not found in the cache.");
        }

        if (one.Last >= EndOffset)
        {
            return Refuse(
                ErrorCode.InvalidRequest,
                $"Batch record not found. The {(one.First >= EndOffset ? "first" : "last")} offset in request is past acquired records.");
        }

        if (!limits.AllowsRenewal && one.Types.Contains((sbyte)AcknowledgeType.Renew))
        {
            return Refuse(ErrorCode.InvalidRecordState, "Renewing acquisition locks is not enabled for the group.");
        }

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
