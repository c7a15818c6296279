using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Tests.Groups.Offsets;

/// <summary>A commit overwrites the stored offset in place.</summary>
public sealed class OffsetOverwriteTests
{
    private const long Producer = 7;

    private readonly GroupShard _shard = new(static () => new GroupSettings(), static () => default);
    private readonly OffsetCommitKey _key = new() { Group = "g", Topic = "t", Partition = 0 };
    private long _recordOffset;

    [Fact]
    public void Applying_a_further_commit_allocates_nothing()
    {
        const int Commits = 1_000;
        Apply(offset: 0, atMs: 1);
        OffsetCommitValue value = new() { Metadata = "" };

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (value.Offset = 1; value.Offset <= Commits; value.Offset++) _shard.Apply(new(_key, value), new(_recordOffset++, 0));

        Assert.Equal(0, (GC.GetAllocatedBytesForCurrentThread() - before) / Commits);
        Assert.Equal(Commits, Position().Offset);
    }

    [Fact]
    public void The_time_of_the_last_move_survives_commits_of_the_same_offset_and_a_result_keeps_its_values()
    {
        Apply(offset: 5, atMs: 100);
        Apply(offset: 5, atMs: 200);
        CommittedPosition earlier = Position();
        Apply(offset: 6, atMs: 300);

        Assert.Equal((5, 100), (earlier.Offset, earlier.MovedMs));
        Assert.Equal((6, 300), (Position().Offset, Position().MovedMs));
    }

    [Theory]
    [InlineData(true, 9)]
    [InlineData(false, 5)]
    public void A_transaction_overwrites_the_offset_only_when_it_commits(bool isCommit, long expected)
    {
        Apply(offset: 5, atMs: 100);
        long bytes = _shard.EstimatedBytes;
        Apply(offset: 8, atMs: 200, producerId: Producer);
        Apply(offset: 9, atMs: 300, producerId: Producer);
        Assert.Equal(5, Position().Offset);

        _shard.ApplyMarker(Producer, producerEpoch: 0, isCommit);

        Assert.Equal((expected, bytes), (Position().Offset, _shard.EstimatedBytes));
    }

    [Fact]
    public void The_estimate_follows_the_metadata()
    {
        Apply(offset: 5, atMs: 100);
        long bytes = _shard.EstimatedBytes;

        Apply(offset: 5, atMs: 200, metadata: new string('m', 100));
        Assert.Equal(bytes + 200, _shard.EstimatedBytes);
        Apply(offset: 5, atMs: 300);
        Assert.Equal(bytes, _shard.EstimatedBytes);
    }

    private void Apply(long offset, long atMs, string metadata = "", long producerId = -1) => _shard.Apply(
        new(_key, new OffsetCommitValue { Offset = offset, CommitTimestamp = atMs, Metadata = metadata }),
        new(_recordOffset++, atMs, producerId));

    private CommittedPosition Position()
    {
        ProgressReply reply = new();
        _shard.Progress(new ShardStep(nowMs: 0, wallClockMs: 0), reply);
        return Assert.Single(Assert.Single(reply.Response!).Offsets);
    }

    private sealed class ProgressReply : Reply<IReadOnlyList<GroupProgress>>;
}
