using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Simulation.Groups;

namespace KafkaCompatBroker.Coordinators.Tests.Groups.Classic;

public sealed class ClassicGroupTests
{
    private readonly ClassicFixture _group = new(new GroupSettings { InitialRebalanceDelayMs = 3_000, MaxSize = 3 });

    private GroupRun Run => _group.Run;

    [Fact]
    public void A_new_member_gets_an_id_first_and_leads_alone_after_the_initial_delay()
    {
        GroupReply<JoinGroupResponse> first = _group.Join("");
        Assert.Equal(ErrorCode.MemberIdRequired, first.RequiredResponse.ErrorCode);
        Assert.StartsWith("client-00000000-0000-abcd-", first.RequiredResponse.MemberId, StringComparison.Ordinal);

        GroupReply<JoinGroupResponse> second = _group.Join(first.RequiredResponse.MemberId);
        Run.Advance(2_999);
        Assert.False(second.HasResponse);
        Run.Advance(1);
        Assert.Equal((first.RequiredResponse.MemberId, 1, "range"),
            (second.RequiredResponse.Leader, second.RequiredResponse.GenerationId, second.RequiredResponse.ProtocolName));
        Assert.Equal("range", ClassicFixture.Text(Assert.Single(second.RequiredResponse.Members).Metadata));
        Assert.Equal("CompletingRebalance", Run.Describe("g").GroupState);

        GroupReply<SyncGroupResponse> sync = _group.Sync(second.RequiredResponse);
        Assert.Equal(first.RequiredResponse.MemberId, ClassicFixture.Text(sync.RequiredResponse.Assignment));
        Assert.Equal("Stable", Run.Describe("g").GroupState);
    }

    [Fact]
    public void A_new_member_extends_the_initial_delay_within_the_rebalance_timeout()
    {
        GroupReply<JoinGroupResponse> first = _group.JoinNew().Reply;
        for (int i = 0; i < 2; i++)
        {
            Run.Advance(2_000);
            _group.JoinNew();
            Run.Advance(1_000);
            Assert.False(first.HasResponse);
        }

        Run.Advance(3_000);
        Assert.Equal(3, first.RequiredResponse.Members.Length);
    }

    [Fact]
    public void Versions_before_four_join_at_once_and_know_no_null_protocol()
    {
        GroupReply<JoinGroupResponse> reply = Run.Join(ClassicFixture.Request(""), version: 3);
        Run.Advance(3_000);
        Assert.Equal(1, reply.RequiredResponse.GenerationId);
        JoinGroupRequest bad = ClassicFixture.Request("");
        bad.Protocols = [];
        Assert.Equal((ErrorCode.InconsistentGroupProtocol, ""), Refusal(Run.Join(bad, version: 3).RequiredResponse));
        Assert.Equal((ErrorCode.InconsistentGroupProtocol, null), Refusal(Run.Join(bad, version: 7).RequiredResponse));
    }

    [Fact]
    public void The_protocol_with_most_votes_that_all_know_wins()
    {
        _group.JoinNew("a", "b", "c");
        _group.JoinNew("b", "a");
        (_, GroupReply<JoinGroupResponse> third) = _group.JoinNew("c", "b", "a");
        Run.Advance(9_000);
        Assert.Equal("b", third.RequiredResponse.ProtocolName);
    }

