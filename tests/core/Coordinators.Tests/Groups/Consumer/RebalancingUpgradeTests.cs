using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Simulation.Groups;
using static KafkaCompatBroker.Simulation.Groups.EmbeddedProtocol;

namespace KafkaCompatBroker.Coordinators.Tests.Groups.Consumer;

/// <summary>Upgrades and downgrades of a group whose assignment is not final. The simulation tries other orders of these events.</summary>
public sealed class RebalancingUpgradeTests
{
    private const string Sticky = "cooperative-sticky", Range = "range";

    private static readonly int[] Every = [0, 1, 2, 3];

    private readonly ConsumerRun _run = new();

    public RebalancingUpgradeTests() => _run.SetTopic("t", 4);

    [Fact]
    public void An_interrupted_rebalance_keeps_the_last_assignment()
    {
        string first = SoleMember();
        JoinLater("");

        // The member reports no partitions, so only the assignment shows what it may be reading.
        JoinLater(first);
        Assert.Equal("CompletingRebalance", _run.DescribeClassic().GroupState);
        JoinLater("");

        Assert.Empty(Upgrade());
    }

    [Fact]
    public void A_moving_partition_waits_until_its_owner_has_revoked_it()
    {
        string first = SoleMember();
        Func<JoinGroupResponse?> second = JoinLater("");
        JoinLater(first, Every);
        Sync(first, 2, Sticky, (first, [0]), (second()!.MemberId, []));

        Assert.Empty(Upgrade());
        _run.Reload();
        Assert.Equal(ErrorCode.RebalanceInProgress, _run.Heartbeat(first, 2));
        Assert.Equal("t[0]", Decode(Sync(first, JoinLater(first, Every)()!.GenerationId, Sticky).Assignment));
        Assert.Empty(Upgrade());
        JoinLater(first, [0]);
        Assert.NotEmpty(Upgrade());
    }

    [Fact]
    public void An_assignment_wins_over_an_outdated_report()
    {
        string first = SoleMember();
        Func<JoinGroupResponse?> second = JoinLater("", instanceId: "i");
        JoinLater(first, Every);
        Sync(first, 2, Sticky, (first, [0, 1]), (second()!.MemberId, [2, 3]));

        Assert.Equal([2, 3], Upgrade("i"));
        Assert.Equal(("Stable", ErrorCode.None), (_run.Describe().GroupState, _run.Heartbeat(first, 2)));
    }

    [Fact]
    public void A_member_rejoins_to_lose_a_partition_that_was_assigned_twice()
    {
        string first = SoleMember("i");
        Func<JoinGroupResponse?> second = JoinLater("");
        JoinLater(first, instanceId: "i");
        Sync(first, 2, Sticky, (first, [0, 1]), (second()!.MemberId, [1, 2, 3]));

        Assert.Equal([0, 1], Upgrade("i"));
        Assert.Equal(ErrorCode.RebalanceInProgress, _run.Heartbeat(second()!.MemberId, 2));
    }

    [Fact]
    public void A_static_member_that_upgrades_a_rebalancing_group_shares_with_the_member_that_was_joining()
    {
        SoleMember("i");
        JoinLater("");

        Assert.Equal(2, Upgrade("i").Length);
    }

    [Fact]
    public void A_static_member_that_upgrades_a_stable_group_gets_the_partitions_that_nobody_has()
    {
        SoleMember("i");
        _run.SetTopic("t", 5);

        Assert.Equal([0, 1, 2, 3, 4], Upgrade("i"));
    }

