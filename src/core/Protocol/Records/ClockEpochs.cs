namespace KafkaCompatBroker.Protocol.Records;

/// <summary>
/// Leader epochs that count the seconds since 2026. A node that starts from an older copy of its disk does not know which epochs were used
/// after the copy, but the clock is past them all.
/// </summary>
public static class ClockEpochs
{
    /// <summary>The clock passed this epoch in April 2026, and elections do not reach it by counting.</summary>
    public const int Lowest = 10_000_000;

    private const long BeginMs = 1_767_225_600_000;

    /// <summary>The epoch of a time in Unix milliseconds. Even a clock that is far ahead leaves room for counting on.</summary>
    public static int At(long wallMs) => (int)Math.Clamp((wallMs - BeginMs) / 1_000, 0, int.MaxValue / 4);

    /// <summary>
    /// Whether no restore can have repeated an epoch. One that is ahead of the clock was counted on from an earlier one, and the same
    /// count can happen again. Even epoch 0 repeats, if a partition is added again after a restore.
    /// </summary>
    public static bool IsUnique(int epoch, long wallMs) => epoch >= Lowest && epoch <= At(wallMs);
}
