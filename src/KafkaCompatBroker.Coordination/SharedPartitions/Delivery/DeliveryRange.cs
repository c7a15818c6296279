namespace KafkaCompatBroker.Coordination.SharedPartitions.Delivery;

/// <summary>Records in a row of which the same is known.</summary>
internal sealed class DeliveryRange(long first, long last)
{
    public long First { get; set; } = first;

    public long Last { get; private set; } = last;

    public DeliveryState State { get; set; }

    public short DeliveryCount { get; set; }

    /// <summary>The records with which these were first delivered, and are delivered again; null while nobody has read them.</summary>
    public (long First, long Last)? Lot { get; set; }

    /// <summary>Whether a member said that nobody can process them.</summary>
    public bool IsRejected { get; set; }

    /// <summary>The member that has them.</summary>
    public string? Owner { get; set; }

    /// <summary>When the owner loses them.</summary>
    public long LockEndMs { get; set; }

    /// <summary>What becomes of them once that is written. Until then the range is neither cut nor changed.</summary>
    public DeliveryState? Next { get; set; }

    public long Length => Last - First + 1;

    public bool IsSettled => IsFinal(State);

    public static bool IsFinal(DeliveryState state) =>
        state is DeliveryState.Acknowledged or DeliveryState.Archived or DeliveryState.Missing;

    /// <summary>Keeps what is before an offset and gives back the rest.</summary>
    public DeliveryRange CutAt(long offset)
    {
        DeliveryRange rest = new(offset, Last)
        {
            State = State,
            DeliveryCount = DeliveryCount,
            Lot = Lot,
            IsRejected = IsRejected,
            Owner = Owner,
            LockEndMs = LockEndMs,
        };
        Last = offset - 1;
        return rest;
    }

    /// <summary>Takes over the range behind this one when nothing tells them apart.</summary>
    public bool TryJoin(DeliveryRange after)
    {
        bool isAlike = Next is null && after.Next is null && State == after.State
            && (IsSettled || (Lot == after.Lot && DeliveryCount == after.DeliveryCount && IsRejected == after.IsRejected
                && Owner == after.Owner && LockEndMs == after.LockEndMs));
        if (isAlike) Last = after.Last;
        return isAlike;
    }

    /// <summary>Nobody has them any more.</summary>
    public void Free(DeliveryState state) => (State, Next, Owner, LockEndMs) = (state, null, null, 0);

    public ShareStateBatch As(DeliveryState state) => new(First, Last, (sbyte)state, DeliveryCount);
}
