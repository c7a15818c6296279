using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Replication;

/// <summary>Computes where a follower truncates its log, and which of the leader's batches it may keep.</summary>
public static class FollowerTruncation
{
    /// <summary>
    /// The end of the largest epoch that both logs have in common (KIP-279). If the follower does not have the leader's epoch, it truncates
    /// to the end of the largest older one, and the next fetch compares again.
    /// </summary>
    /// <param name="leaderEpoch">The largest epoch of the leader that is not above the follower's last; -1 when it names none.</param>
    /// <param name="leaderEndOffset">Where that epoch ends on the leader.</param>
    /// <param name="ownEpoch">The follower's largest epoch that is not above <paramref name="leaderEpoch"/>; -1 when there is none.</param>
    /// <param name="ownEndOffset">Where that epoch ends on the follower.</param>
    /// <param name="logEndOffset">The follower's log end offset.</param>
    /// <returns>The offset to truncate to.</returns>
    public static long Target(int leaderEpoch, long leaderEndOffset, int ownEpoch, long ownEndOffset, long logEndOffset)
    {
        if (leaderEpoch < 0 || ownEpoch < 0) return Math.Min(leaderEndOffset, logEndOffset);
        return ownEpoch == leaderEpoch
            ? Math.Min(Math.Min(ownEndOffset, leaderEndOffset), logEndOffset)
            : Math.Min(ownEndOffset, logEndOffset);
    }

    /// <summary>Handles a follower whose log end offset is out of the range of the leader's log.</summary>
    /// <param name="position">The follower's position.</param>
    /// <param name="leaderStartOffset">The leader's log start offset.</param>
    /// <param name="leaderEndOffset">The leader's log end offset.</param>
    /// <param name="truncatesFully">True when the follower must truncate fully and start at the returned offset.</param>
    /// <returns>The follower's new log end offset; the current one when there is nothing to do.</returns>
    public static long EndInside(in FollowerPosition position, long leaderStartOffset, long leaderEndOffset, out bool truncatesFully)
    {
        truncatesFully = leaderStartOffset > position.LogEndOffset || leaderEndOffset < position.LogStartOffset;
        return truncatesFully ? leaderStartOffset : Math.Min(position.LogEndOffset, leaderEndOffset);
    }

    /// <summary>The leading batches that were written up to an epoch. Batches of a later epoch do not belong to this fetch.</summary>
    /// <param name="batches">Records as the leader sent them; unreadable bytes are left for the log to reject.</param>
    /// <param name="leaderEpoch">The epoch in which the follower fetched.</param>
    public static ReadOnlyMemory<byte> UpToEpoch(ReadOnlyMemory<byte> batches, int leaderEpoch)
    {
        ReadOnlySpan<byte> rest = batches.Span;
        while (RecordBatchView.TryRead(rest, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            if (batch.PartitionLeaderEpoch > leaderEpoch) return batches[..^rest.Length];
            rest = rest[batch.SizeInBytes..];
        }

        return batches;
    }
}
