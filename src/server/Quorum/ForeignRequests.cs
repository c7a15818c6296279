using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Rejects quorum requests from unknown nodes, or with absurd epochs, that would depose a leader or exhaust the epochs. Kafka accepts them,
/// and a forged one ends its process.
/// </summary>
internal static class ForeignRequests
{
    /// <summary>No quorum holds this many elections. A higher epoch is forged, and its successors would overflow.</summary>
    private const int EpochMax = int.MaxValue / 2;

    /// <summary>The response to a request that must not reach the core; null if the request may.</summary>
    public static RaftResponse? Refuse(RaftMessage request, RaftNode node) => request switch
    {
        RaftVoteRequest vote when vote.Epoch > EpochMax =>
            new RaftVoteResponse(
                vote.CorrelationId, vote.Destination, vote.Source, RaftError.InvalidRequest, node.Epoch, node.LeaderId, false),
        RaftVoteRequest vote when IsDisturbance(vote, node) =>
            new RaftVoteResponse(vote.CorrelationId, vote.Destination, vote.Source, RaftError.None, node.Epoch, node.LeaderId, false),
        RaftBeginQuorumEpochRequest begin when Check(begin.Source, begin.Epoch, node) is var error and not RaftError.None =>
            new RaftBeginQuorumEpochResponse(begin.CorrelationId, begin.Destination, begin.Source, error, node.Epoch, node.LeaderId),
        RaftEndQuorumEpochRequest end when Check(end.Source, end.Epoch, node) is var error and not RaftError.None =>
            new RaftEndQuorumEpochResponse(end.CorrelationId, end.Destination, end.Source, error, node.Epoch, node.LeaderId),
        _ => null,
    };

    // Without a leader, a voter that this node does not know yet may be the only one that can lead. While there is a leader, its candidacy
    // is not needed.
    private static bool IsDisturbance(RaftVoteRequest vote, RaftNode node) =>
        vote.Epoch > node.Epoch && node.Role is (RoleKind.Leader or RoleKind.Follower) && !node.Voters.Ids.Contains(vote.Candidate.Id);

    // A stale voter set may lack the leader, but then another voter in it knows that leader, or this node voted for it in this epoch.
    // A node that has lost records may have lost all other voters with them.
    private static RaftError Check(int leaderId, int epoch, RaftNode node) =>
        epoch > EpochMax ? RaftError.InvalidRequest
        : node.LostEnd is not null ? RaftError.None
        : epoch > node.Epoch && node.Voters.Count > 0 && !node.Voters.Ids.Contains(leaderId) ? RaftError.InconsistentVoterSet
        : RaftError.None;
}
