using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Tiering.Catalog;

/// <summary>
/// Decides which remote segments a leader deletes: those below the log start offset, those outside the log that are older than the
/// retention, and unfinished copies of records that other segments have.
/// </summary>
/// <param name="BrokerId">The leader.</param>
/// <param name="LeaderEpoch">Its epoch. Segments of later epochs are left alone, because it has been replaced if there are any.</param>
/// <param name="Age">What retention.ms deletes now.</param>
public readonly record struct RemoteGarbage(int BrokerId, int LeaderEpoch, AgeLimit Age)
{
    /// <summary>How long the unfinished copy of another broker is kept; that broker may still be uploading.</summary>
    public const long ForeignCopyMs = 3_600_000;

    /// <summary>The offsets that the log has given up, both ends inclusive. Its later copies have no records there.</summary>
    public IReadOnlyList<(long First, long Last)> Lost { get; init; } = [];

    public RemoteSegment[] In(RemoteSegments segments, ReplicaExtent replica)
    {
        RemoteGarbage rules = this;
        return [.. segments.All.Where(segment => rules.IsGarbage(segment, segments, replica))];
    }

    private bool IsGarbage(RemoteSegment segment, RemoteSegments segments, ReplicaExtent replica)
    {
        if (segment.State == RemoteSegmentState.DeleteStarted) return true;
        if (segment.LastEpoch > LeaderEpoch) return false;
        if (!segment.IsCopied && segment.BrokerId != BrokerId && Age.Now.EarliestMs - segment.StartedMs < ForeignCopyMs) return false;
        if (segment.NextOffset <= replica.LogStartOffset) return true;
        if (segment.IsCopied)
        {
            return Age.HasExpired(segment.MaxTimestampMs, segment.StartedMs, segment.FutureDate) && replica.DivergesFrom(segment);
        }

        if (Lost.Any(lost => lost.First < segment.NextOffset && lost.Last >= segment.StartOffset)) return false;

        // The record that finishes a copy may still arrive or may have been lost, and replicas may have deleted their local segments.
        return replica.HasWholeCopies(segments, Math.Max(segment.StartOffset, replica.LogStartOffset), segment.NextOffset);
    }
}
