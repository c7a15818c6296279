using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Simulation.Transactions;

namespace KafkaCompatBroker.Coordinators.Tests.SharedPartitions;

public sealed class ShareStateShardTests
{
    private static readonly Uuid Topic = new(1, 2);
    private static readonly SharePartitionKey Key = new("g", Topic, 0);

    private readonly ShareStateShard _shard = new(2);
    private readonly List<CoordinatorRecord> _written = [];
    private long _offset;

    public ShareStateShardTests()
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Apply(new TopicRecord { Name = "t", TopicId = Topic });
        delta.Apply(new PartitionRecord { TopicId = Topic, PartitionId = 0, Replicas = [1], Isr = [1], Leader = 1 });
        _shard.Loaded(new ShardStep(0, 0), delta.ToImage(1, 1));
    }

    [Fact]
    public void An_update_changes_only_the_ranges_that_it_names()
    {
        Apply(SnapshotKey(), new ShareSnapshotValue { StateEpoch = 2, LeaderEpoch = 5, StartOffset = 10, DeliveryCompleteCount = 1 });
        Apply(UpdateKey(), new ShareUpdateValue { LeaderEpoch = -1, StartOffset = 13, DeliveryCompleteCount = -1 });
        Assert.Equal(new ShareState(2, 5, 13, -1), Read(Key).State);
        Apply(UpdateKey(), new ShareUpdateValue { LeaderEpoch = 6, StartOffset = -1, DeliveryCompleteCount = 4 });
        Assert.Equal(new ShareState(2, 6, 13, 4), Read(Key).State);
    }

    [Fact]
    public void A_partition_that_no_group_has_used_has_no_start_offset() =>
        Assert.Equal((ErrorCode.None, -1L), (Read(Key).Error, Read(Key).State.StartOffset));

    [Fact]
    public void Invalid_partitions_are_refused()
    {
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Read(Key with { Partition = 1 }).Error);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Read(Key with { TopicId = new Uuid(9, 9) }).Error);
        Assert.Equal(ErrorCode.InvalidRequest, Read(Key with { Partition = -1 }).Error);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Read(Key with { TopicId = Uuid.Zero }).Error);
    }

    [Fact]
    public void A_deleted_state_stays_deleted_although_its_updates_are_still_in_the_log()
    {
        Apply(SnapshotKey(), new ShareSnapshotValue { StartOffset = 10 });
        Assert.Equal(ErrorCode.None, Delete(Key));
        Assert.Equal(-1, Read(Key).State.StartOffset);
        Apply(UpdateKey(), new ShareUpdateValue { StartOffset = 13 });
        Assert.Equal(-1, Read(Key).State.StartOffset);
    }

    [Fact]
    public void Deleting_what_is_not_there_writes_nothing()
    {
        ShardStep step = new(0, 0);
        _shard.Delete(step, Key, new TestReply<ShareStateResult>());
        Assert.Empty(step.Records);
    }

    [Fact]
    public void The_state_of_a_deleted_topic_is_removed()
    {
        Apply(SnapshotKey(), new ShareSnapshotValue { StartOffset = 10 });
        MetadataChanges changes = new();
        changes.DeletedTopics.Add(Topic, new TopicImage("t", Topic, []));
        ShardStep step = new(0, 0);
        _shard.MetadataChanged(step, MetadataImage.Empty, changes);
        CoordinatorRecord record = Assert.Single(step.Records);
        Assert.Equal(("g", 0), (((ShareSnapshotKey)record.Key).GroupId, ((ShareSnapshotKey)record.Key).Partition));
        Assert.Null(record.Value);
    }

    [Fact]
    public void What_a_leader_writes_the_next_leader_reads()
    {
        Assert.Equal(ErrorCode.InvalidRequest, Write(0, 0, (0, 4, 2, 1)));
        Assert.Equal(ErrorCode.None, Run((step, reply) => _shard.Initialize(step, Key, 1, 7, reply)).Error);
        Assert.Equal(ErrorCode.None, Write(0, 5, (5, 9, 2, 1)));
        Assert.Equal(ErrorCode.None, Write(0, 7, (10, 19, 0, 1), (15, 25, 2, 2)));
        Assert.Equal(ErrorCode.None, Write(0, 8, (12, 13, 2, 1), (26, 30, 2, 2)));
        Assert.Equal(
            [new(8, 9, 2, 1), new(10, 11, 0, 1), new(12, 13, 2, 1), new(14, 14, 0, 1), new(15, 30, 2, 2)], ReadAll(3).State.Batches);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Write(2, 9));
        Assert.Equal(ErrorCode.FencedLeaderEpoch, ReadAll(2).Error);
        Assert.Equal(ErrorCode.None, Write(3, 12, (12, 20, 0, 1)));
        Assert.Equal([new(12, 13, 2, 1), new(14, 14, 0, 1), new(15, 30, 2, 2)], ReadAll(3).State.Batches);
    }

    [Fact]
    public void After_some_updates_a_snapshot_holds_the_whole_state()
    {
        Run((step, reply) => _shard.Initialize(step, Key, 1, 0, reply));
        for (int offset = 1; offset < 6; offset++) Write(0, 0, (offset, offset, 2, 1));
        Assert.Equal(["Snapshot", "Update", "Update", "Snapshot", "Update", "Update"], _written.Select(static record =>
            record.Key is ShareSnapshotKey ? "Snapshot" : "Update"));
        Assert.Equal((1L, 3L, 1), ((ShareSnapshotValue)_written[3].Value!) is { SnapshotEpoch: var epoch, StateBatches: [var batch] }
            ? (batch.FirstOffset, batch.LastOffset, epoch) : default);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(3)]
    public void A_repeated_initialization_does_not_lose_the_state(long startOffset)
    {
        Run((step, reply) => _shard.Initialize(step, Key, 1, startOffset, reply));
        Write(0, 4, (6, 7, 2, 1));
        _written.Clear();
        Assert.Equal(ErrorCode.None, Run((step, reply) => _shard.Initialize(step, Key, 1, startOffset, reply)).Error);
        Assert.Empty(_written);
        Assert.Equal(4, ReadAll(0).State.StartOffset);
        Assert.Equal(ErrorCode.FencedStateEpoch, Run((step, reply) => _shard.Initialize(step, Key, 0, 9, reply)).Error);
        Run((step, reply) => _shard.Initialize(step, Key, 1, 2, reply));
        Assert.Equal(2, Read(Key).State.StartOffset);
    }

    [Fact]
    public void Merged_batches_keep_the_strongest_state_of_every_record()
    {
        Random random = new(7);
        for (int round = 0; round < 2_000; round++)
        {
            ShareStateBatch[] batches = [.. Enumerable.Range(0, random.Next(8)).Select(_ => random.Next(30)).Select(first =>
                new ShareStateBatch(first, first + random.Next(10), (sbyte)random.Next(3), (short)random.Next(3)))];
            int start = random.Next(-1, 20);
            IReadOnlyList<ShareStateBatch> merged = ShareStateBatch.Merge(batches, start);
            for (int offset = 0; offset < 45; offset++)
            {
                (short, sbyte)? Strongest(IEnumerable<ShareStateBatch> all) =>
                    all.Where(batch => offset >= start && batch.FirstOffset <= offset && batch.LastOffset >= offset)
                        .Select(static batch => ((short, sbyte)?)(batch.DeliveryCount, batch.DeliveryState)).Max();
                Assert.Equal(Strongest(batches), Strongest(merged));
            }

            Assert.All(merged.Zip(merged.Skip(1)), static pair => Assert.True(
                pair.First.LastOffset + 1 < pair.Second.FirstOffset || (pair.First.LastOffset + 1 == pair.Second.FirstOffset
                    && (pair.First.DeliveryState, pair.First.DeliveryCount) != (pair.Second.DeliveryState, pair.Second.DeliveryCount))));
        }
    }

    private static ShareSnapshotKey SnapshotKey() => new() { GroupId = "g", TopicId = Topic, Partition = 0 };

    private static ShareUpdateKey UpdateKey() => new() { GroupId = "g", TopicId = Topic, Partition = 0 };

    private ShareStateResult Read(SharePartitionKey key)
    {
        TestReply<ShareStateResult> reply = new();
        _shard.ReadSummary(new ShardStep(0, 0), key, reply);
        return reply.Response!;
    }

    private ErrorCode Delete(SharePartitionKey key) => Run((step, reply) => _shard.Delete(step, key, reply)).Error;

    private ShareStateResult ReadAll(int leaderEpoch) => Run((step, reply) => _shard.Read(step, Key, leaderEpoch, reply));

    private ErrorCode Write(int leaderEpoch, long startOffset, params (long First, long Last, sbyte State, short Count)[] batches) =>
        Run((step, reply) => _shard.Write(step, Key, new()
        {
            StateEpoch = 1,
            LeaderEpoch = leaderEpoch,
            StartOffset = startOffset,
            StateBatches = [.. batches.Select(static batch => new WriteShareGroupStateRequest.StateBatch
            {
                FirstOffset = batch.First, LastOffset = batch.Last, DeliveryState = batch.State, DeliveryCount = batch.Count,
            })],
        }, reply)).Error;

    private ShareStateResult Run(Action<ShardStep, Reply<ShareStateResult>> command)
    {
        TestReply<ShareStateResult> reply = new();
        ShardStep step = new(0, 0);
        command(step, reply);
        _written.AddRange(step.Records);
        foreach (CoordinatorRecord record in step.Records) Apply(record.Key, record.Value);
        return reply.Response!;
    }

    private void Apply(IMessage key, IMessage? value) => _shard.Apply(new CoordinatorRecord(key, value), new RecordOrigin(_offset++, 0));
}
