using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>Committed batches of the metadata topic.</summary>
/// <param name="Batches">They may end with a part of a batch.</param>
/// <param name="IsOutOfRange">The log does not continue what the reader has seen.</param>
internal readonly record struct MetadataBatches(ReadOnlyMemory<byte> Batches, bool IsOutOfRange = false);

/// <summary>
/// Reads and writes one partition of __remote_log_metadata at its leader. A local leader is called directly, so a single node needs no
/// connection to itself and no ACL. Errors are thrown as <see cref="MetadataUnavailableException"/>.
/// </summary>
internal sealed class MetadataTopicPartition(ITieringHost host, Uuid topicId, int index)
{
    private const int ReadBytes = 1024 * 1024;
    private const int TimeoutMs = 20_000;

    public TopicPartition Name { get; } = new(RemoteLogRecords.Topic, index);

    /// <summary>Finds the log start offset, or an offset above everything that was committed before the call.</summary>
    public async Task<long> ListOffsetAsync(long timestamp)
    {
        PartitionImage placement = Placement();
        if (Local(placement) is { } replica)
        {
            if (!replica.Role.IsHighWatermarkKnown) throw Failure(ErrorCode.OffsetNotAvailable);
            return timestamp == OffsetListing.Latest ? replica.Log.HighWatermark : replica.Log.LogStartOffset;
        }

        ListedOffset listed = await host.Peers.ListOffsetAsync(Led(placement), timestamp).WithoutHostPool();
        return listed.Error == ErrorCode.None ? listed.Offset : throw Failure(listed.Error);
    }

    public async Task<MetadataBatches> ReadAsync(long offset, int lastEpoch, CancellationToken cancellation)
    {
        PartitionImage placement = Placement();

        // A replaced leader would report records of its successor as out of range.
        if (placement.LeaderEpoch < lastEpoch) throw Failure(ErrorCode.FencedLeaderEpoch);
        if (Local(placement)?.Log is { } log)
        {
            return await log.OnDiskAsync(() => Read(log, offset, lastEpoch), cancellation).WithoutHostPool();
        }

        PartitionFetch fetch = new(Led(placement), offset, ReadBytes) { LastFetchedEpoch = lastEpoch };
        FetchResponse.PartitionData data = await host.Peers.FetchAsync(fetch).WithoutHostPool();
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange || data.DivergingEpoch is { EndOffset: >= 0 })
        {
            return new(default, IsOutOfRange: true);
        }

        return data.ErrorCode == ErrorCode.None ? new(data.Records ?? default) : throw Failure(data.ErrorCode);
    }

    public async Task AppendAsync(byte[] batch)
    {
        PartitionImage placement = Placement();
        ErrorCode error = Local(placement) is { } replica
            ? await replica.AppendAsync(batch).WithoutHostPool()
            : (await host.Peers.ProduceAsync(Led(placement), batch, TimeoutMs).WithoutHostPool()).Error;
        if (error != ErrorCode.None) throw Failure(error);
    }

    /// <summary>Flushes this broker's replica, if it has one.</summary>
    public Task FlushAsync(CancellationToken cancellation) =>
        host.Find(Name)?.Log is { IsOffline: false } log && log.RecoveryPoint < log.LogEndOffset
        ? log.OnDiskAsync(log.Flush, cancellation)
        : Task.CompletedTask;

    private MetadataBatches Read(PartitionLog log, long offset, int lastEpoch)
    {
        EpochStart end = log.OffsetForEpoch(lastEpoch);
        if (lastEpoch >= 0 && (end.Epoch != lastEpoch || end.StartOffset < offset)) return new(default, IsOutOfRange: true);
        LogSlice slice = log.Read(offset, ReadBytes, log.HighWatermark, atLeastOneBatch: true);
        using (slice.Lease)
        {
            return slice.Status is ReadStatus.Ok or ReadStatus.OutOfRange
                ? new(slice.Memory.ToArray(), slice.Status == ReadStatus.OutOfRange)
                : throw Failure(ErrorCode.KafkaStorageError);
        }
    }

    private LedPartition Led(PartitionImage placement) => new(Name.Topic, topicId, index, placement.Leader, placement.LeaderEpoch);

    private PartitionImage Placement() =>
        host.Image.Topic(topicId)?.Partition(index) is { Leader: >= 0 } placement ? placement : throw Failure(ErrorCode.LeaderNotAvailable);

    private IHostedReplica? Local(PartitionImage placement) =>
        placement.Leader != host.BrokerId ? null
        : host.Find(Name) is { } replica && replica.Log.TopicId == topicId && replica.Role.LeaderEpoch == placement.LeaderEpoch ? replica
        : throw Failure(ErrorCode.NotLeaderOrFollower);

    private MetadataUnavailableException Failure(ErrorCode error) => new(
        $"{Name}: {error.Message()}",
        isBrief: error is ErrorCode.NotLeaderOrFollower or ErrorCode.OffsetNotAvailable or ErrorCode.FencedLeaderEpoch
            or ErrorCode.UnknownLeaderEpoch or ErrorCode.UnknownTopicId or ErrorCode.UnknownTopicOrPartition);
}
