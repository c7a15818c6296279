using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication.Tests;

public sealed class OutgoingFetchesTests
{
    private const int Session = 77;
    private const long BrokerEpoch = 42;
    private const int BackoffMs = 1000;

    private static readonly Uuid TopicId = new(1, 2);

    private readonly OutgoingFetches _fetches = new(
        new(BrokerId: 3, BytesMin: 1, PartitionBytesMax: 1000, BytesMax: 5000, WaitMsMax: 500, BackoffMs));

    [Fact]
    public void First_request_names_all_partitions_and_the_fetching_replica()
    {
        _fetches.Follow(new Copy(0) { At = new(2, 10, 4) });
        _fetches.Follow(new Copy(1));

        FetchRequest request = _fetches.Next(BrokerEpoch, 0)!;

        Assert.Equal((3, BrokerEpoch), (request.ReplicaState.ReplicaId, request.ReplicaState.ReplicaEpoch));
        Assert.Equal(
            (0, 0, 500, 1, 5000), (request.SessionId, request.SessionEpoch, request.MaxWaitMs, request.MinBytes, request.MaxBytes));
        FetchRequest.FetchTopic topic = Assert.Single(request.Topics);
        Assert.Equal(TopicId, topic.TopicId);
        Assert.Equal([0, 1], Indexes(request));
        FetchRequest.FetchPartition first = topic.Partitions[0];
        Assert.Equal(
            (10L, 4, 2L, 9, 1000),
            (first.FetchOffset, first.LastFetchedEpoch, first.LogStartOffset, first.CurrentLeaderEpoch, first.PartitionMaxBytes));
    }

    [Fact]
    public void Requests_of_a_session_name_what_changed()
    {
        Copy moving = new(0);
        _fetches.Follow(moving);
        _fetches.Follow(new Copy(1));
        Exchange();

        moving.At = new(0, 5, 1);
        FetchRequest request = Exchange(asked: 1);
        Assert.Equal((Session, 1), (request.SessionId, request.SessionEpoch));
        Assert.Equal([0], Indexes(request));

        request = Exchange();
        Assert.Equal(2, request.SessionEpoch);
        Assert.Empty(request.Topics);
    }

    [Fact]
    public void A_partition_that_is_no_longer_followed_is_sent_as_forgotten_once()
    {
        _fetches.Follow(new Copy(0));
        _fetches.Follow(new Copy(1));
        Exchange();

        _fetches.Unfollow(new(TopicId, 1));

        Assert.Equal([1], Assert.Single(Exchange().ForgottenTopicsData).Partitions);
        Assert.Empty(Exchange().ForgottenTopicsData);
    }

    [Fact]
    public void New_epoch_is_requested_and_not_forgotten_in_the_same_request()
    {
        _fetches.Follow(new Copy(0));
        Exchange();

        _fetches.Follow(new Copy(0, leaderEpoch: 10));
        FetchRequest request = Exchange();

        Assert.Equal(10, request.Topics[0].Partitions[0].CurrentLeaderEpoch);
        Assert.Empty(request.ForgottenTopicsData);
    }

    [Fact]
    public void Response_to_an_older_epoch_is_ignored()
    {
        _fetches.Follow(new Copy(0));
        _fetches.Next(BrokerEpoch, 0);

        _fetches.Follow(new Copy(0, leaderEpoch: 10));

        Assert.Empty(Digest(new FetchResponse.PartitionData { HighWatermark = 1 }));
    }

    [Fact]
    public void Responses_become_steps()
    {
        _fetches.Follow(new Copy(0));
        _fetches.Next(BrokerEpoch, 0);

        IReadOnlyList<FollowerStep> steps = Digest(
            new() { PartitionIndex = 0, HighWatermark = 1 },
            new() { PartitionIndex = 0, DivergingEpoch = new() { Epoch = 2, EndOffset = 7 } },
            new() { PartitionIndex = 0, ErrorCode = ErrorCode.OffsetOutOfRange },
            new() { PartitionIndex = 5 });

        Assert.Equal(
            [FollowerStepKind.Append, FollowerStepKind.Truncate, FollowerStepKind.FindOffsets], steps.Select(static step => step.Kind));
    }

    [Theory]
    [InlineData(ErrorCode.UnknownLeaderEpoch)]
    [InlineData(ErrorCode.NotLeaderOrFollower)]
    [InlineData(ErrorCode.UnknownTopicId)]
    public void A_leader_with_stale_metadata_is_retried_soon_with_growing_backoff(ErrorCode error)
    {
        _fetches.Follow(new Copy(0));
        _fetches.Follow(new Copy(1));
        for (int round = 0; round < 10; round++)
        {
            _fetches.Next(BrokerEpoch, BackoffMs);
            Digest(new FetchResponse.PartitionData { ErrorCode = error });

            Assert.InRange(Exchange(nowMs: 0).MaxWaitMs, 1, 5 << round);
            Assert.Equal(Math.Min(5 << round, BackoffMs), _fetches.NextRetryMs);
        }
    }

