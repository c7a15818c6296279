using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tools.Tiering;

/// <summary>
/// Writes the records of the complete segments in the store that __remote_log_metadata does not list as copied. It changes no object,
/// and it can be repeated and run while brokers copy and delete.
/// </summary>
internal sealed class MetadataRebuild(ToolContext context, ClusterClient client, IRemoteSegmentStore store, bool isDryRun)
{
    private const string Topic = RemoteLogRecords.Topic;
    private const int SegmentsPerBatch = 64;
    private const long EarliestLocal = -4;
    private const int TimeoutMs = 30_000;
    private const short LastProduceVersionWithNames = 12;

    private int _unusable;

    /// <returns>False if a segment is damaged, in an unsupported format, or of a former log.</returns>
    public bool Run()
    {
        // The store comes first: a broker writes a record before it copies, so the topic then has every segment that brokers know.
        List<StoredSegment> stored = [.. store.ListAsync(context.Stop).ToBlockingEnumerable()];
        List<TopicPartition> metadata = client.Partitions([Topic]);
        if (metadata.Count == 0)
        {
            throw new ToolFailure($"{Topic} does not exist. A broker creates it when it leads a tiered partition; start one first.");
        }

        (HashSet<Uuid> mentioned, RemoteCatalog catalog) = ReadMetadata(metadata);
        HashSet<Uuid> topics = [.. client.Metadata("listTopics").Topics.Select(static topic => topic.TopicId)];
        List<StoredSegment> unlisted = stored.FindAll(segment => !mentioned.Contains(segment.Key.SegmentId)
            || (segment.IsComplete && topics.Contains(segment.Key.TopicId) && HasLostItsFinish(segment.Key, catalog)));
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
    private bool HasLostItsFinish(RemoteSegmentKey key, RemoteCatalog catalog) =>
        catalog.Partitions.TryGetValue(new(key.TopicId, key.Partition), out RemoteSegments? segments)
        && segments.Find(key.SegmentId) is { State: RemoteSegmentState.CopyStarted } started
        && started.NextOffset > segments.DeletedEndOffset
        && !(segments.Covering(started.StartOffset).Any() && segments.Covering(started.NextOffset - 1).Any())
        && started.StartOffset < List(new(key.Topic, key.Partition), EarliestLocal).Offset;

    private (HashSet<Uuid> Mentioned, RemoteCatalog Catalog) ReadMetadata(List<TopicPartition> partitions)
    {
        HashSet<Uuid> ids = [];
        RemoteCatalog catalog = new();
        Dictionary<TopicPartition, long> ends = PartitionOffsets.Find(client, partitions, PartitionOffsets.Latest);
        RecordFetcher fetcher = new(client, new FetcherSettings { MayCreateTopic = false, ResetTo = PartitionOffsets.Earliest });
        fetcher.Seek(partitions, PartitionOffsets.Earliest);
        while (partitions.FindAll(partition => fetcher.Positions[partition].Offset < ends[partition]) is { Count: > 0 } unread)
        {
            fetcher.Poll(waitMs: 500, Visit, unread);
        }

        return (ids, catalog);

        bool Visit(TopicPartition partition, RecordBatchView batch, RecordView record)
        {
            if (TryRead(record) is not { } message) return true;
            if (message is RemoteLogSegmentMetadataRecord segment) ids.Add(segment.RemoteLogSegmentId.Id);
            catalog.Apply(message);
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
        TopicPartition partition = new(first.Topic, first.Partition);
        (int firstEpoch, long endOffset) =
            (List(partition, OffsetListing.Earliest).LeaderEpoch, List(partition, OffsetListing.Latest).Offset);
        int count = 0;
        foreach (StoredSegment[] chunk in segments.Chunk(SegmentsPerBatch))
        {
            Task<RemoteLogSegmentMetadataRecord>[] reads = chunk.ToArray(segment => store.DescribeAsync(segment, context.Stop));
            RemoteLogSegmentMetadataRecord[] records = [.. reads.Select(Wait).OfType<RemoteLogSegmentMetadataRecord>().Where(Fits)];
            if (records.Length > 0 && !isDryRun) Produce(target, Batch(records));
            count += records.Length;
        }

        context.Out.WriteLine($"{first.Topic}-{first.Partition}: {count} segments from offset {first.StartOffset}");
        return count;

        // If the log was lost too and began anew, the segments of the former log would be taken for its own.
        bool Fits(RemoteLogSegmentMetadataRecord segment)
        {
            if (segment.EndOffset < endOffset && segment.SegmentLeaderEpochs.Any(epoch => epoch.LeaderEpoch >= firstEpoch)) return true;
            context.Error.WriteLine($"The {RemoteSegmentKey.Of(segment)} is not part of the present log, and is left as it is.");
            _unusable++;
            return false;
        }
    }

    private ListOffsetsResponse.ListOffsetsPartitionResponse List(TopicPartition partition, long timestamp) =>
        client.CallBroker(
            "listOffsets", client.Leaders("metadata", [partition.Topic]).GetValueOrDefault(partition, -1),
            new OffsetListing().Request([partition], timestamp), static response => (response.Topics[0].Partitions[0].ErrorCode, null))
        .Topics[0].Partitions[0];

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
                EventTimestampMs = context.NowMs,
                RemoteLogSegmentState = (sbyte)RemoteSegmentState.CopyFinished,
            };
            batch.Append(context.NowMs, null, RemoteLogRecords.Write(segment));
            batch.Append(context.NowMs, null, RemoteLogRecords.Write(finished));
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
}
