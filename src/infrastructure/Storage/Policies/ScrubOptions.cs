namespace KafkaCompatBroker.Storage.Policies;

/// <summary>The log.scrub.* properties of a broker.</summary>
/// <param name="PeriodMs">The time from the start of one pass over a log directory to the start of the next.</param>
/// <param name="BytesPerSecondMax">The limit for each log directory; a pass takes longer than the period if it must.</param>
public sealed record ScrubOptions(long PeriodMs, long BytesPerSecondMax);