    [Theory]
    [InlineData(ErrorCode.FencedLeaderEpoch)]
    [InlineData(ErrorCode.KafkaStorageError)]
    public void Errors_make_the_partition_back_off(ErrorCode error)
    {
        _fetches.Follow(new Copy(0));
        _fetches.Follow(new Copy(1));
        _fetches.Next(BrokerEpoch, 0);

        Assert.Equal(FollowerStepKind.Rest, Assert.Single(Digest(new FetchResponse.PartitionData { ErrorCode = error })).Kind);

        FetchRequest others = Exchange(nowMs: BackoffMs - 1);
        Assert.Equal([0], Assert.Single(others.ForgottenTopicsData).Partitions);
        Assert.Equal(BackoffMs, _fetches.NextRetryMs);
        Assert.Equal([0], Indexes(Exchange(nowMs: BackoffMs)));
    }

    [Fact]
    public void No_request_is_sent_while_all_partitions_back_off()
    {
        Copy copy = new(0);
        _fetches.Follow(copy);

        _fetches.BackOff(copy, nowMs: 100);
        Assert.Null(_fetches.Next(BrokerEpoch, 200));
        Assert.Equal(100 + BackoffMs, _fetches.NextRetryMs);

        _fetches.Follow(new Copy(0, leaderEpoch: 10));
        Assert.NotNull(_fetches.Next(BrokerEpoch, 200));
    }

    [Fact]
    public void A_held_back_partition_leaves_the_session_until_it_may_fetch_again()
    {
        Copy throttled = new(0);
        _fetches.Follow(throttled);
        _fetches.Follow(new Copy(1));
        Exchange();

        throttled.IsOverQuota = true;
        Assert.Equal([0], Assert.Single(Exchange().ForgottenTopicsData).Partitions);
        throttled.IsOverQuota = false;
        Assert.Equal([0], Indexes(Exchange()));
    }

    [Fact]
    public void No_request_is_sent_while_all_partitions_are_held_back()
    {
        _fetches.Follow(new Copy(0) { IsOverQuota = true });

        Assert.Null(_fetches.Next(BrokerEpoch, 100));
        Assert.Equal(100 + BackoffMs, _fetches.NextRetryMs);
    }

    [Fact]
    public void Lost_response_replaces_the_session_with_a_new_one()
    {
        _fetches.Follow(new Copy(0));
        Exchange();

        _fetches.Next(BrokerEpoch, 0);
        _fetches.HandleLostResponse();

        FetchRequest request = _fetches.Next(BrokerEpoch, 0)!;
        Assert.Equal((Session, 0), (request.SessionId, request.SessionEpoch));
        Assert.Equal([0], Indexes(request));
    }

    [Fact]
    public void Refused_session_is_reopened_and_a_second_refusal_backs_off()
    {
        _fetches.Follow(new Copy(0));
        Exchange();
        _fetches.Next(BrokerEpoch, 0);

        Assert.Empty(_fetches.HandleResponse(new() { ErrorCode = ErrorCode.FetchSessionIdNotFound }, 0, out bool mustPause));
        Assert.False(mustPause);
        FetchRequest request = _fetches.Next(BrokerEpoch, 0)!;
        Assert.Equal((0, 0), (request.SessionId, request.SessionEpoch));
        Assert.Equal([0], Indexes(request));

        _fetches.HandleResponse(new() { ErrorCode = ErrorCode.UnknownServerError }, 0, out mustPause);
        Assert.True(mustPause);
    }

    [Fact]
    public void Leader_without_a_free_session_slot_gets_full_fetch_requests()
    {
        _fetches.Follow(new Copy(0));
        Exchange(session: 0);

        Assert.Equal([0], Indexes(Exchange(session: 0)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    public void Throttled_replicas_take_turns_at_the_head_of_a_request(int count)
    {
        Copy[] copies = [.. Enumerable.Range(0, count).Select(static partition => new Copy(partition))];
        Array.ForEach(copies, _fetches.Follow);
        for (int turn = 0; turn < 2 * count; turn++)
        {
            int first = Indexes(_fetches.Next(BrokerEpoch, 0)!)[0];
            Assert.Equal(turn % count, first);
            Digest(new FetchResponse.PartitionData { PartitionIndex = first, Records = new byte[1] });
            Array.ForEach(copies, static copy => copy.IsOverQuota = true);
            Assert.Null(_fetches.Next(BrokerEpoch, 0));
            Array.ForEach(copies, static copy => copy.IsOverQuota = false);
        }
    }

    private static int[] Indexes(FetchRequest request) =>
        [.. request.Topics.SelectMany(static topic => topic.Partitions).Select(static partition => partition.Partition)];

    private FetchRequest Exchange(long nowMs = 0, int session = Session, int asked = -1)
    {
        FetchRequest request = _fetches.Next(BrokerEpoch, nowMs)!;
        if (asked >= 0) Assert.Equal(asked, request.Topics.Sum(static topic => topic.Partitions.Length));
        _fetches.HandleResponse(new() { SessionId = session }, nowMs, out bool mustPause);
        Assert.False(mustPause);
        return request;
    }

    private IReadOnlyList<FollowerStep> Digest(params FetchResponse.PartitionData[] partitions) =>
        _fetches.HandleResponse(
            new() { SessionId = Session, Responses = [new() { TopicId = TopicId, Partitions = partitions }] }, 0, out _);

    private sealed class Copy(int partition, int leaderEpoch = 9)
        : FollowingReplica(new(OutgoingFetchesTests.TopicId, partition), "t", leaderEpoch)
    {
        public FollowerPosition At { get; set; } = new(0, 0, -1);

        public bool IsOverQuota { get; set; }

        public override FollowerPosition Position => At;

        public override bool IsThrottled => IsOverQuota;
    }
}
