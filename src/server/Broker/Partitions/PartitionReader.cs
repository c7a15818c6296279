using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Reads one partition for a fetch: checks, offsets, the slice of the log, aborted transactions. Stateless.</summary>
internal static class PartitionReader
{
    /// <summary>Fills a <paramref name="read"/> that was cleared. Blocks only if the parameters allow it.</summary>
    public static void Read(ref FetchRead read, in FetchParameters parameters, ReadBudget budget, bool notesProgress)
    {
        if (!Check(ref read, parameters, notesProgress, out PartitionView view)) return;

        if (parameters.Limit == ReadLimit.LastStableOffset
            && read.Partition!.Log.Damage.AreTransactionsInDoubtAt(read.Requested.FetchOffset))
        {
            SetError(ref read, view, ErrorCode.KafkaStorageError);
            return;
        }

        if (parameters.Limit == ReadLimit.LastStableOffset) read.AbortedTransactions = [];
        if (IsThrottled(read.Partition!, view, parameters)) return;

        PartitionLog log = read.Partition!.Log;
        bool hasRoom = budget is not { BytesMax: 0, NeedsBatch: false };
        bool isHistory = parameters.IsFollower && read.Requested.FetchOffset < Math.Max(read.HighWatermark, log.DatedEndOffset)
            && read.Requested.FetchOffset < view.EndOffset;
        if (isHistory && hasRoom && !parameters.MayBlock)
        {
            // History goes with the time of its file, and asking for that may wait for the disk.
            read.IsCold = true;
            return;
        }

        LogSlice slice = hasRoom ? Slice(ref read, view, budget, parameters) : default;
        if (parameters.BytesMin > 1) CheckSegment(ref read, view, slice);
        if (slice.Length == 0) return;
        if (parameters.Limit == ReadLimit.LastStableOffset && !TryAddAborted(ref read, view, slice, parameters))
        {
            slice.Lease.Dispose();
            return;
        }

        if (isHistory)
        {
            read.AcceptedMs = slice.ReadAcceptedMs();
            read.IsIntact = log is { Config.IsCompacted: true, MayHaveErasedKeys: false, Damage: { IsKnown: false, Lost: [] } };
        }

        log.Damage.NoteServed(parameters.ReplicaId, read.Requested.FetchOffset, parameters.NowMs);
        read.Records = slice.File is { } file ? new FileBytes(file, slice.Position, slice.Length, slice.Mapper).Bytes : slice.Memory;
        read.Lease = slice.Lease;
    }

    /// <summary>Updates a <paramref name="read"/> that holds no records after its partition has changed, and reads no records.</summary>
    public static void Recount(ref FetchRead read, in FetchParameters parameters)
    {
        int available = read.AvailableBytes;
        long readable = read.ReadableBytes;
        bool wasStable = read.LastStableOffset == read.HighWatermark;
        read.Clear();
        if (!Check(ref read, parameters, notesProgress: false, out PartitionView view) || IsThrottled(read.Partition!, view, parameters))
        {
            return;
        }

        CheckSegment(ref read, view, slice: default);
        if (parameters.Limit != ReadLimit.LastStableOffset || (wasStable && view.LastStableOffset == view.HighWatermark))
        {
            read.AvailableBytes = (int)Math.Max(available, Math.Min(available + view.ReadableBytes - readable, read.Requested.BytesMax));
        }
        else
        {
            // The running totals do not know where an open transaction begins; the batch headers do.
            Slice(ref read, view, new ReadBudget(0, NeedsBatch: false), parameters);
        }
    }

