using static KafkaCompatBroker.Raft.Tests.VoterTests;

namespace KafkaCompatBroker.Raft.Tests;

/// <summary>Whom voter 1 supports after a restore or an accepted loss. Voter 2 has the same log, and voter 3 may have more.</summary>
public sealed class DoubtfulStartTests
{
    private const int JumpedEpoch = 1_000;

    private static readonly LogPosition Own = new(2, 1), Newer = new(3, 1);

    private static readonly RaftLogState Disk =
        new(0, Own.Offset, [new EpochStart(Own.Epoch, 0)], null, null, []) { CandidateEpochMin = JumpedEpoch, VoterIds = [2, 3] };

    [Theory]
    [InlineData("is silent", 9_999, false)]
    [InlineData("is silent", 10_000, true)]
    [InlineData("fetches with the same log", 2_000, true)]
    [InlineData("fetches with a newer log", 2_000, false)]
    [InlineData("asks with a newer log", 19_999, false)]
    [InlineData("asks with a newer log", 20_000, true)]
    [InlineData("is an observer with a newer log", 10_000, true)]
    public void It_neither_votes_for_its_own_log_nor_stands_with_it_while_a_newer_one_may_come(string third, long nowMs, bool supports)
    {
        // The log names the third voter, or only the records that it lacks do.
        foreach (int namedVoters in (int[])[3, 2])
        {
            RaftNode node = Start(namedVoters);
            if (third != "is silent")
            {
                int id = third.Contains("observer", StringComparison.Ordinal) ? 9 : 3;
                LogPosition end = third.Contains("newer", StringComparison.Ordinal) ? Newer : Own;
                bool asks = third.StartsWith("asks", StringComparison.Ordinal);
                node.Step(asks ? PreVote(id, end) : new RaftFetchRequest(1, id, 1, KeyOf(id), 1, end, 0, 0), 0);
                Carry(node);
            }

            Assert.Equal(supports, Grants(node, PreVote(2, Own), nowMs));
            node.Tick(nowMs);
            RaftVoteRequest request = Carry(node).OfType<RaftVoteRequest>().First();
            node.Step(new RaftVoteResponse(request.CorrelationId, 2, 1, RaftError.None, 1, -1, true), nowMs);
            Assert.Equal(supports, node.Role == RoleKind.Candidate);

            // A high epoch would depose the leader of the voters that this log has forgotten.
            if (supports) Assert.Equal(namedVoters == 3 ? JumpedEpoch : 2, node.Epoch);
        }
    }

    [Fact]
    public void The_newest_log_gets_its_vote_once_all_voters_have_shown_theirs()
    {
        RaftNode node = Start(namedVoters: 3);

        Assert.False(Grants(node, PreVote(3, Newer), 0));
        Assert.False(Grants(node, PreVote(2, Own), 0));
        Assert.True(Grants(node, PreVote(3, Newer), 0));
    }

    [Fact]
    public void The_voters_that_its_log_lacks_stay_stored_for_the_next_start()
    {
        VoterSet recorded = VotersUpTo(2);
        RaftLogState disk = Disk with { RecordedVoters = [(0, recorded)] };
        RaftNode node = new(new(KeyOf(1)), disk, new(1, -1, null), recorded, new Random(1), 0);

        Assert.Null(node.TakeReady().VoterIds);
    }

    [Theory]
    [InlineData(19_999, false)]
    [InlineData(20_000, true)]
    public void A_long_election_timeout_extends_the_wait_to_twenty_seconds_at_most(long nowMs, bool grants) =>
        Assert.Equal(grants, Grants(Start(namedVoters: 3, electionTimeoutMs: 7_000), PreVote(2, Own), nowMs));

    private static ReplicaKey KeyOf(int id) => new(id, new DirectoryId(7, (ulong)id));

    private static RaftVoteRequest PreVote(int id, LogPosition end) => new(1, id, 1, 1, KeyOf(id), null, end, PreVote: true);

    private static VoterSet VotersUpTo(int lastId) => new(Enumerable.Range(1, lastId).Select(static id => new Voter(KeyOf(id), [], 0, 0)));

    private static RaftNode Start(int namedVoters, int electionTimeoutMs = 1_000) =>
        new(new(KeyOf(1)) { ElectionTimeoutMs = electionTimeoutMs }, Disk, new(1, -1, null), VotersUpTo(namedVoters), new Random(1), 0);

    private static bool Grants(RaftNode node, RaftVoteRequest request, long nowMs)
    {
        node.Step(request, nowMs);
        return Carry(node).OfType<RaftVoteResponse>().Single().Granted;
    }
}
