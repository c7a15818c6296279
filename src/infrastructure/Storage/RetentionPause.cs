using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage;

/// <summary>A span of Unix time in which the records of a restored topic did not age. The default is an empty one.</summary>
/// <param name="FromMs">The time of the restore point.</param>
/// <param name="UntilMs">When the restore ended; <see cref="long.MaxValue"/> while it has not.</param>
public readonly record struct RetentionPause(long FromMs, long UntilMs)
{
    /// <summary>
    /// How old a timestamp may be. Once the retention has passed since the pause, the restored records are all due, and later ones never
    /// get more than the retention.
    /// </summary>
    /// <param name="retentionMs">retention.ms; negative keeps everything.</param>
    public long Extend(long retentionMs, long wallClockMs) => retentionMs < 0 || wallClockMs - UntilMs > retentionMs
        ? retentionMs : Deadlines.After(retentionMs, Math.Max(0, Math.Min(wallClockMs, UntilMs) - FromMs));
}
