using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>How a rebuild judges two segments with the same offsets and epoch.</summary>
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

        RebuildCheck check = new(store, new WithoutLocalRecords(), key.Topic, new(key.TopicId, key.Partition), wallClockMs: 0, default);

        Assert.Empty(await check.FindRefusalsAsync([Copy(key.SegmentId), Copy(second)]));

        // The objects have the offsets 0 to 3.
        RemoteSegment Copy(Uuid id) => new() { Id = id, NextOffset = 6, SizeBytes = sizeBytes, Epochs = [new(0, 0)] };
    }

    [Fact]
    public async Task Different_records_are_refused_also_if_a_quick_restore_has_repeated_an_epoch_of_the_clock()
    {
        using TestStore directory = new();
        await using (TestBroker broker = await TestBroker.StartAsync(directory.Properties))
        {
            await new TestPartition(broker).FillAsync();
            TestPartition former = new(broker, "former");
            await former.CreateAsync();
            for (int offset = 0; offset < 5; offset++) await former.ProduceAsync(TestPartition.BatchAt(offset + 100, new()));
            await former.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
        }

        using LocalTieredLayout store = directory.Open();
        StoredSegment[] first = await store.ListAsync(default).Where(static each => each.Key.StartOffset == 0).ToArrayAsync();
        RemoteSegmentKey key = first.Single(static each => each.Key.Topic == "tiered").Key;
        string target = Path.GetDirectoryName(directory.Objects($"*{key.SegmentId}.log").Single())!;
        foreach (string path in directory.Objects($"{0:D20}-*").Where(path => Path.GetDirectoryName(path) != target))
        {
            File.Move(path, Path.Combine(target, Path.GetFileName(path)));
        }

        RebuildCheck check = new(store, new WithoutLocalRecords(), key.Topic, new(key.TopicId, 0), TestPartition.StartMs, default);
        RemoteSegment[] segments = first.ToArray(static each => new RemoteSegment
        {
            Id = each.Key.SegmentId,
            NextOffset = 4,
            SizeBytes = (int)each.LogBytes,
            Epochs = [new(ClockEpochs.Lowest, 0)],
        });

        Assert.Equal(2, (await check.FindRefusalsAsync(segments)).Count);
    }

    private sealed class WithoutLocalRecords : IRebuiltPartition
    {
        public Task<TResponse> CallLeaderAsync<TResponse>(IRequestFor<TResponse> request, Func<TResponse, ErrorCode> errorOf)
            where TResponse : IMessage<TResponse> =>
            Task.FromResult((TResponse)(object)new ListOffsetsResponse { Topics = [new() { Partitions = [new() { Offset = 6 }] }] });

        public Task<RemoteSegments> ReadListedAsync() => Task.FromResult(new RemoteSegments("tiered"));
    }
}
