using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Reading;
using static KafkaCompatBroker.Client.OffsetListing;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>The result of an offset lookup; all fields are -1 if nothing was found.</summary>
internal readonly record struct FoundOffset(long TimestampMs, long Offset, int LeaderEpoch)
{
    public static FoundOffset None => new(-1, -1, -1);
}

/// <summary>Finds the offset for a ListOffsets timestamp; negative timestamps have special meanings.</summary>
internal static class OffsetSearch
{
    /// <summary>Whether the request version supports the timestamp.</summary>
    public static bool IsKnown(long timestamp, short version) => timestamp switch
    {
        >= 0 or Latest or Earliest => true,
        LargestTimestamp => version >= 7,
        EarliestLocal => version >= 8,
        LatestTiered => version >= 9,
        EarliestPendingUpload => version >= 11,
        _ => false,
    };

    /// <summary>Whether the result depends on the high watermark.</summary>
    public static bool DependsOnEnd(long timestamp) => timestamp >= 0 || timestamp == Latest;

    /// <summary>Whether <see cref="Find"/> reads the log, and so may wait for the disk.</summary>
    public static bool ReadsLog(long timestamp) => timestamp is >= 0 or LargestTimestamp;

    public static FoundOffset Find(PartitionLog log, in PartitionView view, long timestamp)
    {
        switch (timestamp)
        {
            case Latest:
                return new(-1, view.EndOffset, view.LeaderEpoch);
            case Earliest:
                return At(log, view.LogStartOffset);
            case EarliestLocal:
                return At(log, Math.Max(view.LogStartOffset, log.Tier.LocalStartOffset));
            case LatestTiered:
                return At(log, log.Tier.CopiedEndOffset - 1);
            case EarliestPendingUpload:
                long pending = Math.Max(log.Tier.CopiedEndOffset, view.LogStartOffset);
                return log.Config.Tiering is not null && pending >= log.Tier.LocalStartOffset && pending < view.EndOffset
                    ? At(log, pending) : FoundOffset.None;
        }

        return Visible(timestamp == LargestTimestamp ? log.MaxTimestamp() : log.FindByTimestamp(timestamp), view);
    }

    /// <summary>A record that the client may not read yet counts as not found.</summary>
    public static FoundOffset Visible(TimestampedOffset? found, in PartitionView view) =>
        found is { } record && record.Offset < view.EndOffset ? new(record.TimestampMs, record.Offset, record.LeaderEpoch)
            : FoundOffset.None;

    private static FoundOffset At(PartitionLog log, long offset) => new(-1, offset, log.EpochOf(offset));
}
