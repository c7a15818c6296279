namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>The clocks of one machine: the wall clock may jump, the monotonic clock does not.</summary>
internal sealed class NodeClock(Timeline timeline) : TimeProvider
{
    public const long StartMs = 1_700_000_000_000;

    public long AheadMs { get; set; }

    public long WallMs => StartMs + timeline.NowMs + AheadMs;

    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => timeline.NowMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(WallMs);
}
