using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Simulation.Cluster;

namespace KafkaCompatBroker.Simulation.Invariants;

/// <summary>No invariant: notes which of the situations that matter the history gets into.</summary>
internal sealed class SituationsReached(History history) : Invariant(history)
{
    private readonly HashSet<(int Voter, VoterEndpoint Endpoint)> _triedEndpoints = [];

    private Coverage Coverage => History.Coverage;

    public override void Sending(SimulatedNode node, RaftMessage message)
    {
        switch (message)
        {
            case RaftFetchResponse { Diverging: not null }: Coverage.Reach(Point.DivergingEpoch); break;
            case RaftVoteResponse { Error: RaftError.InvalidVoterKey }: Coverage.Reach(Point.VoteForOtherDirectory); break;
            case RaftVoteResponse
            {
                Error: RaftError.None,
                Granted: false
            } when node.Raft is { Role: RoleKind.Follower or RoleKind.Leader }:
                Coverage.Reach(
                    Point.PreVoteRefused); break;
            case RaftVoteResponse { Error: RaftError.None, Granted: false }: Coverage.Reach(Point.VoteRefused); break;
            case AddVoterResponse { Error: RaftError.None, Destination: >= 0 }: Coverage.Reach(Point.JoinedByItself); break;
            case KRaftVersionRequest ask when node.Raft?.Voters.TryGet(ask.Destination, out _) == true:
                _triedEndpoints.Add((ask.Destination, ask.Endpoints[0]));
                break;
        }
    }

    public override void Appended(SimulatedNode node, RaftEntry entry)
    {
        if (entry.Control is VotersChange change
            && change.Voters.Voters.Any(voter => voter.Endpoints is [var first, ..] && _triedEndpoints.Contains((voter.Key.Id, first))))
        {
            Coverage.Reach(Point.VoterUpdated);
        }
    }

    public override void Truncating(SimulatedNode node, long endOffset)
    {
        var cut = node.Disk.Log.Where(entry => entry.BaseOffset >= endOffset).ToList();
        if (cut.Select(entry => entry.Epoch).Distinct().Count() > 1) Coverage.Reach(Point.DivergedOverSeveralEpochs);
        if (cut.Any(entry => entry.Control is VotersChange)) Coverage.Reach(Point.VoterChangeTruncated);
    }

    public override void RoleChanged(SimulatedNode node, RoleKind? before)
    {
        var raft = node.Raft!;
        if (raft.Role == RoleKind.Leader)
        {
            if (History.Nodes.Any(other => other != node && other.Raft is { Role: RoleKind.Leader })) Coverage.Reach(Point.TwoLeaders);
            if (node.PublishedHighWatermark < Committed.EndOffset) Coverage.Reach(Point.LeaderBehindCommitted);
            if (node.Disk.EndOffset > Committed.EndOffset) Coverage.Reach(Point.EarlierEpochCommitted);
        }
        if (before != RoleKind.Leader || raft.Role != RoleKind.Resigned) return;
        Coverage.Reach(raft.Voters.Contains(node.Key) ? Point.CheckQuorumResigned : Point.LeaderRemovedItself);
    }
}
