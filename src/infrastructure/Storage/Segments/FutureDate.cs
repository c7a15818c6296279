namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// A segment's time of acceptance that lies in the future. Either this node's clock is behind, and the records may be new, or the clock
/// that dated them was ahead, and the date would hold back the whole log. Retention cannot tell which, so it counts from when this process
/// noticed the date. This is never stored, and the date stays as it is, because it is right again once the clock has been corrected.
/// </summary>
/// <param name="AcceptedMs">The date, in Unix time.</param>
/// <param name="NoticedMs">When it was first noticed, by the monotonic clock.</param>
public sealed record FutureDate(long AcceptedMs, long NoticedMs);