    /// <summary>Validates the fetch and records the offsets; false if the response is an error or a hint instead of records.</summary>
    private static bool Check(ref FetchRead read, in FetchParameters parameters, bool notesProgress, out PartitionView view)
    {
        view = default;
        if (read.Partition is not { } partition)
        {
            // As for a follower that is out of sync, a consumer may stay with its preferred replica after an error.
            if (read is { KnowsNewLeader: true, RemotePlacement: { } placement } && parameters.Nearby?.RackOf(placement.Leader) is not null
                && (read.Requested.CurrentLeaderEpoch < 0 || read.Requested.CurrentLeaderEpoch == placement.LeaderEpoch))
            {
                read.PreferredReplica = placement.Leader;
                return false;
            }

            read.Error = read.LookupError;
            read.Leader = read.RemotePlacement?.Leader ?? -1;
            read.LeaderEpoch = read.RemotePlacement?.LeaderEpoch ?? -1;
            return false;
        }

        FetchedPartition requested = read.Requested;
        view = partition.View(
            requested.CurrentLeaderEpoch, parameters.MustLead, parameters.Limit, parameters.ReplicaId,
            (parameters.Nearby, requested.FetchOffset), isConsumer: parameters.ReplicaId == FetchParameters.ConsumerId);
        read.ReadableBytes = view.ReadableBytes;
        if (view.Error != ErrorCode.None)
        {
            read.IsSentBack = view.PreferredReadReplica >= 0;
            if (read.IsSentBack) read.PreferredReplica = view.PreferredReadReplica;
            else SetError(ref read, view, view.Error);
            return false;
        }

        read.HighWatermark = view.HighWatermark;
        read.LastStableOffset = view.LastStableOffset;
        read.LogStartOffset = view.LogStartOffset;
        if (parameters.IsFollower && partition.Log.Tier.LacksEndOf(requested.LastFetchedEpoch))
        {
            // The follower retries. Given an upper bound, it would keep records that differ from this log's, and join the ISR with them.
            SetError(ref read, view, ErrorCode.UnknownLeaderEpoch);
            return false;
        }

        if (requested.LastFetchedEpoch >= 0 && !Agrees(ref read, partition, view)) return false;
        if (requested.FetchOffset < view.LogStartOffset || requested.FetchOffset > view.LogEndOffset)
        {
            SetError(ref read, view, ErrorCode.OffsetOutOfRange);
            long nextOffset = requested.FetchOffset < view.LogStartOffset ? view.LogStartOffset : long.MaxValue;
            if (RepairFetch.IsRepair(parameters, requested)) read.LogStartOffset = nextOffset;
            return false;
        }

        if (parameters.IsFollower && partition.Tier is not null && requested.FetchOffset < partition.Log.Tier.LocalStartOffset)
        {
            read.Error = ErrorCode.OffsetMovedToTieredStorage;
            return false;
        }

        if (parameters.IsFollower && notesProgress && NoteProgress(ref read, partition, parameters) is not ErrorCode.None and var refusal)
        {
            SetError(ref read, view, refusal);
            return false;
        }

        read.PreferredReplica = view.PreferredReadReplica;
        read.CannotGrow = requested.FetchOffset > view.EndOffset;
        return read.PreferredReplica < 0;
    }

    /// <summary>A read stays within one segment, so it cannot reach the minimum size once a later segment has records.</summary>
    private static void CheckSegment(ref FetchRead read, in PartitionView view, in LogSlice slice)
    {
        if (read.IsCold) return;

        PartitionLog log = read.Partition!.Log;
        long offset = read.Requested.FetchOffset;
        read.SegmentOffset ??= slice.Length > 0 ? slice.SegmentBaseOffset : Math.Min(offset, log.ActiveSegmentBaseOffset);
        read.CannotGrow |= offset < view.EndOffset && log.UpperBoundAt(read.SegmentOffset.Value) < view.EndOffset;
    }

    /// <summary>
    /// Replicas in the ISR are never throttled, so that they stay in it (KIP-73). Nor is one that is about to join, because the high
    /// watermark, and so every produce with acks=all, already waits for it.
    /// </summary>
    private static bool IsThrottled(Partition partition, in PartitionView view, in FetchParameters parameters) =>
        parameters.Throttle is { } throttle && partition.Throttled.HasFlag(ThrottledRoles.Leader)
            && !view.InSync.Contains(parameters.ReplicaId) && throttle.IsExceeded && !partition.IsJoining(parameters.ReplicaId);

    /// <summary>Only a follower whose log has not diverged counts as making progress.</summary>
    private static ErrorCode NoteProgress(ref FetchRead read, Partition partition, in FetchParameters parameters)
    {
        // KIP-903: a fetch with a stale broker epoch says nothing about what the broker has now.
        if (parameters.Follower == FollowerEligibility.Outdated) return ErrorCode.NotLeaderOrFollower;

        return partition.FollowerFetched(
            new IncomingFetch(
                parameters.ReplicaId,
                read.Requested.FetchOffset,
                read.Requested.FollowerLogStartOffset,
                parameters.NowMs,
                parameters.ReplicaEpoch,
                parameters.Follower == FollowerEligibility.Eligible),
            out read.HighWatermark);
    }

