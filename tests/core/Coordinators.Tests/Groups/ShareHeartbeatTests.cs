using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Groups;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

/// <summary>Members of share groups and their coordinator.</summary>
public sealed class ShareHeartbeatTests
{
    private static readonly Uuid Topic = new(1, 2);

    private readonly GroupRun _run = new(new() { ShareAssignmentIntervalMs = 0 });

    public ShareHeartbeatTests() => SetTopic(partitions: 2);

    [Fact]
    public void A_member_gets_partitions_as_soon_as_they_have_state()
    {
        Assert.Equal("2 []", Text(SendHeartbeat("a", 0, "t")));
        Assert.Equal("3 [0,1]", Text(SendHeartbeat("a", 2)));
        Assert.Equal("3 -", Text(SendHeartbeat("a", 3)));
        // The last response may have been lost.
        Assert.Equal("3 [0,1]", Text(SendHeartbeat("a", 2)));
        _run.Reload();
        Assert.Equal("3 -", Text(SendHeartbeat("a", 3)));
    }

    [Fact]
    public void Initialization_of_partitions_without_state_is_retried()
    {
        _run.InitializesShares = false;
        Text(SendHeartbeat("a", 0, "t"));
        Assert.Equal("2 -", Text(SendHeartbeat("a", 2)));
        _run.InitializesShares = true;
        Assert.Equal("2 -", Text(SendHeartbeat("a", 2)));
        _run.Advance(_run.Settings.ShareInitializeRetryIntervalMs);
        Text(SendHeartbeat("a", 2));
        Assert.Equal("3 [0,1]", Text(SendHeartbeat("a", 2)));
    }

    [Fact]
    public void An_added_partition_begins_at_its_first_record_also_in_a_retry()
    {
        SendHeartbeat("a", 0, "t");
        _run.InitializesShares = false;
        SetTopic(partitions: 4);
        Assert.Equal("2 at 0, 3 at 0", Initialize(succeeding: 2));
        _run.Reload();
        _run.Advance(_run.Settings.ShareInitializeRetryIntervalMs);
        Assert.Equal("3 at 0", Initialize());
    }

    [Theory]
    [InlineData]
    [InlineData(0)]
    public void A_new_topic_begins_where_the_group_is_set_to_also_in_a_retry(params int[] succeeding)
    {
        _run.InitializesShares = false;
        SendHeartbeat("a", 0, "t");
        Assert.Equal("0 at -1, 1 at -1", Initialize(succeeding));
        _run.Reload();
        _run.Advance(_run.Settings.ShareInitializeRetryIntervalMs);
        Assert.Equal("0 at -1, 1 at -1", Initialize());
    }

    [Fact]
    public void A_partition_that_is_added_during_the_first_initialization_waits_for_it()
    {
        _run.InitializesShares = false;
        SendHeartbeat("a", 0, "t");
        SendHeartbeat("a", 2);
        SetTopic(partitions: 3);
        Assert.Equal("0 at -1, 1 at -1", Initialize(0, 1));
        Assert.Equal("2 at 0", Initialize());
    }

    [Fact]
    public void Members_share_and_take_over()
    {
        Text(SendHeartbeat("a", 0, "t"));
        Text(SendHeartbeat("a", 2));
        Assert.Equal("4 [1]", Text(SendHeartbeat("b", 0, "t")));
        Assert.Equal("4 [0]", Text(SendHeartbeat("a", 3)));
        Assert.Equal("5 [0]", Text(SendHeartbeat("c", 0, "t")));
        Assert.Equal("5 [0,1]", Text(SendHeartbeat("a", 4)));

        Assert.Equal("-1 -", Text(SendHeartbeat("b", -1)));
        _run.Advance(40_000);
        Text(SendHeartbeat("c", 5));
        _run.Advance(10_000);
        Text(SendHeartbeat("c", Epoch("c")));
        Assert.Equal("[0,1]", Text(SendHeartbeat("c", 0, "t")).Split(' ')[1]);
    }

    [Fact]
    public void New_partitions_of_a_topic_are_shared_too()
    {
        Text(SendHeartbeat("a", 0, "t"));
        Text(SendHeartbeat("a", 2));
        SetTopic(partitions: 3);
        Text(SendHeartbeat("a", 3));
        Assert.Equal("[0,1,2]", Text(SendHeartbeat("a", 4)).Split(' ')[1]);
    }

    [Fact]
    public void Partitions_that_get_their_state_while_an_assignment_is_due_need_no_epoch_of_their_own()
    {
        _run.Settings = new() { ShareAssignmentIntervalMs = 1_000 };
        Assert.Equal("2 []", Text(SendHeartbeat("a", 0, "t")));
        Assert.Equal("2 -", Text(SendHeartbeat("a", 2)));
        SetTopic(partitions: 3);
        Assert.Equal("2 -", Text(SendHeartbeat("a", 2)));
        _run.Advance(1_000);
        Assert.Equal("4 [0,1,2]", Text(SendHeartbeat("a", 2)));
    }

