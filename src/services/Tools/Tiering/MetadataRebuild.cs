using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tools.Tiering;

/// <summary>
/// Writes the records of the complete segments in the store that __remote_log_metadata does not list as copied. It changes no object,
/// and it can be repeated and run while brokers copy and delete.
/// </summary>
internal sealed class MetadataRebuild(ToolContext context, ClusterClient client, IRemoteSegmentStore store, bool isDryRun)
{
    private const string Topic = RemoteLogRecords.Topic;
    private const int SegmentsPerBatch = 64;
    private const int TimeoutMs = 30_000;
    private const short LastProduceVersionWithNames = 12;

    private readonly RecordFetcher _fetcher = new(client, new() { MayCreateTopic = false, ResetTo = PartitionOffsets.Earliest });
    private readonly HashSet<Uuid> _mentioned = [];
    private readonly RemoteCatalog _catalog = new();
    private int _unusable;

    /// <returns>False if a segment is damaged, in an unsupported format, or refused by <see cref="RebuildCheck"/>.</returns>
    public bool Run()
    {
        // The store comes first: a broker writes a record before it copies, so the topic then has every segment that brokers know.
        List<StoredSegment> stored = [.. store.ListAsync(context.Stop).ToBlockingEnumerable()];
        List<TopicPartition> metadata = client.Partitions([Topic]);
        if (metadata.Count == 0)
        {
            throw new ToolFailure($"{Topic} does not exist. A broker creates it when it leads a tiered partition; start one first.");
        }

        _fetcher.Seek(metadata, PartitionOffsets.Earliest);
        ReadMetadata(metadata);
        HashSet<Uuid> topics = [.. client.Metadata("listTopics").Topics.Select(static topic => topic.TopicId)];
        List<StoredSegment> unlisted = stored.FindAll(segment => !_mentioned.Contains(segment.Key.SegmentId)
            || (segment.IsComplete && topics.Contains(segment.Key.TopicId) && HasLostItsFinish(segment.Key)));
        List<StoredSegment> ours = unlisted.FindAll(segment => topics.Contains(segment.Key.TopicId));
        int added = ours.Where(static segment => segment.IsComplete)
            .GroupBy(static segment => new TopicIdPartition(segment.Key.TopicId, segment.Key.Partition))
            .Sum(partition => Restore([.. partition], metadata[RemoteLogRecords.PartitionOf(partition.Key, metadata.Count)]));
        context.Out.WriteLine(
            $"{store.Location} has {stored.Count} segments: {added} {(isDryRun ? "to add" : "added")}, {stored.Count - unlisted.Count} "
            + $"already listed, {unlisted.Count - ours.Count} of unknown topics, {ours.Count(static segment => !segment.IsComplete)} "
            + $"incomplete, {_unusable} unusable.");
        return _unusable == 0;
    }

    // A broker that is still copying has the records locally, and only it can tell whether its copy is good.
    private bool HasLostItsFinish(RemoteSegmentKey key) =>
        ListedWith(key).LacksFinishOf(key.SegmentId) && key.StartOffset < CallLeader(
            key, new OffsetListing().Request([new(key.Topic, key.Partition)], OffsetListing.EarliestLocal),
            static response => response.Topics[0].Partitions[0].ErrorCode).Topics[0].Partitions[0].Offset;

    private RemoteSegments ListedWith(RemoteSegmentKey key) => _catalog.GetOrAdd(new(key.TopicId, key.Partition), key.Topic);

    private void ReadMetadata(List<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, long> ends = PartitionOffsets.Find(client, partitions, PartitionOffsets.Latest);
        while (partitions.FindAll(partition => _fetcher.Positions[partition].Offset < ends[partition]) is { Count: > 0 } unread)
        {
            _fetcher.Poll(waitMs: 500, Visit, unread);
        }

        bool Visit(TopicPartition partition, RecordBatchView batch, RecordView record)
        {
            if (TryRead(record) is not { } message) return true;
            if (message is RemoteLogSegmentMetadataRecord segment) _mentioned.Add(segment.RemoteLogSegmentId.Id);
            _catalog.Apply(message);
            return true;
        }
    }

    private static IMessage? TryRead(RecordView record)
    {
        try
        {
            return RemoteLogRecords.Read(record.Value.ToArray());
        }
        catch (WireFormatException)
        {
            // Brokers skip such a record too.
            return null;
        }
    }