    /// <summary>Compares the fetcher's last epoch with this log's history (KIP-595).</summary>
    private static bool Agrees(ref FetchRead read, Partition partition, in PartitionView view)
    {
        EpochStart end = partition.Log.OffsetForEpoch(read.Requested.LastFetchedEpoch);
        if (end.Epoch < 0 || read.Requested.FetchOffset < view.LogStartOffset)
        {
            SetError(ref read, view, ErrorCode.OffsetOutOfRange);
            return false;
        }

        if (end.Epoch >= read.Requested.LastFetchedEpoch && end.StartOffset >= read.Requested.FetchOffset) return true;

        read.DivergingEpoch = end.Epoch;
        read.DivergingEndOffset = end.StartOffset;
        return false;
    }

    private static LogSlice Slice(ref FetchRead read, in PartitionView view, ReadBudget budget, in FetchParameters parameters)
    {
        if (read.Requested.FetchOffset >= view.EndOffset) return default;

        LogSlice slice = read.Partition!.Log.Read(
            read.Requested.FetchOffset, budget.BytesMax, view.EndOffset, budget.NeedsBatch, isToSend: !parameters.LooksInside,
            onlyCached: !parameters.MayBlock);
        if (slice.Status == ReadStatus.Remote && !parameters.IsFollower)
        {
            read.IsRemote = read.IsCold = read.CannotGrow = true;
            return slice;
        }

        read.IsCold = slice.Status == ReadStatus.Cold;
        read.AvailableBytes = Math.Max(slice.Length, Math.Min(slice.AvailableBytes, read.Requested.BytesMax));
        if (slice.Status is not (ReadStatus.Ok or ReadStatus.Cold)) SetError(ref read, view, ErrorOf(slice.Status, parameters.ReplicaId));
        if (slice.Status == ReadStatus.Corrupt && RepairFetch.IsRepair(parameters, read.Requested))
        {
            read.LogStartOffset = read.Partition!.Log.Damage.Skip(read.Requested.FetchOffset);
        }

        return slice;
    }

    private static ErrorCode ErrorOf(ReadStatus status, int replicaId) => status switch
    {
        // A repair is under way. A consumer retries this error by itself, while it would pass CORRUPT_MESSAGE on to its application.
        ReadStatus.Corrupt when replicaId == FetchParameters.ConsumerId => ErrorCode.KafkaStorageError,
        ReadStatus.Corrupt => ErrorCode.CorruptMessage,
        ReadStatus.Remote => ErrorCode.OffsetMovedToTieredStorage,
        ReadStatus.Failed => ErrorCode.KafkaStorageError,
        // Retention or DeleteRecords removed the offset during this read.
        _ => ErrorCode.OffsetOutOfRange,
    };

    private static void SetError(ref FetchRead read, in PartitionView view, ErrorCode error)
    {
        read.Error = error;
        read.AbortedTransactions = null;
        read.Leader = view.Leader;
        read.LeaderEpoch = view.LeaderEpoch;
        read.HighWatermark = -1;
        read.LastStableOffset = -1;
        read.LogStartOffset = -1;
    }

    /// <summary>Ordered by their markers. As in Kafka, a few may begin after the slice; clients pick those they need.</summary>
    private static bool TryAddAborted(ref FetchRead read, in PartitionView view, in LogSlice slice, in FetchParameters parameters)
    {
        (PartitionLog log, long offset, bool onlyCached) = (read.Partition!.Log, read.Requested.FetchOffset, !parameters.MayBlock);
        if (!log.HasAbortedTransactionsFrom(offset)) return true;

        ReadStatus status = log.ReadAbortedTransactions(offset, slice.UpperBound(onlyCached), onlyCached, out var found);
        read.AbortedTransactions = found.ToArray(static aborted =>
            new FetchResponse.AbortedTransaction { ProducerId = aborted.ProducerId, FirstOffset = aborted.FirstOffset });
        read.IsCold = status == ReadStatus.Cold;
        if (status == ReadStatus.Failed) SetError(ref read, view, ErrorCode.KafkaStorageError);
        if (status != ReadStatus.Ok) read.AvailableBytes = 0;
        return status == ReadStatus.Ok;
    }
}
