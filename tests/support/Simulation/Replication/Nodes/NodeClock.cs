namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The clocks of one machine: the wall clock may jump, the monotonic clock does not.</summary>
internal sealed class NodeClock(Timeline timeline) : TimeProvider
{
    /// <summary>In January 2027, because some leader epochs count the seconds since 2026.</summary>
    public const long StartMs = 1_800_000_000_000;

    public long AheadMs { get; set; }

    public long WallMs => StartMs + timeline.NowMs + AheadMs;

    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => timeline.NowMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(WallMs);
}
