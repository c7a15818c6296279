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

    // Without holes or overlaps, from the start offset on.
    private readonly List<DeliveryRange> _ranges = [];

    /// <param name="startOffset">First offset that is not settled.</param>
    /// <param name="known">What the share coordinator knows of records from there on.</param>
    public DeliveryWindow(long startOffset, IEnumerable<ShareStateBatch> known)
    {
        StartOffset = startOffset;
        foreach (ShareStateBatch batch in ShareStateBatch.Merge(known, startOffset))
        {
            Extend(batch.FirstOffset - 1);
            _ranges.Add(new(batch.FirstOffset, batch.LastOffset)
            {
                DeliveryCount = batch.DeliveryCount,
                State = batch.DeliveryState switch
                {
                    (sbyte)DeliveryState.Available or (sbyte)DeliveryState.Acquired => DeliveryState.Available,
                    (sbyte)DeliveryState.Acknowledged => DeliveryState.Acknowledged,
                    _ => DeliveryState.Archived,
                },
            });
        }

        Tidy();
    }

    /// <summary>First offset that is not settled.</summary>
    public long StartOffset { get; private set; }

    /// <summary>First offset that was never delivered.</summary>
    public long EndOffset => _ranges.Count == 0 ? StartOffset : _ranges[^1].Last + 1;

    /// <summary>True while a member has a record.</summary>
    public bool HasLocks => _ranges.Exists(static range => range.State == DeliveryState.Acquired);

    /// <summary>When the next member loses a record; <see cref="long.MaxValue"/> when none has one.</summary>
    public long NextLockEndMs => _ranges.Where(static range => range.State == DeliveryState.Acquired && range.Next is null)
        .Select(static range => range.LockEndMs).DefaultIfEmpty(long.MaxValue).Min();

    /// <summary>Offsets from the start on that are settled, or will be when what is decided is written.</summary>
    public int SettledCount => (int)_ranges.Where(static range => DeliveryRange.IsFinal(range.Next ?? range.State))
        .Sum(static range => range.Length);

    /// <summary>Number of ranges: what the window costs.</summary>
    public int RangeCount => _ranges.Count;

    private long RecordCount => _ranges.Where(static range => range.State != DeliveryState.Missing).Sum(static range => range.Length);

    /// <summary>Where a member finds its next records; null while as many are on their way as may be.</summary>
    public long? NextOffset(in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges)
            if (range.State == DeliveryState.Available) return range.First;
        return RecordCount < limits.RecordLocks ? EndOffset : null;
    }

    /// <summary>Gives a member what nobody has of batches that were read.</summary>
    /// <param name="member">The member.</param>
    /// <param name="from">Where the reading began; between there and the last batch is nothing but the batches.</param>
    /// <param name="read">The batches in their order.</param>
    /// <param name="most">Records after which to stop: at once if <paramref name="isStrict"/>, else at the end of the batch.</param>
    /// <param name="isStrict">See <paramref name="most"/>.</param>
    /// <param name="limits">What the group's properties say.</param>
    /// <param name="nowMs">The time in milliseconds.</param>
    public IReadOnlyList<AcquiredRange> Acquire(
        string member, long from, IReadOnlyList<ReadBatch> read, int most, bool isStrict, in DeliveryLimits limits, long nowMs)
    {
        List<AcquiredRange> acquired = [];
        long next = Math.Max(from, StartOffset);
        long left = most;
        long room = Math.Max(0, limits.RecordLocks - RecordCount);
        foreach (ReadBatch batch in read)
        {
            if (left <= 0) break;
            if (batch.Last < next) continue;
            if (batch.First > next) Skip(next, batch.First - 1);
            long first = Math.Max(batch.First, next);
            next = batch.Last + 1;
            if (!batch.HasRecords)
            {
                Skip(first, batch.Last);
                continue;
            }

            long last = Math.Min(batch.Last, EndOffset - 1 + room);
            room -= Math.Max(0, last + 1 - EndOffset);
            Extend(last);
            left -= Take(first, last, isStrict ? left : long.MaxValue, member, nowMs + limits.LockMs, acquired);
            if (last < batch.Last) break;
        }

        Tidy();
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

        Tidy();
        return new(ErrorCode.None, null, change);
    }

    /// <summary>A change is written.</summary>
    public void Complete(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending) range.Free(range.Next ?? range.State);
        Tidy();
    }

    /// <summary>A change could not be written: members have again what they had.</summary>
    public void RollBack(DeliveryChange change)
    {
        foreach (DeliveryRange range in change.Pending) range.Next = null;
        Tidy();
    }

    /// <summary>A member is gone, and all that it had goes to others.</summary>
    public DeliveryChange Release(string member, in DeliveryLimits limits)
    {
        foreach (DeliveryRange range in _ranges)
            if (range.Owner == member) range.LockEndMs = Over;
        return Expire(Over, limits);
    }

    /// <summary>Takes records from members whose time is over.</summary>
    public DeliveryChange Expire(long nowMs, in DeliveryLimits limits)
    {
        DeliveryChange change = new();
        foreach (DeliveryRange range in _ranges)
        {
            if (range.State != DeliveryState.Acquired || range.Next is not null || range.LockEndMs > nowMs) continue;
            range.Free(AfterRelease(range, limits));
            change.AddDone(range);
        }

        Tidy();
        return change;
    }

    /// <summary>The log begins later now.</summary>
    public void MoveStart(long logStartOffset)
    {
        if (logStartOffset <= StartOffset) return;
        _ranges.RemoveAll(range => range.Last < logStartOffset);
        if (_ranges.Count > 0) _ranges[0].First = logStartOffset;
        StartOffset = logStartOffset;
        Tidy();
    }

    private static DeliveryState AfterRelease(DeliveryRange range, in DeliveryLimits limits) =>
        range.DeliveryCount >= limits.Deliveries ? DeliveryState.Archived : DeliveryState.Available;

    private static AcknowledgeOutcome Refuse(ErrorCode error, string reason) => new(error, reason, new());

    private static AcknowledgeOutcome NotAcquired =>
        Refuse(ErrorCode.InvalidRecordState, "The offset cannot be acknowledged. The offset is not acquired.");

    private AcknowledgeOutcome? Check(string member, in Acknowledgement one, in DeliveryLimits limits)
    {
        if (one.Last < StartOffset) return null;
        if (one.Last >= EndOffset)
        {
            return Refuse(
                ErrorCode.InvalidRequest,
                $"Batch record not found. The {(one.First >= EndOffset ? "first" : "last")} offset in request is past acquired records.");
        }

        if (!limits.AllowsRenewal && one.Types.Contains((sbyte)AcknowledgeType.Renew))
            return Refuse(ErrorCode.InvalidRecordState, "Renewing acquisition locks is not enabled for the group.");
        for (int index = IndexOf(one.First); index < _ranges.Count && _ranges[index].First <= one.Last; index++)
        {
            DeliveryRange range = _ranges[index];
            if (range.State == DeliveryState.Missing) continue;
            if (range.State != DeliveryState.Acquired || range.Next is not null) return NotAcquired;
            if (range.Owner != member) return Refuse(ErrorCode.InvalidRecordState, "Member is not the owner of offset");
        }

        return null;
    }

    private void Decide(long first, long last, AcknowledgeType type, in DeliveryLimits limits, long nowMs, DeliveryChange change)
    {
        for (int index = IndexOf(first); index < _ranges.Count && _ranges[index].First <= last; index++)
        {
            if (_ranges[index].State != DeliveryState.Acquired) continue;
            DeliveryRange range = Fit(ref index, first, last);
            if (type == AcknowledgeType.Renew)
            {
                range.LockEndMs = nowMs + limits.LockMs;
                continue;
            }

            range.Next = type switch
            {
                AcknowledgeType.Accept => DeliveryState.Acknowledged,
                AcknowledgeType.Release => AfterRelease(range, limits),
                _ => DeliveryState.Archived,
            };
            change.Pending.Add(range);
        }
    }

    private long Take(long first, long last, long most, string member, long lockEndMs, List<AcquiredRange> acquired)
    {
        long taken = 0;
        for (int index = IndexOf(first); index < _ranges.Count && _ranges[index].First <= last && taken < most; index++)
        {
            if (_ranges[index].State != DeliveryState.Available) continue;
            long begin = Math.Max(first, _ranges[index].First);
            DeliveryRange range = Fit(ref index, first, most - taken > last - begin ? last : begin + most - taken - 1);
            range.DeliveryCount++;
            (range.State, range.Owner, range.LockEndMs) = (DeliveryState.Acquired, member, lockEndMs);
            taken += range.Length;
            if (acquired.Count > 0 && acquired[^1] is var before && before.Last + 1 == range.First
                && before.DeliveryCount == range.DeliveryCount)
            {
                acquired[^1] = before with { Last = range.Last };
            }
            else
            {
                acquired.Add(new(range.First, range.Last, range.DeliveryCount));
            }
        }

        return taken;
    }

    private void Skip(long first, long last)
    {
        Extend(last);
        for (int index = IndexOf(first); index < _ranges.Count && _ranges[index].First <= last; index++)
            if (_ranges[index].State == DeliveryState.Available) Fit(ref index, first, last).Free(DeliveryState.Missing);
    }

    private void Extend(long last)
    {
        if (last >= EndOffset) _ranges.Add(new(EndOffset, last));
    }

    /// <summary>The range that contains an offset, or the first one behind it.</summary>
    private int IndexOf(long offset)
    {
        int from = 0;
        for (int to = _ranges.Count; from < to;)
        {
            int middle = (from + to) / 2;
            if (_ranges[middle].Last < offset) from = middle + 1;
            else to = middle;
        }

        return from;
    }

    /// <summary>Cuts off what of a range is outside of some offsets; the index goes with what is inside.</summary>
    private DeliveryRange Fit(ref int index, long first, long last)
    {
        if (_ranges[index].First < first) _ranges.Insert(++index, _ranges[index - 1].CutAt(first));
        if (_ranges[index].Last > last) _ranges.Insert(index + 1, _ranges[index].CutAt(last + 1));
        return _ranges[index];
    }

    /// <summary>Joins neighbours, and lets go of what is settled at the start and was never delivered at the end.</summary>
    private void Tidy()
    {
        int kept = 0;
        for (int index = 0; index < _ranges.Count; index++)
        {
            DeliveryRange range = _ranges[index];
            if (kept == 0 && range.IsSettled) StartOffset = range.Last + 1;
            else if (kept == 0 || !_ranges[kept - 1].TryJoin(range)) _ranges[kept++] = range;
        }

        _ranges.RemoveRange(kept, _ranges.Count - kept);
        if (kept > 0 && _ranges[^1] is { State: DeliveryState.Available, DeliveryCount: 0 }) _ranges.RemoveAt(kept - 1);
    }
}
