namespace KafkaCompatBroker.Storage.Policies;

/// <summary>Batches with tombstones or markers whose delete horizon has passed, and which another replica may lack.</summary>
public sealed record HeldTombstones(int Batches, long NextOffset, long FirstHorizonMs)
{
    /// <summary>Whether every replica has them now, or the first has been held for as long as is allowed.</summary>
    public bool IsReleased(long replicatedEnd, long holdMsMax, long wallClockMs) =>
        NextOffset <= replicatedEnd || wallClockMs - FirstHorizonMs >= holdMsMax;

    public HeldTombstones Add(HeldTombstones later) =>
        new(Batches + later.Batches, later.NextOffset, Math.Min(FirstHorizonMs, later.FirstHorizonMs));
}
