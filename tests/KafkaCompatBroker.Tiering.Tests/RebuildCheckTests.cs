using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>What a rebuild must not refuse, although the epochs are counted.</summary>
public sealed class RebuildCheckTests
{
    [Fact]
    public async Task Two_copies_of_a_segment_agree_also_if_compaction_has_removed_its_last_records()
    {
        using TestStore directory = new();
        await using (TestBroker broker = await TestBroker.StartAsync(directory.Properties)) await new TestPartition(broker).FillAsync();
        using LocalTieredLayout store = directory.Open();
        RemoteSegmentKey key = (await store.ListAsync(default).ToListAsync()).Single(static each => each.Key.StartOffset == 0).Key;
        Uuid second = new(7, 7);
        foreach (string path in directory.Objects($"*{key.SegmentId}*")) File.Copy(path, path.Replace($"{key.SegmentId}", $"{second}"));
        int sizeBytes = (int)new FileInfo(directory.Objects($"*{second}.log").Single()).Length;

        RebuildCheck check = new(store, new WithoutLocalRecords(), key.Topic, new(key.TopicId, key.Partition), default);

        Assert.Empty(await check.FindRefusalsAsync([Copy(key.SegmentId), Copy(second)], nowMs: 0));

        // The objects have the offsets 0 to 3.
        RemoteSegment Copy(Uuid id) => new() { Id = id, NextOffset = 6, SizeBytes = sizeBytes, Epochs = [new(0, 0)] };
    }

    private sealed class WithoutLocalRecords : IRebuiltPartition
    {
        public Task<TResponse> CallLeaderAsync<TResponse>(IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
            where TResponse : IMessage<TResponse> =>
            Task.FromResult((TResponse)(object)new ListOffsetsResponse { Topics = [new() { Partitions = [new() { Offset = 6 }] }] });

        public Task<RemoteSegments> ReadListedAsync() => Task.FromResult(new RemoteSegments("tiered"));
    }
}