    [Fact]
    public void Protocols_that_the_group_does_not_know_are_refused()
    {
        _group.JoinNew("a");
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, _group.Join("", null, "b").RequiredResponse.ErrorCode);
        JoinGroupRequest other = ClassicFixture.Request("", null, "a");
        other.ProtocolType = "connect";
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, Run.Join(other).RequiredResponse.ErrorCode);
    }

    [Fact]
    public void A_full_group_refuses_new_members()
    {
        _group.Stable(3);
        Assert.Equal(
            (ErrorCode.GroupMaxSizeReached, ""), (_group.Join("").RequiredResponse.ErrorCode, _group.Join("").RequiredResponse.MemberId));
    }

    [Fact]
    public void A_rebalance_ends_when_the_last_awaited_member_is_refused_as_surplus()
    {
        JoinGroupResponse[] members = _group.Stable(3);
        GroupReply<JoinGroupResponse> leader = _group.Join(members[0].MemberId);
        _group.JoinNew();
        _group.Join(members[1].MemberId);
        Assert.False(leader.HasResponse);

        Assert.Equal(ErrorCode.GroupMaxSizeReached, _group.Join(members[2].MemberId).RequiredResponse.ErrorCode);

        Assert.Equal(3, leader.RequiredResponse.Members.Length);
    }

    [Fact]
    public void Session_timeouts_have_bounds()
    {
        foreach (int timeoutMs in new[] { -1, 5_999, 1_800_001 })
        {
            JoinGroupRequest request = ClassicFixture.Request("");
            request.SessionTimeoutMs = timeoutMs;
            Assert.Equal(ErrorCode.InvalidSessionTimeout, Run.Join(request).RequiredResponse.ErrorCode);
        }
    }

    [Fact]
    public void A_new_member_starts_a_rebalance_and_members_that_do_not_rejoin_are_removed()
    {
        JoinGroupResponse[] old = _group.Stable(2);
        (string third, GroupReply<JoinGroupResponse> reply) = _group.JoinNew();
        Assert.Equal(ErrorCode.RebalanceInProgress, Run.Heartbeat("g", old[0].MemberId, old[0].GenerationId));
        GroupReply<JoinGroupResponse> again = _group.Join(old[0].MemberId);
        for (int i = 0; i < 4; i++)
        {
            Assert.False(again.HasResponse);
            Run.Heartbeat("g", old[1].MemberId, old[1].GenerationId);
            Run.Advance(5_000);
        }

        Assert.Equal([old[0].MemberId, third], again.RequiredResponse.Members.Select(member => member.MemberId));
        Assert.True(reply.HasResponse);
        Assert.Equal(ErrorCode.UnknownMemberId, Run.Heartbeat("g", old[1].MemberId, again.RequiredResponse.GenerationId));
    }

    [Fact]
    public void A_rejoining_leader_starts_a_rebalance_and_an_unchanged_follower_does_not()
    {
        JoinGroupResponse[] members = _group.Stable(2);
        GroupReply<JoinGroupResponse> follower = _group.Join(members[1].MemberId);
        Assert.Equal((members[1].GenerationId, 0), (follower.RequiredResponse.GenerationId, follower.RequiredResponse.Members.Length));
        Assert.False(_group.Join(members[0].MemberId).HasResponse);
        Assert.Equal("PreparingRebalance", Run.Describe("g").GroupState);
    }

    [Fact]
    public void Followers_wait_for_the_assignment_and_a_rebalance_ends_their_wait()
    {
        JoinGroupResponse[] members = _group.Stable(2);
        GroupReply<JoinGroupResponse> leader = _group.Join(members[0].MemberId);
        GroupReply<JoinGroupResponse> follower = _group.Join(members[1].MemberId);
        GroupReply<SyncGroupResponse> sync = _group.Sync(follower.RequiredResponse);
        Assert.False(sync.HasResponse);
        _group.JoinNew();
        Assert.Equal(ErrorCode.RebalanceInProgress, sync.RequiredResponse.ErrorCode);
        Assert.Equal(ErrorCode.RebalanceInProgress, _group.Sync(leader.RequiredResponse).RequiredResponse.ErrorCode);
    }

    [Fact]
    public void A_member_that_does_not_sync_in_time_is_removed()
    {
        JoinGroupResponse[] members = _group.Stable(2);
        GroupReply<JoinGroupResponse> leader = _group.Join(members[0].MemberId);
        GroupReply<JoinGroupResponse> follower = _group.Join(members[1].MemberId);
        _group.Sync(leader.RequiredResponse);
        for (int i = 0; i < 4; i++)
        {
            Run.Heartbeat("g", members[0].MemberId, leader.RequiredResponse.GenerationId);
            Run.Heartbeat("g", members[1].MemberId, follower.RequiredResponse.GenerationId);
            Run.Advance(5_000);
        }

        Assert.Equal([members[0].MemberId], Run.Describe("g").Members.Select(member => member.MemberId));
        Assert.Equal("PreparingRebalance", Run.Describe("g").GroupState);
    }

    [Fact]
    public void A_silent_member_is_removed_after_its_session_and_a_heartbeat_renews_it()
    {
        JoinGroupResponse[] members = _group.Stable(2);
        Run.Advance(9_000);
        Assert.Equal(ErrorCode.None, Run.Heartbeat("g", members[0].MemberId, members[0].GenerationId));
        Run.Advance(1_000);
        Assert.Equal(ErrorCode.RebalanceInProgress, Run.Heartbeat("g", members[0].MemberId, members[0].GenerationId));
        Assert.Equal(ErrorCode.UnknownMemberId, Run.Heartbeat("g", members[1].MemberId, members[1].GenerationId));
    }

    [Fact]
    public void A_commit_renews_the_session_too()
    {
        JoinGroupResponse member = _group.Stable(1)[0];
        Run.Advance(9_000);
        Run.Commit(new OffsetCommitRequest { GroupId = "g", MemberId = member.MemberId, GenerationIdOrMemberEpoch = member.GenerationId });
        Run.Advance(9_000);
        Assert.Equal(ErrorCode.None, Run.Heartbeat("g", member.MemberId, member.GenerationId));
    }

    [Fact]
    public void When_the_last_member_leaves_the_group_is_empty_in_the_next_generation()
    {
        JoinGroupResponse member = _group.Stable(1)[0];
        LeaveGroupResponse left = Run.Leave("g", new() { MemberId = member.MemberId }, new() { MemberId = "who" });
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownMemberId], left.Members.Select(response => response.ErrorCode));
        GroupMetadataValue last = Assert.IsType<GroupMetadataValue>(Run.Log[^1].Record.Value);
        Assert.Equal((2, "test", null, null, 0), (last.Generation, last.ProtocolType, last.Protocol, last.Leader, last.Members.Length));
        Assert.Equal("Empty", Run.Describe("g").GroupState);
    }

    [Fact]
    public void A_pending_member_id_that_is_never_used_expires_and_unblocks_the_rebalance()
    {
        JoinGroupResponse member = _group.Stable(1)[0];
        string ghost = _group.Join("").RequiredResponse.MemberId;
        GroupReply<JoinGroupResponse> again = _group.Join(member.MemberId);
        Assert.False(again.HasResponse);
        Assert.Equal(ErrorCode.UnknownMemberId, Run.Heartbeat("g", ghost, member.GenerationId));
        Run.Advance(10_000);
        Assert.Equal(member.GenerationId + 1, again.RequiredResponse.GenerationId);
    }

    [Fact]
    public void After_a_reload_members_have_their_whole_session_and_their_assignment()
    {
        JoinGroupResponse[] members = _group.Stable(2);
        Run.Advance(9_000);
        Run.Reload();
        Run.Advance(9_000);
        Assert.All(members, member => Assert.Equal(ErrorCode.None, Run.Heartbeat("g", member.MemberId, member.GenerationId)));
        Assert.Equal(members[1].MemberId, ClassicFixture.Text(_group.Sync(members[1]).RequiredResponse.Assignment));
    }

    [Fact]
    public void Waiting_members_get_NOT_COORDINATOR_when_the_coordinator_moves()
    {
        GroupReply<JoinGroupResponse> join = _group.JoinNew().Reply;
        Run.Reload();
        Assert.Equal(ErrorCode.NotCoordinator, join.RequiredResponse.ErrorCode);
    }

    [Fact]
    public void An_assignment_whose_append_fails_is_not_returned_and_may_be_sent_again()
    {
        GroupReply<JoinGroupResponse> join = _group.JoinNew().Reply;
        Run.Advance(3_000);
        Run.FailsToAppend = true;
        Assert.True(_group.Sync(join.RequiredResponse).IsLost);
        Run.FailsToAppend = false;
        Assert.Equal("CompletingRebalance", Run.Describe("g").GroupState);
        Assert.Equal(ErrorCode.None, _group.Sync(join.RequiredResponse).RequiredResponse.ErrorCode);
        Assert.Equal("Stable", Run.Describe("g").GroupState);
    }

    private static (ErrorCode Error, string? ProtocolName) Refusal(JoinGroupResponse response) =>
        (response.ErrorCode, response.ProtocolName);
}
