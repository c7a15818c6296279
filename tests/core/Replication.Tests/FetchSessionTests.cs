using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication.Tests;

public sealed class FetchSessionTests
{
    private static readonly FetchedPartitionResult Nothing = new(false, false, 0, 10, 0);

    [Fact]
    public void Sessions_of_consumers_are_bounded_by_their_partitions()
    {
        FetchSessionCache cache = new(slots: 10, evictionMs: 100, partitionsMax: 1);
        FetchSession first = Assert.IsType<FetchSession>(TryOpen(1, isFollower: false, nowMs: 0));
        Assert.Null(TryOpen(2, isFollower: false, nowMs: 0));
        Assert.NotNull(TryOpen(3, isFollower: true, nowMs: 0));
        first.Include(new(default, "t", 1));
        cache.Touch(first, nowMs: 1);
        Assert.Null(cache.Find(1));
        Assert.NotNull(TryOpen(4, isFollower: false, nowMs: 200));

        FetchSession? TryOpen(int id, bool isFollower, long nowMs) =>
            cache.TryOpen(id, [new(new(default, "t", 0))], isFollower, usesTopicIds: false, nowMs);
    }

    [Fact]
    public void A_follower_that_had_to_truncate_gets_the_high_watermark_again()
    {
        FetchedPartition partition = new(new(default, "t", 0));
        FetchedPartitionResult plain = new(HasError: false, IsDiverging: false, 0, HighWatermark: 24, 0);
        partition.MarkSent(plain with { IsDiverging = true });
        Assert.True(partition.MustBeInResponse(plain));
    }

    [Fact]
    public void A_follower_in_a_new_leader_epoch_gets_the_high_watermark_again()
    {
        FetchedPartition partition = new(new(default, "t", 0)) { CurrentLeaderEpoch = 1, FollowerLogStartOffset = 0 };
        partition.MarkSent(Nothing);

        partition.UpdateFrom(new() { CurrentLeaderEpoch = 1, LogStartOffset = 0 });
        Assert.False(partition.MustBeInResponse(Nothing));
        partition.UpdateFrom(new() { CurrentLeaderEpoch = 2, LogStartOffset = 0 });
        Assert.True(partition.MustBeInResponse(Nothing));
    }

    [Fact]
    public void Epochs_count_up_and_wrap_to_one()
    {
        FetchSession session = Open(Named("t", 0));

        Assert.Equal(ErrorCode.None, session.Check(1, usesTopicIds: false));
        session.Advance();

        Assert.Equal(ErrorCode.InvalidFetchSessionEpoch, session.Check(1, usesTopicIds: false));
        Assert.Equal(ErrorCode.None, session.Check(2, usesTopicIds: false));

        // Counting up to there would take seconds.
        typeof(FetchSession).GetProperty(nameof(FetchSession.NextEpoch))!.SetValue(session, int.MaxValue - 1);
        session.Advance();
        Assert.Equal(ErrorCode.None, session.Check(int.MaxValue, usesTopicIds: false));
        session.Advance();
        Assert.Equal(ErrorCode.None, session.Check(1, usesTopicIds: false));
    }

    [Fact]
    public void Switching_between_names_and_ids_is_refused()
    {
        FetchSession session = Open(Named("t", 0));

        Assert.Equal(ErrorCode.FetchSessionTopicIdError, session.Check(1, usesTopicIds: true));
    }

    [Fact]
    public void Wrong_epoch_is_found_before_a_wrong_kind_of_topic_name()
    {
        FetchSession session = Open(Named("t", 0));

        Assert.Equal(ErrorCode.InvalidFetchSessionEpoch, session.Check(9, usesTopicIds: true));
    }

    [Fact]
    public void A_partition_that_is_requested_again_keeps_its_position_and_takes_the_new_offset()
    {
        FetchSession session = Open(Named("t", 0), Named("t", 1));

        session.Include(Named("t", 0).Key).UpdateFrom(new() { FetchOffset = 7 });

        Assert.Equal([0, 1], session.Partitions().Select(partition => partition.Key.Partition));
        Assert.Equal(7, session.Partitions()[0].FetchOffset);
    }

    [Fact]
    public void Forgotten_partition_is_gone_and_may_come_back()
    {
        FetchSession session = Open(Named("t", 0), Named("t", 1));

        session.Forget(new(Uuid.Zero, "t", 0));
        Assert.Equal([1], session.Partitions().Select(partition => partition.Key.Partition));
        session.Include(Named("t", 0).Key);

        Assert.Equal([1, 0], session.Partitions().Select(partition => partition.Key.Partition));
    }

    [Fact]
    public void Partition_that_returned_records_is_read_last_next_time()
    {
        FetchSession session = Open(Named("t", 0), Named("t", 1), Named("t", 2));

        session.ReadLater(session.Partitions()[0]);

        Assert.Equal([1, 2, 0], session.Partitions().Select(partition => partition.Key.Partition));
    }

    [Fact]
    public void Unchanged_partition_is_left_out_of_the_response()
    {
        FetchedPartition partition = Named("t", 0);
        Assert.True(partition.MustBeInResponse(Nothing));

        partition.MarkSent(Nothing);

        Assert.False(partition.MustBeInResponse(Nothing));
        Assert.True(partition.MustBeInResponse(Nothing with { HighWatermark = 11 }));
        Assert.True(partition.MustBeInResponse(Nothing with { LogStartOffset = 1 }));
        Assert.True(partition.MustBeInResponse(Nothing with { RecordsSizeBytes = 1 }));
        Assert.True(partition.MustBeInResponse(Nothing with { IsDiverging = true }));
    }

    [Fact]
    public void Error_is_reported_again_and_so_is_recovery_from_it()
    {
        FetchedPartition partition = Named("t", 0);
        FetchedPartitionResult error = new(true, false, 0, 10, 0);
        partition.MarkSent(error);

        Assert.True(partition.MustBeInResponse(error));
        Assert.True(partition.MustBeInResponse(Nothing));
    }

    [Fact]
    public void Partitions_by_id_and_by_name_are_different()
    {
        FetchSession session = Open(Named("t", 0));

        session.Include(new(Uuid.One, "", 0));

        Assert.Equal(2, session.Count);
    }

    private static FetchedPartition Named(string topic, int partition) => new(new(Uuid.Zero, topic, partition));

    private static FetchSession Open(params FetchedPartition[] partitions) =>
        new FetchSessionCache(10, 1000).TryOpen(1, partitions, isPrivileged: false, usesTopicIds: false, 0)!;
}
