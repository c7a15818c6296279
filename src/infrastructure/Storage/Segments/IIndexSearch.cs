namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// Searches the offset and time index of one segment, in memory or in their files. Indexes are sparse, so every caller continues with batch
/// headers, and an entry that is further away than the nearest one only costs time. Any thread.
/// </summary>
internal interface IIndexSearch
{
    int OffsetEntryCount { get; }

    int TimeEntryCount { get; }

    TimeEntry? LastTime { get; }

    /// <summary>An entry at or below the offset. It may wait for the device.</summary>
    IndexEntry AtOrBelowOffset(long offset);

    /// <summary>As <see cref="AtOrBelowOffset"/>; null where that would wait for the device.</summary>
    IndexEntry? CachedAtOrBelowOffset(long offset);

    /// <summary>An entry at or below the position. It never waits for the device.</summary>
    IndexEntry AtOrBelowPosition(int position);

    /// <summary>An entry at or above the position; null when there is none. It never waits for the device.</summary>
    IndexEntry? AtOrAbovePosition(int position);

    /// <summary>An entry at or below the timestamp; null when there is none. It may wait for the device.</summary>
    TimeEntry? AtOrBelowTime(long timestampMs);
}
