namespace KafkaCompatBroker.Raft.Tests;

/// <summary>What a voter of three grants, remembers and refuses, message by message.</summary>
public sealed class VoterTests
{
    private static readonly ReplicaKey Local = new(1, new DirectoryId(7, 1));
    private static readonly VoterSet Voters = new(
        Enumerable.Range(1, 3).Select(id => new Voter(new ReplicaKey(id, DirectoryId.Zero), [], 0, 0)));
    private static readonly LogPosition Log = new(2, 1);

    [Fact]
    public void A_vote_is_granted_once_per_epoch_and_sent_after_it_is_persisted()
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        node.Step(NewVoteRequest(2, 5), 0);
        var ready = node.TakeReady();
        Assert.Equal((5, -1, 2), (ready.QuorumState!.LeaderEpoch, ready.QuorumState.LeaderId, ready.QuorumState.Voted!.Value.Id));
        Assert.True(Assert.IsType<RaftVoteResponse>(Assert.Single(ready.Messages)).Granted);
        node.Advance(ready, 0);

        Assert.False(Vote(node, NewVoteRequest(3, 5)));
        Assert.True(Vote(node, NewVoteRequest(2, 5)));
    }

    [Fact]
    public void A_vote_is_remembered_through_a_restart()
    {
        var node = Start(new QuorumStateRecord(5, -1, new ReplicaKey(2, new DirectoryId(7, 2))));
        Assert.False(Vote(node, NewVoteRequest(3, 5)));
        Assert.True(Vote(node, NewVoteRequest(2, 5)));
        // The same id on another disk is another replica (KIP-853).
        Assert.False(Vote(node, NewVoteRequest(2, 5) with { Candidate = new ReplicaKey(2, new DirectoryId(9, 9)) }));
    }

    // The state file of a static quorum has no directory id.
    [Fact]
    public void A_vote_that_was_stored_without_a_directory_id_is_granted_again_after_a_restart()
    {
        var node = Start(new QuorumStateRecord(5, -1, new ReplicaKey(2, DirectoryId.Zero)));
        Assert.True(Vote(node, NewVoteRequest(2, 5)));
        Assert.False(Vote(node, NewVoteRequest(3, 5)));
    }

    [Fact]
    public void A_vote_is_remembered_through_a_failed_pre_vote()
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        Assert.True(Vote(node, NewVoteRequest(2, 5)));
        node.Tick(5_000);
        Assert.Equal(RoleKind.Prospective, node.Role);
        Assert.False(Vote(node, NewVoteRequest(3, 5), 5_000));
        node.Tick(50_000);
        Assert.Equal((RoleKind.Unattached, 5), (node.Role, node.Epoch));
        Assert.False(Vote(node, NewVoteRequest(3, 5), 50_000));
    }

    [Theory]
    [InlineData(5_000, 1, RoleKind.Prospective)]
    [InlineData(5_000, 2, RoleKind.Candidate)]
    [InlineData(10_000, 1, RoleKind.Candidate)]
    public void A_voter_with_a_copied_log_needs_all_pre_votes_at_first(long nowMs, int granting, RoleKind expected)
    {
        RaftLogState copy = new(0, Log.Offset, [new EpochStart(Log.Epoch, 0)], null, null, []) { CandidateEpochMin = 1_000 };
        var node = Start(new QuorumStateRecord(1, -1, null), copy);
        node.Tick(nowMs);
        foreach (var request in Carry(node).OfType<RaftVoteRequest>().Take(granting))
        {
            node.Step(new RaftVoteResponse(request.CorrelationId, request.Destination, 1, RaftError.None, 1, -1, true), nowMs);
        }

        Assert.Equal(expected, node.Role);
    }

    [Theory]
    [InlineData(true, 0, 0, 1, RoleKind.Prospective)]
    [InlineData(true, 5, 0, 1, RoleKind.Prospective)]
    [InlineData(true, 0, 0, 2, RoleKind.Candidate)]
    [InlineData(true, 5, 2, 1, RoleKind.Candidate)]
    [InlineData(false, 0, 0, 1, RoleKind.Candidate)]
    public void A_founder_needs_all_pre_votes_while_its_log_is_empty(bool founds, int epoch, long end, int granting, RoleKind expected)
    {
        const long DayMs = 86_400_000;
        RaftLogState disk = new(0, end, end == 0 ? [] : [new EpochStart(1, 0)], null, null, []);
        RaftNode node = new(new(Local) { FoundsWithAllVoters = founds }, disk, new(epoch, -1, null), Voters, new Random(1), 0);
        node.Tick(DayMs);
        foreach (var request in Carry(node).OfType<RaftVoteRequest>().Take(granting))
        {
            node.Step(new RaftVoteResponse(request.CorrelationId, request.Destination, 1, RaftError.None, epoch, -1, true), DayMs);
        }

        Assert.Equal(expected, node.Role);
    }

    [Theory]
    [InlineData("fetches", 5_000, false)]
    [InlineData("fetches", 10_000, true)]
    [InlineData("asks for a pre-vote", 5_000, false)]
    [InlineData("resigns", 5_000, false)]
    [InlineData("names this node as the leader", 5_000, false)]
    [InlineData("fetches from offset 0", 5_000, true)]
    [InlineData("fetches as an observer", 5_000, true)]
    public void Empty_logs_elect_nobody_for_a_while_after_a_voter_has_shown_records(string third, long nowMs, bool elects)
    {
        var node = Start(new QuorumStateRecord(1, -1, null), new(0, 0, [], null, null, []));
        node.Tick(0);
        var discovery = Carry(node).OfType<RaftFetchRequest>().Single();
        RaftFetchRequest fetch = new(1, 3, 1, new(3, new DirectoryId(7, 3)), 1, Log, 0, 0);
        node.Step(
            third switch
            {
                "fetches" => fetch,
                "fetches from offset 0" => fetch with { Position = new(0, 0) },
                "fetches as an observer" => fetch with { Source = 9, Replica = new(9, new DirectoryId(7, 9)) },
                "asks for a pre-vote" => NewVoteRequest(3, 1) with { PreVote = true },
                "resigns" => new RaftEndQuorumEpochRequest(1, 3, 1, 1, [Local]),
                _ => new RaftFetchResponse(discovery.CorrelationId, discovery.Destination, 1, RaftError.NotLeaderOrFollower, 1, 1),
            },
            0);
        Carry(node);

        Assert.Equal(elects, Vote(node, NewVoteRequest(2, 1) with { LastLog = new(0, 0), PreVote = true }, nowMs));
        node.Tick(nowMs);
        var request = Carry(node).OfType<RaftVoteRequest>().First();
        node.Step(new RaftVoteResponse(request.CorrelationId, request.Destination, 1, RaftError.None, 1, -1, true), nowMs);
        Assert.Equal(elects ? RoleKind.Candidate : RoleKind.Unattached, node.Role);
        Assert.Equal(elects, Vote(node, NewVoteRequest(2, 3) with { LastLog = new(0, 0) }, nowMs));
        Assert.True(Vote(node, NewVoteRequest(3, 4), nowMs));
    }

    [Fact]
    public void The_largest_timeouts_begin_no_election_and_end_no_leadership_early()
    {
        const long LateMs = 2L * int.MaxValue;
        RaftOptions options = new(Local) { ElectionTimeoutMs = int.MaxValue, FetchTimeoutMs = int.MaxValue };
        RaftNode node = new(options, new(0, 0, [], null, null, []), new(1, -1, null), Voters, new Random(1), 0);
        node.Tick(int.MaxValue - 1);
        Assert.Equal(RoleKind.Unattached, node.Role);

        node.Tick(LateMs);
        while (Carry(node).OfType<RaftVoteRequest>().FirstOrDefault() is { } vote)
        {
            node.Step(new RaftVoteResponse(vote.CorrelationId, vote.Destination, 1, RaftError.None, vote.Epoch, -1, true), LateMs);
        }

        node.Tick(LateMs + int.MaxValue);
        Assert.Equal(RoleKind.Leader, node.Role);
    }

    [Fact]
    public void A_request_for_a_vote_names_the_directory_of_the_voter_only_if_that_is_known()
    {
        ReplicaKey[] keys = [Local, new(2, new DirectoryId(7, 2)), new(3, DirectoryId.Zero)];
        RaftLogState disk = new(0, Log.Offset, [new EpochStart(Log.Epoch, 0)], null, null, []);
        RaftNode node = new(
            new RaftOptions(Local), disk, new(1, -1, null), new(keys.Select(key => new Voter(key, [], 0, 0))), new Random(1), 0);
        node.Tick(5_000);

        Assert.Equal([keys[1], null], Carry(node).OfType<RaftVoteRequest>().OrderBy(each => each.Destination).Select(each => each.Voter));
    }

    [Fact]
    public void A_candidate_has_voted_for_itself()
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        node.Tick(5_000);
        foreach (var request in Carry(node).OfType<RaftVoteRequest>().Where(request => request.PreVote))
        {
            node.Step(new RaftVoteResponse(request.CorrelationId, request.Destination, 1, RaftError.None, 1, -1, true), 5_000);
        }

        Assert.Equal((RoleKind.Candidate, 2), (node.Role, node.Epoch));
        Assert.False(Vote(node, NewVoteRequest(3, 2), 5_000));
        Assert.True(Vote(node, NewVoteRequest(3, 3), 5_000));
    }

    [Fact]
    public void A_candidate_with_a_rival_does_not_wait_for_an_unresponsive_voter()
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        var nowMs = 5_000L;
        for (var contest = 0; contest < 8; contest++)
        {
            node.Tick(nowMs);
            Assert.Equal(RoleKind.Prospective, node.Role);
            foreach (var request in Carry(node).OfType<RaftVoteRequest>().Where(request => request is { PreVote: true, Destination: 2 }))
            {
                node.Step(new RaftVoteResponse(request.CorrelationId, 2, 1, RaftError.None, node.Epoch, -1, true), nowMs);
            }

            Assert.Equal(RoleKind.Candidate, node.Role);
            foreach (var request in Carry(node).OfType<RaftVoteRequest>().Where(request => request is { PreVote: false, Destination: 2 }))
            {
                node.Step(new RaftVoteResponse(request.CorrelationId, 2, 1, RaftError.None, node.Epoch, -1, false), nowMs);
            }

            // Longer every time, so that the rivals come to stand at different times, and never longer than configured.
            var pauseMs = node.DeadlineMs - nowMs;
            var mostMs = Math.Min(1_000, 100 << contest);
            Assert.InRange(pauseMs, mostMs / 2, mostMs);
            nowMs = node.DeadlineMs;
        }
    }

    [Fact]
    public void A_rejected_pre_vote_is_soon_retried_when_a_voter_does_not_respond()
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        node.Tick(5_000);
        foreach (var request in Carry(node).OfType<RaftVoteRequest>().Where(request => request is { PreVote: true, Destination: 2 }))
        {
            node.Step(new RaftVoteResponse(request.CorrelationId, 2, 1, RaftError.None, node.Epoch, -1, false), 5_000);
        }

        Assert.Equal((RoleKind.Prospective, 1), (node.Role, node.Epoch));
        Assert.InRange(node.DeadlineMs, 5_050, 5_100);
        node.Tick(node.DeadlineMs);
        Assert.Equal((RoleKind.Unattached, 1), (node.Role, node.Epoch));
    }

    [Fact]
    public void A_voter_that_knows_the_leader_of_an_epoch_grants_no_vote_in_it_even_after_losing_the_leader()
    {
        var node = Start(new QuorumStateRecord(5, 2, null));
        Assert.False(Vote(node, NewVoteRequest(3, 5)));
        node.Tick(10_000);
        Assert.Equal(RoleKind.Prospective, node.Role);
        Assert.False(Vote(node, NewVoteRequest(3, 5), 10_000));
        Assert.True(Vote(node, NewVoteRequest(3, 6), 10_000));
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(99, 0, false)]
    [InlineData(2, 1, true)]
    [InlineData(1, 2, true)]
    public void A_vote_needs_a_log_that_is_complete(long offset, int epoch, bool granted)
    {
        var node = Start(new QuorumStateRecord(1, -1, null));
        Assert.Equal(granted, Vote(node, NewVoteRequest(2, 5) with { LastLog = new LogPosition(offset, epoch) }));
        Assert.Equal(5, node.Epoch);
    }

    [Fact]
    public void A_pre_vote_is_no_vote()
    {
        var node = Start(new QuorumStateRecord(5, -1, null));
        Carry(node);
        Assert.True(Vote(node, NewVoteRequest(2, 5) with { PreVote = true }));
        Assert.True(Vote(node, NewVoteRequest(3, 5) with { PreVote = true }));
        Assert.Equal(5, node.Epoch);
        Assert.True(Vote(node, NewVoteRequest(3, 5)));
    }

    [Fact]
    public void A_follower_that_hears_its_leader_refuses_a_pre_vote()
    {
        var node = Start(new QuorumStateRecord(5, 2, null));
        Assert.True(Vote(node, NewVoteRequest(3, 5) with { PreVote = true }));

        node = Start(new QuorumStateRecord(5, 2, null));
        Respond(node, fetch => fetch);
        Assert.False(Vote(node, NewVoteRequest(3, 5) with { PreVote = true }));
        Assert.Equal(2, node.LeaderId);
    }

    [Fact]
    public void A_restarted_leader_does_not_lead_its_old_epoch()
    {
        var node = Start(new QuorumStateRecord(5, 1, null));
        Assert.Equal((RoleKind.Resigned, 5), (node.Role, node.Epoch));
        Assert.Null(node.Propose(1, new byte[1]));
        Assert.All(Carry(node), message =>
            Assert.Equal([2, 3], Assert.IsType<RaftEndQuorumEpochRequest>(message).PreferredSuccessors.Select(static key => key.Id)));
        node.Tick(5_000);
        Assert.Equal((RoleKind.Unattached, 6), (node.Role, node.Epoch));
    }

    [Fact]
    public void An_epoch_in_the_log_counts_even_when_the_saved_state_is_behind()
    {
        var node = Start(null, new RaftLogState(0, 5, [new EpochStart(1, 0), new EpochStart(7, 3)], null, null, []));
        Assert.Equal(7, node.Epoch);
        Assert.False(Vote(node, NewVoteRequest(2, 6) with { LastLog = new LogPosition(9, 5) }));
    }

    [Fact]
    public void A_follower_accepts_no_gap_and_no_batch_of_a_later_epoch()
    {
        var node = Start(new QuorumStateRecord(5, 2, null));
        foreach (var entry in new RaftEntry[] { new(3, 1, 5, default), new(1, 1, 5, default), new(2, 1, 6, default),
            new(2, 0, 5, default) })
        {
            Respond(node, fetch => fetch with { HighWatermark = 9, Entries = [entry] });
            Assert.Equal(2, node.EndOffset);
        }
        Respond(node, fetch => fetch with { HighWatermark = 3, Entries = [new RaftEntry(2, 2, 5, new byte[1])] });
        Assert.Equal((4, 3), (node.EndOffset, node.HighWatermark));
    }

    [Fact]
    public void A_follower_is_ahead_of_a_leader_that_lacks_the_epoch_of_its_snapshot()
    {
        LogPosition snapshot = new(4, 3);
        var node = Start(new QuorumStateRecord(5, 2, null), new RaftLogState(4, 6, [new EpochStart(3, 4)], snapshot, snapshot, []));
        Respond(node, fetch => fetch with { Diverging = new LogPosition(9, 2) });
        Assert.Equal((true, 6), (node.IsAheadOfLeader, node.EndOffset));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void A_voter_is_ahead_of_a_second_leader_of_its_epoch(int leaderId, bool isAhead)
    {
        var node = Start(new QuorumStateRecord(5, 2, null));
        node.Tick(5_000);
        var request = Carry(node).OfType<RaftVoteRequest>().Single(vote => vote.Destination == leaderId);
        node.Step(new RaftVoteResponse(request.CorrelationId, leaderId, 1, RaftError.None, 5, leaderId, Granted: false), 5_000);
        Assert.Equal(isAhead, node.IsAheadOfLeader);
    }

    [Fact]
    public void A_follower_truncates_to_the_end_of_the_last_common_epoch()
    {
        var node = Start(
            new QuorumStateRecord(5, 2, null), new RaftLogState(0, 6, [new EpochStart(1, 0), new EpochStart(3, 2)], null, null, []));
        Respond(node, fetch => fetch with { Diverging = new LogPosition(4, 2) });
        Assert.Equal(2, node.EndOffset);
        node = Start(
            new QuorumStateRecord(5, 2, null), new RaftLogState(0, 6, [new EpochStart(1, 0), new EpochStart(3, 2)], null, null, []));
        Respond(node, fetch => fetch with { Diverging = new LogPosition(4, 3) });
        Assert.Equal(4, node.EndOffset);
    }

    [Fact]
    public void Committed_records_are_never_truncated()
    {
        var node = Start(new QuorumStateRecord(5, 2, null));
        Respond(node, fetch => fetch with { HighWatermark = 2 });
        Respond(node, fetch => fetch with { Diverging = new LogPosition(1, 1) });
        Assert.Equal((2, 2), (node.EndOffset, node.HighWatermark));
    }

    /// <summary>Responds to the follower's next fetch. Another fetch follows each response, at once or after a backoff.</summary>
    private static void Respond(RaftNode node, Func<RaftFetchResponse, RaftFetchResponse> change)
    {
        for (var nowMs = 0; nowMs < 1_900; nowMs += 50)
        {
            if (Carry(node).OfType<RaftFetchRequest>().LastOrDefault() is { } request)
            {
                node.Step(change(new RaftFetchResponse(request.CorrelationId, 2, 1, RaftError.None, 5, 2)), nowMs);
                return;
            }
            node.Tick(nowMs);
        }
        Assert.Fail("The follower does not fetch.");
    }

    private static RaftNode Start(QuorumStateRecord? saved, RaftLogState? disk = null) =>
        new(new RaftOptions(Local), disk
            ?? new RaftLogState(0, Log.Offset, [new EpochStart(Log.Epoch, 0)], null, null, []), saved, Voters, new Random(1), 0);

    private static RaftVoteRequest NewVoteRequest(int candidate, int epoch) =>
        new(1, candidate, 1, epoch, new ReplicaKey(candidate, new DirectoryId(7, (ulong)candidate)), null, Log, false);

    private static bool Vote(RaftNode node, RaftVoteRequest request, long nowMs = 0)
    {
        node.Step(request, nowMs);
        return Carry(node).OfType<RaftVoteResponse>().Single().Granted;
    }

    internal static List<RaftMessage> Carry(RaftNode node)
    {
        var sent = new List<RaftMessage>();
        while (node.HasReady)
        {
            var ready = node.TakeReady();
            sent.AddRange(ready.Messages);
            node.Advance(ready, 0);
        }
        return sent;
    }
}
