using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>
/// Finds the segments of a partition that a rebuild must not list, because brokers would take them for records of the log. That takes an
/// epoch that was used again after a restore of disks. Each use wrote records of its own, so one batch shows whether two overlapping parts
/// of an epoch are the same. If it cannot be read, only <see cref="ClockEpochs"/> get the benefit of the doubt. They are compared too,
/// because a restore within seconds repeats them.
/// </summary>
public sealed class RebuildCheck(
    IRemoteSegmentStore store, IRebuiltPartition cluster, string topic, TopicIdPartition id, long wallClockMs,
    CancellationToken cancellation)
{
    /// <summary>The reasons for which segments are refused, by their ids.</summary>
    public async Task<Dictionary<Uuid, string>> FindRefusalsAsync(IReadOnlyList<RemoteSegment> unlisted)
    {
        Dictionary<Uuid, string> refusals = [];
        if (unlisted.Count == 0) return refusals;

        // In this order, because a broker lists a segment before it deletes the local one.
        long localStart = await ListOffsetAsync(OffsetListing.EarliestLocal).WithoutHostPool();
        long end = await ListOffsetAsync(OffsetListing.Latest).WithoutHostPool();
        RemoteSegments listed = await cluster.ReadListedAsync().WithoutHostPool();
        RemoteSegments left = new(topic);
        foreach (RemoteSegment segment in unlisted)
        {
            var copies = listed.Overlapping(segment.StartOffset, segment.NextOffset).Where(static each => each.IsCopied);
            string? reason = await CompareWithLogAsync(segment, localStart, end).WithoutHostPool()
                ?? await CompareAsync(segment, copies).WithoutHostPool();
            if (reason is null) left.Add(segment);
            else refusals[segment.Id] = reason;
        }

        // Of two segments between which the log does not decide, neither is listed.
        foreach (RemoteSegment segment in left.All)
        {
            IEnumerable<RemoteSegment> others = left.Overlapping(segment.StartOffset, segment.NextOffset);
            string? reason = await CompareAsync(segment, others).WithoutHostPool();
            if (reason is not null) refusals[segment.Id] = reason;
        }

        return refusals;
    }

    private static Part[] PartsOf(RemoteSegment segment)
    {
        EpochStart[] epochs = segment.Epochs.ToArray();
        return [.. epochs.Select((entry, at) =>
            new Part(entry.Epoch, entry.StartOffset, at + 1 < epochs.Length ? epochs[at + 1].StartOffset : segment.NextOffset))];
    }

    private bool IsCounted(Part part) => !ClockEpochs.IsUnique(part.Epoch, wallClockMs);

    private async Task<string?> CompareAsync(RemoteSegment segment, IEnumerable<RemoteSegment> others)
    {
        foreach (RemoteSegment other in others.Where(other => other.Id != segment.Id))
        {
            foreach (Part part in PartsOf(segment))
            {
                if (PartsOf(other).Max(part.LastSharedOffset) is not { } offset) continue;
                Batch? own = await ReadBatchAsync(segment, offset).WithoutHostPool();
                Batch? theirs = own is null ? null : await ReadBatchAsync(other, own.Offset).WithoutHostPool();
                if (theirs is null ? !IsCounted(part) : own == theirs) continue;
                return $"its record at offset {offset} is not that of the {KeyOf(other)}, although their leader epochs are equal";
            }
        }

        return null;
    }

    private async Task<string?> CompareWithLogAsync(RemoteSegment segment, long localStart, long end)
    {
        foreach (Part part in PartsOf(segment).Where(part => part.NextOffset > localStart))
        {
            try
            {
                // The log may yet write these offsets in this epoch.
                long epochEnd = await FindEndAsync(part.Epoch).WithoutHostPool();
                if (part.NextOffset > end && (IsCounted(part) || epochEnd >= end)) return "it reaches beyond the end of the log";

                if (part.LastSharedOffset(new(part.Epoch, localStart, epochEnd)) is not { } offset) continue;
                Batch? stored = await ReadBatchAsync(segment, offset).WithoutHostPool();
                LedPartition partition = new(topic, id.TopicId, id.Partition, Leader: -1);
                PartitionFetch fetch = new(partition, Math.Max(localStart, stored?.Offset ?? offset), BytesMax: 1);
                FetchResponse response = await cluster
                    .CallLeaderAsync(fetch.CreateRequest(), static each => PartitionFetch.ResultOf(each).ErrorCode).WithoutHostPool();
                if (IsSameOrOfOtherEpoch(PartitionFetch.ResultOf(response).Records ?? default, part.Epoch, stored?.Checksum)) continue;
                return $"its record at offset {offset} is not that of the log, although their leader epochs are equal";
            }
            catch (ServerErrorException failure)
            {
                if (IsCounted(part)) return $"it could not be compared with the log, which must be readable ({failure.Message})";
            }
        }

        return null;
    }

    private static bool IsSameOrOfOtherEpoch(ReadOnlyMemory<byte> fetched, int epoch, uint? checksum) =>
        RecordBatchView.TryRead(fetched.Span, out RecordBatchView batch) == RecordBatchStatus.Ok
        && (batch.PartitionLeaderEpoch != epoch || batch.Crc == checksum);

    private async Task<long> ListOffsetAsync(long timestamp)
    {
        ListOffsetsRequest request = new OffsetListing().Request([new(topic, id.Partition)], timestamp);
        ListOffsetsResponse response =
            await cluster.CallLeaderAsync(request, static each => each.Topics[0].Partitions[0].ErrorCode).WithoutHostPool();
        return response.Topics[0].Partitions[0].Offset;
    }

    // Where an epoch ends in the log; -1 if the log does not have it.
    private async Task<long> FindEndAsync(int epoch)
    {
        OffsetForLeaderEpochRequest.OffsetForLeaderPartition wanted = new() { Partition = id.Partition, LeaderEpoch = epoch };
        OffsetForLeaderEpochRequest request = new() { ReplicaId = -1, Topics = [new() { Topic = topic, Partitions = [wanted] }] };
        OffsetForLeaderEpochResponse response =
            await cluster.CallLeaderAsync(request, static each => each.Topics[0].Partitions[0].ErrorCode).WithoutHostPool();
        return response.Topics[0].Partitions[0] is var end && end.LeaderEpoch == epoch ? end.EndOffset : -1;
    }

    // The last batch that begins at or before an offset, which compaction may have removed. Null if the segment is damaged or gone.
    private async Task<Batch?> ReadBatchAsync(RemoteSegment segment, long offset)
    {
        const int BlockBytes = 256 * 1024;
        Batch? found = null;
        try
        {
            byte[] index = await store.ReadIndexOrNoneAsync(KeyOf(segment), SegmentIndexKind.Offset, cancellation).WithoutHostPool();
            int position = Math.Clamp(RemoteIndexes.FindPosition(index, segment.StartOffset, offset).Position, 0, segment.SizeBytes);
            await store.ScanAsync(KeyOf(segment), (position, segment.SizeBytes), BlockBytes, Visit, cancellation).WithoutHostPool();
            return found;
        }
        catch (ObjectStoreException failure) when (failure.Error is ObjectStoreError.NotFound or ObjectStoreError.Corrupt)
        {
            return null;
        }

        bool Visit(in RecordBatchView batch, ReadOnlySpan<byte> following)
        {
            if (batch.BaseOffset <= offset) found = new(batch.BaseOffset, batch.Crc);
            return batch.LastOffset < offset;
        }
    }

    private RemoteSegmentKey KeyOf(RemoteSegment segment) => new(topic, id.TopicId, id.Partition, segment.StartOffset, segment.Id);

    private sealed record Batch(long Offset, uint Checksum);

    /// <summary>The offsets of one epoch in a segment or a log.</summary>
    private sealed record Part(int Epoch, long StartOffset, long NextOffset)
    {
        public long? LastSharedOffset(Part other)
        {
            long last = Math.Min(NextOffset, other.NextOffset) - 1;
            return other.Epoch == Epoch && last >= Math.Max(StartOffset, other.StartOffset) ? last : null;
        }
    }
}