    [Fact]
    public void An_assignment_is_due_after_the_clock_was_set_back()
    {
        _run.Settings = new() { ShareAssignmentIntervalMs = 1_000 };
        Assert.Equal("2 []", Text(SendHeartbeat("a", 0, "t")));
        _run.NowMs -= 60_000;
        Assert.StartsWith("3 [0", Text(SendHeartbeat("a", 2)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unsubscribed_topic_is_revoked_before_the_next_assignment_is_due()
    {
        SendHeartbeat("a", 0, "t");
        Assert.Equal("3 [0,1]", Text(SendHeartbeat("a", 2)));
        _run.Settings = new() { ShareAssignmentIntervalMs = 1_000 };
        Assert.Equal("3 []", Text(SendHeartbeat("a", 3, "other")));
    }

    [Theory]
    [InlineData("", "m", 0, "t", ErrorCode.InvalidRequest, "GroupId can't be empty.")]
    [InlineData("g", "", 0, "t", ErrorCode.InvalidRequest, null)]
    [InlineData("g", "m", 0, null, ErrorCode.InvalidRequest, "SubscribedTopicNames must be set in first request.")]
    [InlineData("g", "m", -2, "t", ErrorCode.InvalidRequest, "MemberEpoch is invalid.")]
    [InlineData("none", "m", 1, "t", ErrorCode.GroupIdNotFound, "Share group none not found.")]
    [InlineData("g", "m", 1, "t", ErrorCode.UnknownMemberId, "Member m is not a member of group g.")]
    [InlineData("g", "m", -1, "t", ErrorCode.UnknownMemberId, "Member m is not a member of group g.")]
    [InlineData("g", "a", 11, "t", ErrorCode.FencedMemberEpoch,
        "The share group member has a greater member epoch (11) than the one known by the group coordinator (2). "
        + "The member must abandon all its partitions and rejoin.")]
    public void Errors_match_those_of_Kafka(string group, string member, int epoch, string? topic, ErrorCode code, string? message)
    {
        SendHeartbeat("a", 0, "t");
        ShareGroupHeartbeatResponse response = SendHeartbeat(member, epoch, topic, group);
        Assert.Equal((code, message), (response.ErrorCode, response.ErrorMessage));
    }

    private static string Text(ShareGroupHeartbeatResponse response) => response.ErrorCode != ErrorCode.None ? $"{response.ErrorCode}"
        : $"{response.MemberEpoch} " + (response.Assignment is null
            ? "-" : $"[{string.Join(',', response.Assignment.TopicPartitions.SelectMany(static topic => topic.Partitions))}]");

    /// <summary>Sends a heartbeat, responds to the last open initialization, and returns its partitions with their start offsets.</summary>
    private string Initialize(params int[] succeeding)
    {
        SendHeartbeat("a", Epoch("a"));
        InitializeShareState request = _run.OpenInitializations[^1];
        _run.OpenInitializations.Clear();
        _run.Call<InitializeShareState>((step, reply) =>
            _run.Shard.ShareStateInitialized(step, request, [.. succeeding.Select(static partition => (Topic, partition))], reply));
        return string.Join(", ", request.Partitions.Select(item => $"{item.Partition} at {request.StartOffsetOf(item.Topic)}"));
    }

    private int Epoch(string memberId) => _run.Call<ShareGroupDescribeResponse.DescribedGroup>((step, reply) =>
        _run.Shard.ShareGroupDescribe(step, "g", reply)).RequiredResponse.Members.Single(member => member.MemberId == memberId).MemberEpoch;

    private ShareGroupHeartbeatResponse SendHeartbeat(string memberId, int epoch, string? topic = null, string group = "g") =>
        _run.Call<ShareGroupHeartbeatResponse>((step, reply) => _run.Shard.ShareGroupHeartbeat(
            step, new("c", "/127.0.0.1", 1),
            new() { GroupId = group, MemberId = memberId, MemberEpoch = epoch, SubscribedTopicNames = topic is null ? null : [topic] },
            reply)).RequiredResponse;

    private void SetTopic(int partitions)
    {
        MetadataDelta delta = new(_run.Image);
        if (_run.Image.Topic(Topic) is null) delta.Apply(new TopicRecord { Name = "t", TopicId = Topic });
        for (int index = _run.Image.Topic(Topic)?.Partitions.Length ?? 0; index < partitions; index++)
        {
            delta.Apply(new PartitionRecord { TopicId = Topic, PartitionId = index, Replicas = [1], Isr = [1], Leader = 1 });
        }

        _run.Image = delta.ToImage(_run.Image.Offset + 1, 1);
        MetadataChanges changes = new();
        changes.ChangedTopics.Add(Topic);
        _run.Step(step => _run.Shard.MetadataChanged(step, _run.Image, changes));
    }
}
