using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class OwnDiskWaitsTests
{
    [Theory]
    [InlineData(2_000, 0, 3)]
    [InlineData(2_000, 5_000, 3)]
    [InlineData(int.MaxValue, 100, 3)]
    [InlineData(500, 100, 0)]
    [InlineData(100, 100, 0)]
    public void A_silent_leader_is_given_up_after_the_timeout_and_the_time_of_a_few_syncs(int timeoutMs, int syncMs, int probes)
    {
        (RaftNode node, OwnDiskWaits waits) = Follower(timeoutMs);
        (long nowMs, long probeEndMs, int probed) = (0, long.MaxValue, 0);
        while (node.Role == RoleKind.Follower)
        {
            nowMs = Math.Min(node.DeadlineMs, Math.Min(probeEndMs, waits.ProbeDueMs(node)));
            waits.CountProbe(node, nowMs);
            node.Tick(nowMs);
            if (nowMs == probeEndMs)
            {
                waits.ProbeEnded(nowMs);
                probeEndMs = long.MaxValue;
            }
            else if (nowMs >= waits.ProbeDueMs(node))
            {
                Assert.InRange(++probed, 1, probes);
                waits.ProbeBegan(nowMs);
                probeEndMs = nowMs + syncMs;
            }
        }

        Assert.Equal((probes, (long)timeoutMs + (probes * syncMs)), (probed, nowMs));
    }

    [Fact]
    public void A_write_during_a_probe_counts_once()
    {
        (RaftNode node, OwnDiskWaits waits) = Follower(2_000);
        waits.ProbeBegan(1_000);
        waits.CountProbe(node, 1_100);
        waits.Count(node, 1_100, 1_500);
        waits.CountProbe(node, 1_700);

        Assert.Equal(2_700, node.SilenceDeadlineMs);
    }

    [Theory]
    [InlineData(1_999, false)]
    [InlineData(2_000, true)]
    public void A_slow_disk_does_not_delay_the_pre_vote_for_another_voter(long nowMs, bool isGranted)
    {
        (RaftNode node, OwnDiskWaits waits) = Follower(2_000);
        waits.Count(node, 0, 1_500);

        node.Step(new RaftVoteRequest(1, 3, 1, 5, new ReplicaKey(3, default), null, default, PreVote: true), nowMs);

        Assert.Equal(RoleKind.Follower, node.Role);
        Assert.Equal(isGranted, node.TakeReady().Messages.OfType<RaftVoteResponse>().Single().Granted);
    }

    [Fact]
    public void A_voter_that_has_refused_a_pre_vote_keeps_to_the_plain_timeout()
    {
        (RaftNode node, OwnDiskWaits waits) = Follower(2_000);
        waits.Count(node, 0, 1_500);
        node.Step(new RaftVoteRequest(1, 3, 1, 5, new ReplicaKey(3, default), null, default, PreVote: true), 1_500);
        waits.Count(node, 1_500, 2_000);

        node.Tick(2_000);

        Assert.Equal(RoleKind.Prospective, node.Role);
    }

    [Fact]
    public void A_leader_that_is_cut_off_resigns_although_it_always_waits_for_its_disk()
    {
        (RaftNode node, OwnDiskWaits waits) = Follower(2_000);
        node.Tick(2_000);
        while (node.Role != RoleKind.Leader)
        {
            Ready ready = node.TakeReady();
            node.Advance(ready, 2_000);
            RaftVoteRequest vote = ready.Messages.OfType<RaftVoteRequest>().Last(static request => request.Destination == 3);
            node.Step(new RaftVoteResponse(vote.CorrelationId, 3, 1, RaftError.None, node.Epoch, -1, Granted: true), 2_000);
        }

        for (long nowMs = 3_000; nowMs <= 14_000; nowMs += 1_000)
        {
            Assert.Equal(RoleKind.Leader, node.Role);
            waits.Count(node, nowMs - 1_000, nowMs);
            node.Tick(nowMs);
        }

        Assert.Equal(RoleKind.Resigned, node.Role);
    }

    // Node 1, which has heard from its leader at the time 0.
    private static (RaftNode Node, OwnDiskWaits Waits) Follower(int timeoutMs)
    {
        RaftOptions options = new(new ReplicaKey(1, default)) { FetchTimeoutMs = timeoutMs, RequestTimeoutMs = timeoutMs };
        VoterSet voters = new(Enumerable.Range(1, 3).Select(static id => new Voter(new ReplicaKey(id, default), [], 0, 0)));
        RaftNode node = new(options, new RaftLogState(0, 0, [], null, null, []), new QuorumStateRecord(5, 2, null), voters, new(1), 0);
        node.Tick(0);
        Ready ready = node.TakeReady();
        node.Advance(ready, 0);
        node.Step(new RaftFetchResponse(ready.Messages[0].CorrelationId, 2, 1, RaftError.None, 5, 2), 0);
        return (node, new(options));
    }
}
