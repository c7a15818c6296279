using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Simulation.Groups;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

/// <summary>Streams groups as another broker left them in the log.</summary>
public sealed class StreamsGroupTests
{
    private readonly GroupRun _run = new();

    [Fact]
    public void A_group_of_the_log_is_listed_and_survives_reloads()
    {
        Write();
        _run.Reload();

        ListGroupsResponse.ListedGroup listed = Assert.Single(_run.List());
        Assert.Equal(("streams", "streams", "Stable"), (listed.GroupType, listed.ProtocolType, listed.GroupState));
        DescribeGroupsResponse.DescribedGroup described = _run.Describe("g");
        Assert.Equal((ErrorCode.GroupIdNotFound, "Group g is not a classic group."), (described.ErrorCode, described.ErrorMessage));
    }

    [Fact]
    public void Other_protocols_are_refused_while_it_has_members()
    {
        Write();
        JoinGroupRequest join = Join();
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, _run.Join(join).RequiredResponse.ErrorCode);
        Assert.Equal(ErrorCode.UnknownMemberId, _run.Heartbeat("g", "m", 3));
        LeaveGroupResponse left = _run.Leave("g", new LeaveGroupRequest.MemberIdentity { MemberId = "m" });
        Assert.Equal((ErrorCode.None, ErrorCode.UnknownMemberId), (left.ErrorCode, Assert.Single(left.Members).ErrorCode));
        ConsumerGroupHeartbeatResponse heartbeat = HeartbeatOfConsumer();
        Assert.Equal((ErrorCode.GroupIdNotFound, "Group g is not a consumer group."), (heartbeat.ErrorCode, heartbeat.ErrorMessage));
        Assert.Equal(ErrorCode.NonEmptyGroup, _run.Delete("g"));
        Assert.Equal("streams", Assert.Single(_run.List()).GroupType);
    }

    [Theory]
    [InlineData("", -1, 9, ErrorCode.UnknownMemberId)]
    [InlineData("m", 2, 9, ErrorCode.StaleMemberEpoch)]
    [InlineData("m", 3, 9, ErrorCode.None)]
    [InlineData("m", 3, 8, ErrorCode.UnsupportedVersion)]
    [InlineData("other", 3, 9, ErrorCode.UnknownMemberId)]
    public void Its_members_commit_in_their_epoch(string memberId, int epoch, short version, ErrorCode expected)
    {
        Write();
        Assert.Equal(expected, Commit(memberId, epoch, version));
    }

    [Fact]
    public void Silent_members_are_removed_and_the_group_stays()
    {
        Write();
        _run.Reload();
        _run.Advance(_run.Settings.StreamsSessionTimeoutMs - 1);
        Assert.Equal("Stable", Assert.Single(_run.List()).GroupState);
        _run.Advance(1);
        _run.Reload();

        Assert.Equal("Empty", Assert.Single(_run.List()).GroupState);
        Assert.Equal(ErrorCode.GroupIdNotFound, HeartbeatOfConsumer().ErrorCode);
        Assert.Equal(ErrorCode.None, Commit("", -1, 9));
        Assert.Equal(ErrorCode.None, _run.Delete("g"));
        _run.Reload();
        Assert.Empty(_run.List());
    }

    [Fact]
    public void A_classic_group_takes_the_place_of_an_empty_one_and_its_offsets()
    {
        Write();
        Assert.Equal(ErrorCode.None, Commit("m", 3, 9));
        _run.Reload();
        _run.Advance(_run.Settings.StreamsSessionTimeoutMs);

        Assert.Equal(ErrorCode.MemberIdRequired, _run.Join(Join()).RequiredResponse.ErrorCode);
        _run.Reload();

        Assert.Equal("classic", Assert.Single(_run.List()).GroupType);
        Assert.Single(_run.Fetch("g").Topics);
    }

    private static JoinGroupRequest Join() => new()
    {
        GroupId = "g",
        MemberId = "",
        ProtocolType = "consumer",
        SessionTimeoutMs = 10_000,
        Protocols = [new() { Name = "range" }],
    };

    private ErrorCode Commit(string memberId, int epoch, short version) => _run.Commit(
        new()
        {
            GroupId = "g",
            MemberId = memberId,
            GenerationIdOrMemberEpoch = epoch,
            Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 5 }] }],
        },
        version).RequiredResponse.Topics[0].Partitions[0].ErrorCode;

    private ConsumerGroupHeartbeatResponse HeartbeatOfConsumer() => _run.Call<ConsumerGroupHeartbeatResponse>((step, reply) =>
        _run.Shard.ConsumerGroupHeartbeat(
            step, new("c", "/127.0.0.1", 1),
            new() { GroupId = "g", MemberId = "c", RebalanceTimeoutMs = 1_000, SubscribedTopicNames = ["t"], TopicPartitions = [] },
            reply)).RequiredResponse;
    private void Write() => _run.Step(step =>
    {
        step.Write(new(
            new StreamsGroupMemberMetadataKey { GroupId = "g", MemberId = "m" }, new StreamsGroupMemberMetadataValue { ProcessId = "p" }));
        step.Write(new(
            new StreamsGroupMetadataKey { GroupId = "g" }, new StreamsGroupMetadataValue { Epoch = 3, ValidatedTopologyEpoch = 1 }));
        step.Write(new(
            new StreamsGroupTopologyKey { GroupId = "g" },
            new StreamsGroupTopologyValue { Epoch = 1, Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["t"] }] }));
        StreamsGroupTargetAssignmentMemberValue target = new() { ActiveTasks = [new() { SubtopologyId = "0", Partitions = [0, 1] }] };
        step.Write(new(new StreamsGroupTargetAssignmentMemberKey { GroupId = "g", MemberId = "m" }, target));
        step.Write(new(
            new StreamsGroupTargetAssignmentMetadataKey { GroupId = "g" },
            new StreamsGroupTargetAssignmentMetadataValue { AssignmentEpoch = 3 }));
        step.Write(new(
            new StreamsGroupCurrentMemberAssignmentKey { GroupId = "g", MemberId = "m" },
            new StreamsGroupCurrentMemberAssignmentValue { MemberEpoch = 3, PreviousMemberEpoch = 2, State = 1 }));
    });
}