    private int Restore(StoredSegment[] segments, TopicPartition target)
    {
        RemoteSegmentKey first = segments[0].Key;
        RemoteLogSegmentMetadataRecord[] described =
        [
            .. segments.Chunk(SegmentsPerBatch).SelectMany(chunk => chunk.ToArray(segment => store.DescribeAsync(segment, context.Stop)))
                .Select(Wait).OfType<RemoteLogSegmentMetadataRecord>(),
        ];
        RebuildCheck check =
            new(store, new Partition(this, first, target), first.Topic, new(first.TopicId, first.Partition), context.WallClockMs,
                context.Stop);
        Dictionary<Uuid, string> refusals = check.FindRefusalsAsync(described.ToArray(RemoteSegment.Of)).GetAwaiter().GetResult();
        foreach (RemoteLogSegmentMetadataRecord segment in described)
        {
            if (!refusals.TryGetValue(segment.RemoteLogSegmentId.Id, out string? reason)) continue;
            context.Error.WriteLine(
                $"The {RemoteSegmentKey.Of(segment)}, uploaded at {DateTimeOffset.FromUnixTimeMilliseconds(segment.EventTimestampMs):u}, "
                + $"is not listed: {reason}.");
        }

        if (refusals.Count > 0)
        {
            context.Error.WriteLine(
                "If disks were restored, move the segments that were uploaded between their copy and the restore out of the store, and "
                + "repeat the command.");
        }

        RemoteLogSegmentMetadataRecord[] records = Array.FindAll(described, each => !refusals.ContainsKey(each.RemoteLogSegmentId.Id));
        foreach (RemoteLogSegmentMetadataRecord[] chunk in isDryRun ? [] : records.Chunk(SegmentsPerBatch)) Produce(target, Batch(chunk));
        context.Out.WriteLine($"{first.Topic}-{first.Partition}: {records.Length} segments from offset {first.StartOffset}");
        _unusable += refusals.Count;
        return records.Length;
    }

    private TResponse CallLeader<TResponse>(RemoteSegmentKey key, IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : IMessage<TResponse> => client.Retry("rebuild", () => client.CallBroker(
            "rebuild", client.Leaders("metadata", [key.Topic]).GetValueOrDefault(new(key.Topic, key.Partition), -1), request,
            response => (errorOf(response), null)));

    private RemoteLogSegmentMetadataRecord? Wait(Task<RemoteLogSegmentMetadataRecord> read)
    {
        try
        {
            return read.GetAwaiter().GetResult();
        }
        catch (ObjectStoreException failure) when (failure.Error != ObjectStoreError.Retriable)
        {
            context.Error.WriteLine(failure.Message);
            _unusable++;
            return null;
        }
    }

    // Both records of a segment are in one batch: alone, the first would mark an abandoned copy.
    private byte[] Batch(RemoteLogSegmentMetadataRecord[] segments)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach (RemoteLogSegmentMetadataRecord segment in segments)
        {
            var key = RemoteSegmentKey.Of(segment);
            RemoteLogSegmentMetadataUpdateRecord finished = new()
            {
                RemoteLogSegmentId = new()
                {
                    Id = key.SegmentId,
                    TopicIdPartition = new() { Name = key.Topic, Id = key.TopicId, Partition = key.Partition },
                },
                BrokerId = segment.BrokerId,
                EventTimestampMs = context.WallClockMs,
                RemoteLogSegmentState = (sbyte)RemoteSegmentState.CopyFinished,
            };
            batch.Append(context.WallClockMs, null, RemoteLogRecords.Write(segment));
            batch.Append(context.WallClockMs, null, RemoteLogRecords.Write(finished));
        }

        return batch.Build();
    }

    private void Produce(TopicPartition target, byte[] batch) => client.Retry("produce", () =>
    {
        ProduceRequest request = new()
        {
            Acks = SenderSettings.AllReplicas,
            TimeoutMs = TimeoutMs,
            TopicData = [new() { Name = Topic, PartitionData = [new() { Index = target.Partition, Records = batch }] }],
        };
        ServerConnection leader = client.Broker(client.Leaders("metadata", [Topic]).GetValueOrDefault(target, -1));
        short version = leader.VersionOf(ApiKey.Produce, LastProduceVersionWithNames);
        leader.Send(request, version);
        var result = leader.Receive(request, version).Responses[0].PartitionResponses[0];
        return result.ErrorCode == ErrorCode.None ? result : throw new ServerErrorException(result.ErrorCode, result.ErrorMessage);
    });

    private sealed class Partition(MetadataRebuild rebuild, RemoteSegmentKey key, TopicPartition metadata) : IRebuiltPartition
    {
        public Task<TResponse> CallLeaderAsync<TResponse>(IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
            where TResponse : IMessage<TResponse> => Task.FromResult(rebuild.CallLeader(key, request, errorOf));

        public Task<RemoteSegments> ReadListedAsync()
        {
            rebuild.ReadMetadata([metadata]);
            return Task.FromResult(rebuild.ListedWith(key));
        }
    }
}
