namespace KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;

/// <summary>A range of consecutive records with the same delivery state.</summary>
internal sealed class DeliveryRange(long first, long last)
{
    public long First { get; set; } = first;

    public long Last { get; private set; } = last;

    public DeliveryState State { get; set; }

    public short DeliveryCount { get; set; }

    /// <summary>The delivery batch in which these records were first delivered and are redelivered; null until they are read.</summary>
    public (long First, long Last)? DeliveryBatch { get; set; }

    /// <summary>Whether a member rejected them.</summary>
    public bool IsRejected { get; set; }

    /// <summary>The member that has acquired them.</summary>
    public string? Owner { get; set; }

    /// <summary>When the acquisition lock expires.</summary>
    public long LockEndMs { get; set; }

    /// <summary>The state that they get once the pending write succeeds. Until then the range is neither split nor changed.</summary>
    public DeliveryState? Next { get; set; }

    public long Length => Last - First + 1;

    public bool IsSettled => IsFinal(State);

    public static bool IsFinal(DeliveryState state) =>
        state is DeliveryState.Acknowledged or DeliveryState.Archived or DeliveryState.Missing;

    /// <summary>Splits the range: keeps the part before an offset and returns the rest.</summary>
    public DeliveryRange CutAt(long offset)
    {
        DeliveryRange rest = new(offset, Last)
        {
            State = State,
            DeliveryCount = DeliveryCount,
            DeliveryBatch = DeliveryBatch,
            IsRejected = IsRejected,
            Owner = Owner,
            LockEndMs = LockEndMs,
        };
        Last = offset - 1;
        return rest;
    }

    /// <summary>Merges the following range into this one if they are equivalent.</summary>
    public bool TryJoin(DeliveryRange after)
    {
        bool isAlike = Next is null && after.Next is null && State == after.State
            && (IsSettled || (DeliveryBatch == after.DeliveryBatch && DeliveryCount == after.DeliveryCount && IsRejected == after.IsRejected
                && Owner == after.Owner && LockEndMs == after.LockEndMs));
        if (isAlike) Last = after.Last;
        return isAlike;
    }

    /// <summary>Sets the state and releases the acquisition lock.</summary>
    public void Free(DeliveryState state)
    {
        State = state;
        Next = null;
        Owner = null;
        LockEndMs = 0;
    }

    public ShareStateBatch As(DeliveryState state) => new(First, Last, (sbyte)state, DeliveryCount);
}