    [Fact]
    public void A_member_syncs_with_the_protocol_that_the_classic_group_selected()
    {
        string first = JoinLater("", assignors: [Range, Sticky])()!.MemberId;
        JoinLater("", instanceId: "i");
        Assert.Equal(Sticky, JoinLater(first, assignors: [Range, Sticky])()!.ProtocolName);

        Upgrade("i");

        Assert.Equal(ErrorCode.RebalanceInProgress, Sync(first, 2, Sticky).ErrorCode);
        int epoch = JoinLater(first, assignors: [Range, Sticky])()!.GenerationId;
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, Sync(first, epoch, "unknown").ErrorCode);
    }

    [Fact]
    public void A_member_gets_its_assignment_with_the_selected_protocol_after_the_upgrade_of_a_stable_group()
    {
        string first = SoleMember("i");
        Func<JoinGroupResponse?> second = JoinLater("", assignors: [Range, Sticky]);
        JoinLater(first, instanceId: "i");
        Sync(first, 2, Sticky, (first, [0, 1]), (second()!.MemberId, [2, 3]));

        Upgrade("i");

        Assert.Equal("t[2,3]", Decode(Sync(second()!.MemberId, 2, Sticky).Assignment));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_sync_that_crosses_a_downgrade_to_another_protocol_makes_the_member_rejoin(bool reloads, bool upgradesAgain)
    {
        Upgrade();
        JoinLater("");
        JoinGroupResponse joined = JoinLater("", assignors: [Range, Sticky])()!;
        Assert.Equal(Range, joined.ProtocolName);

        _run.Send(ConsumerRun.Leave("m"));
        if (reloads) _run.Reload();
        if (upgradesAgain) Upgrade();

        Assert.Equal(ErrorCode.RebalanceInProgress, Sync(joined.MemberId, joined.GenerationId, Range).ErrorCode);
    }

    [Fact]
    public void A_static_member_that_downgrades_the_group_to_a_protocol_that_it_does_not_prefer_rejoins()
    {
        string first = SoleMember("i");
        Func<JoinGroupResponse?> second = JoinLater("");
        JoinLater(first, instanceId: "i");
        Sync(first, 2, Sticky, (first, [0, 1]), (second()!.MemberId, [2, 3]));
        Upgrade("i");

        JoinGroupResponse joined = JoinLater("", instanceId: "i", assignors: [Range, Sticky])()!;

        Assert.Equal(ErrorCode.RebalanceInProgress, Sync(joined.MemberId, joined.GenerationId, joined.ProtocolName!).ErrorCode);
    }

    [Fact]
    public void A_second_upgrade_knows_what_the_members_read_at_the_downgrade()
    {
        SoleMember();
        Upgrade();
        _run.Send(ConsumerRun.Leave("m"));

        // The first member has not rejoined, so it still reads every partition.
        Assert.Empty(Upgrade());
    }

    [Fact]
    public void A_static_member_that_downgrades_the_group_gets_no_partition_that_another_member_still_reads()
    {
        SoleMember();
        Assert.Empty(Upgrade("i"));

        JoinGroupResponse joined = JoinLater("", instanceId: "i")()!;

        Assert.Equal(ErrorCode.RebalanceInProgress, Sync(joined.MemberId, joined.GenerationId, Sticky).ErrorCode);
    }

    [Fact]
    public void A_new_coordinator_repeats_the_rebalance_of_a_downgrade()
    {
        Upgrade();
        JoinGroupResponse joined = JoinLater("")()!;
        _run.Send(ConsumerRun.Leave("m"));

        _run.Reload();

        Assert.Equal(ErrorCode.RebalanceInProgress, _run.Heartbeat(joined.MemberId, joined.GenerationId));
        int generation = JoinLater(joined.MemberId)()!.GenerationId;
        Assert.Equal("t[0,1,2,3]", Decode(Sync(joined.MemberId, generation, Sticky, (joined.MemberId, Every)).Assignment));
        _run.Reload();
        Assert.Equal(ErrorCode.None, _run.Heartbeat(joined.MemberId, generation));
    }

    [Fact]
    public void A_joining_member_need_not_offer_the_protocol_of_the_last_generation()
    {
        Assert.Equal(Range, JoinLater("", assignors: [Range, Sticky])()!.ProtocolName);
        JoinLater("");

        Assert.NotEmpty(Upgrade());
    }

    [Fact]
    public void Heartbeats_of_classic_members_update_the_assignment_of_a_group_without_other_members()
    {
        _run.Settings = _run.Settings with { ConsumerMigrationPolicy = GroupMigrationPolicy.Upgrade };
        string member = SoleMember();
        Upgrade();
        Assert.Equal("t[0,1]", Rejoin(1, out int epoch));

        _run.Send(ConsumerRun.Leave("m"));
        Assert.Equal("t[0,1,2,3]", Rejoin(epoch, out epoch));
        _run.SetTopic("t", 5);
        Assert.Equal("t[0,1,2,3,4]", Rejoin(epoch, out epoch));

        int logLength = _run.LogLength;
        Assert.Equal((ErrorCode.None, logLength), (_run.Heartbeat(member, epoch), _run.LogLength));

        string Rejoin(int generation, out int next)
        {
            Assert.Equal(ErrorCode.RebalanceInProgress, _run.Heartbeat(member, generation));
            next = JoinLater(member)()!.GenerationId;
            return Decode(Sync(member, next, Sticky).Assignment);
        }
    }

    /// <summary>Joins with the consumer protocol, and returns the partitions that the member may read.</summary>
    private int[] Upgrade(string? instanceId = null)
    {
        ConsumerGroupHeartbeatRequest join = ConsumerRun.Join("m", "t");
        join.InstanceId = instanceId;
        ConsumerGroupHeartbeatResponse response = _run.Send(join);
        Assert.Equal((ErrorCode.None, null), (response.ErrorCode, response.ErrorMessage));
        return [.. response.Assignment!.TopicPartitions.SelectMany(static topic => topic.Partitions)];
    }

    private string SoleMember(string? instanceId = null)
    {
        string member = JoinLater("", instanceId: instanceId)()!.MemberId;
        Assert.Equal(ErrorCode.None, Sync(member, 1, Sticky, (member, Every)).ErrorCode);
        return member;
    }

    private Func<JoinGroupResponse?> JoinLater(string memberId, int[]? owned = null, string? instanceId = null, string[]? assignors = null)
    {
        byte[] metadata = Subscription("t", ("t", owned ?? []));
        JoinGroupRequest request = new()
        {
            GroupId = "g",
            MemberId = memberId,
            GroupInstanceId = instanceId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = 20_000,
            Protocols = Array.ConvertAll(
                assignors ?? [Sticky], name => new JoinGroupRequest.JoinGroupRequestProtocol { Name = name, Metadata = metadata }),
        };
        if (memberId.Length == 0 && instanceId is null) request.MemberId = _run.Join(request)!.MemberId;
        Func<JoinGroupResponse?> response = _run.JoinLater(request);
        _run.Settle();
        return response;
    }

    private SyncGroupResponse Sync(string memberId, int generation, string protocol, params (string Id, int[] Partitions)[] assignments) =>
        _run.Sync(new()
        {
            GroupId = "g",
            MemberId = memberId,
            GenerationId = generation,
            ProtocolType = "consumer",
            ProtocolName = protocol,
            Assignments = Array.ConvertAll(assignments, static each =>
                new SyncGroupRequest.SyncGroupRequestAssignment { MemberId = each.Id, Assignment = Encode(("t", each.Partitions)) }),
        })!;
}
