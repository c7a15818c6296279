namespace KafkaCompatBroker.Protocol.Types;

/// <summary>
/// The present, for deciding that something has expired. Nothing that is stored, shown or sent to another node is taken from it.
/// </summary>
/// <param name="WallClockMs">The wall clock.</param>
/// <param name="EarliestMs">The wall clock without the forward jumps of the last hour. It is never ahead of the wall clock.</param>
/// <param name="LatestMs">The wall clock without the backward jumps of the last hour. It is never behind the wall clock.</param>
/// <param name="NowMs">The monotonic clock.</param>
public readonly record struct ExpiryTime(long WallClockMs, long EarliestMs, long LatestMs, long NowMs)
{
    /// <summary>How long a jump of the clock must last before it is believed.</summary>
    public const long SettlingMs = 3_600_000;

    /// <summary>The time of a clock that has not jumped, so that it can serve as the monotonic one too.</summary>
    public static ExpiryTime At(long wallClockMs) => new(wallClockMs, wallClockMs, wallClockMs, wallClockMs);

    /// <summary>
    /// The Unix time by which something with a lifetime expires. A short lifetime goes by the wall clock, because waiting for a jump to
    /// settle, as after a machine has slept, would multiply it.
    /// </summary>
    public long For(long lifetimeMs) => lifetimeMs < SettlingMs ? WallClockMs : EarliestMs;
}
