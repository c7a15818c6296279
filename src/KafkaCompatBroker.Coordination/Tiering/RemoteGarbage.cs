using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Tiering;

/// <summary>Decides which remote segments a leader deletes.</summary>
/// <param name="BrokerId">The leader.</param>
/// <param name="LeaderEpoch">Its epoch. Segments of later epochs are left alone, because it has been replaced if there are any.</param>
/// <param name="NowMs">The time as Unix milliseconds.</param>
public readonly record struct RemoteGarbage(int BrokerId, int LeaderEpoch, long NowMs)
{
    /// <summary>How long the unfinished copy of another broker is kept; that broker may still be uploading.</summary>
    public const long ForeignCopyMs = 3_600_000;

    public RemoteSegment[] In(RemoteSegments segments, ReplicaExtent replica)
    {
        RemoteGarbage rules = this;
        long copiedEnd = replica.CopiedEndOffset(segments);
        return [.. segments.All.Where(segment => rules.IsGarbage(segment, replica, copiedEnd))];
    }

    private bool IsGarbage(RemoteSegment segment, ReplicaExtent replica, long copiedEnd)
    {
        if (segment.State == RemoteSegmentState.DeleteStarted) return true;
        if (segment.LastEpoch > LeaderEpoch) return false;
        if (segment.NextOffset <= replica.LogStartOffset) return true;
        if (replica.Lineage.Reaches(replica.LogStartOffset) && segment.LastEpoch < replica.Lineage.Epochs[0].Epoch) return true;

        // The record that finishes a copy may still arrive, and followers then delete their local segments. So an unfinished copy is
        // deleted only when other segments have its records.
        return segment.State == RemoteSegmentState.CopyStarted && segment.NextOffset <= copiedEnd
            && (segment.BrokerId == BrokerId || NowMs - segment.StartedMs >= ForeignCopyMs);
    }
}
