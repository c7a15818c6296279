using KafkaCompatBroker.Client;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Simulation.Replication.Tiered;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Simulation.Replication.Restored;

/// <summary>Takes the steps of kafka-broker tier rebuild with the product's decisions. The command itself needs sockets.</summary>
internal sealed class Rebuilder(ClusterHistory history, RestoredClient client) : Actor(history, Outside), IRebuiltPartition
{
    private const long EarliestLocal = -4;

    private readonly HashSet<Uuid> _mentioned = [];
    private readonly RemoteCatalog _catalog = new();

    private static TopicPartition Name => RestoreHistory.Name;

    private TopicIdPartition PartitionId => new(History.Metadata.Image.Topic(Name.Topic)!.Id, Name.Partition);

    /// <summary>Returns the segments that it has refused.</summary>
    /// <param name="isInterrupted">Whether it lists only some of the others.</param>
    public async Task<HashSet<Uuid>> RunAsync(bool isInterrupted)
    {
        using LocalTieredLayout store = new(new FaultyObjectStore(this, History.Objects));
        List<StoredSegment> stored = await store.ListAsync(default).ToListAsync();
        await ReadListedAsync();
        List<RemoteSegment> unlisted = [];
        foreach (StoredSegment segment in stored.Where(static segment => segment.IsComplete))
        {
            bool hasLostItsFinish = _catalog.GetOrAdd(PartitionId, Name.Topic).LacksFinishOf(segment.Key.SegmentId)
                && segment.Key.StartOffset < await client.ListAsync(EarliestLocal);
            if (_mentioned.Contains(segment.Key.SegmentId) && !hasLostItsFinish) continue;
            try
            {
                unlisted.Add(RemoteSegment.Of(await store.DescribeAsync(segment, default)));
            }
            catch (ObjectStoreException failure) when (failure.Error != ObjectStoreError.Retriable)
            {
                Tell($"{failure.Message}");
            }
        }

        RebuildCheck check = new(store, this, Name.Topic, PartitionId, History.Machines[0].Clock.WallMs, default);
        Dictionary<Uuid, string> refusals = await check.FindRefusalsAsync(unlisted);
        foreach (RemoteSegment segment in unlisted)
        {
            Tell($"{segment.StartOffset} to {segment.NextOffset} in epoch {segment.LastEpoch}: {refusals.GetValueOrDefault(segment.Id)}");
            if (!refusals.ContainsKey(segment.Id) && !(isInterrupted && Random.Chance(500))) await ListAsync(segment);
        }

        return [.. refusals.Keys];
    }

    public Task<TResponse> CallLeaderAsync<TResponse>(IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : IMessage<TResponse> => client.CallLeaderAsync(Name, request, errorOf);

    public async Task<RemoteSegments> ReadListedAsync()
    {
        TopicPartition metadata = TieredChecks.MetadataPartition;
        ListOffsetsResponse latest = await client.CallLeaderAsync(
            metadata, new OffsetListing().Request([metadata], OffsetListing.Latest), static each => each.Topics[0].Partitions[0].ErrorCode);
        while (_catalog.NextOffset < latest.Topics[0].Partitions[0].Offset)
        {
            FetchRequest.FetchPartition wanted = new() { FetchOffset = _catalog.NextOffset, PartitionMaxBytes = 8_000 };
            Uuid topicId = History.Metadata.Image.Topic(metadata.Topic)!.Id;
            FetchRequest request = new() { Topics = [new() { TopicId = topicId, Partitions = [wanted] }] };
            var response = await client.CallLeaderAsync(metadata, request, static each => each.Responses[0].Partitions[0].ErrorCode);
            Apply((response.Responses[0].Partitions[0].Records ?? default).Span);
        }

        return _catalog.GetOrAdd(PartitionId, Name.Topic);
    }

    private void Apply(ReadOnlySpan<byte> bytes)
    {
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok; bytes = bytes[batch.SizeInBytes..])
        {
            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                IMessage record = RemoteLogRecords.Read(records.Current.Value.ToArray());
                if (record is RemoteLogSegmentMetadataRecord added) _mentioned.Add(added.RemoteLogSegmentId.Id);
                _catalog.Apply(record);
            }

            _catalog.NextOffset = batch.NextOffset;
        }
    }

    private Task<ProduceResponse> ListAsync(RemoteSegment segment)
    {
        RemoteLogSegmentMetadataUpdateRecord finished = new()
        {
            RemoteLogSegmentId = new()
            {
                Id = segment.Id,
                TopicIdPartition = new() { Name = Name.Topic, Id = PartitionId.TopicId, Partition = Name.Partition },
            },
            RemoteLogSegmentState = (sbyte)RemoteSegmentState.CopyFinished,
        };
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(0, null, RemoteLogRecords.Write(segment.ToRecord(Name.Topic, PartitionId)));
        batch.Append(0, null, RemoteLogRecords.Write(finished));
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = ClusterNetwork.TimeoutMs,
            TopicData = [new() { Name = RemoteLogRecords.Topic, PartitionData = [new() { Records = batch.Build() }] }],
        };
        return client.CallLeaderAsync(
            TieredChecks.MetadataPartition, request, static response => response.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
