namespace KafkaCompatBroker.Threading;

/// <summary>How a failure differs from a plain one, which is logged at once, is a finding after a minute, and ends by a success.</summary>
[Flags]
public enum FailureTraits
{
    None = 0,

    /// <summary>No wait is likely to fix it, so it is a finding at once.</summary>
    Unexpected = 1,

    /// <summary>A healthy cluster has it for a moment, as when a leader changes, so it is logged only once it is a finding.</summary>
    Routine = 2,

    /// <summary>The attempts may end without a success, as when a client gives up, so it counts only while it keeps coming.</summary>
    Lapsing = 4,
}
