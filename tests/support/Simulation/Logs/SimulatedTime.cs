namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>A clock that the history sets.</summary>
internal sealed class SimulatedTime : TimeProvider
{
    public long NowMs { get; set; } = 1_700_000_000_000;

    // No time passes during a step.
    public override long GetTimestamp() => 0;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(NowMs);
}
