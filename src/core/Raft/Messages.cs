namespace KafkaCompatBroker.Raft;

/// <summary>A message between two nodes of the quorum.</summary>
/// <param name="CorrelationId">Chosen by the sender of a request and echoed in the response.</param>
/// <param name="Source">Node id of the sender; negative for an observer without one.</param>
/// <param name="Destination">Node id of the receiver.</param>
public abstract record RaftMessage(long CorrelationId, int Source, int Destination);

/// <summary>A response. <paramref name="Epoch"/> and <paramref name="LeaderId"/> are what the responding node knows.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The responding node.</param>
/// <param name="Destination">The sender of the request.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The responding node's epoch; 0 with <see cref="RaftError.Disconnected"/>.</param>
/// <param name="LeaderId">Leader of that epoch, -1 when not known.</param>
public abstract record RaftResponse(long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>
/// Requests a vote or a pre-vote (<paramref name="PreVote"/>, KIP-996; <paramref name="Epoch"/> is then not incremented yet).
/// </summary>
/// <param name="CorrelationId">Chosen by the candidate.</param>
/// <param name="Source">The candidate's id.</param>
/// <param name="Destination">The voter.</param>
/// <param name="Epoch">The epoch to lead; for a pre-vote the current one.</param>
/// <param name="Candidate">The candidate's replica key.</param>
/// <param name="Voter">The voter's replica key; null when the candidate does not know directory ids.</param>
/// <param name="LastLog">End of the candidate's log.</param>
/// <param name="PreVote">Whether this is a pre-vote.</param>
public sealed record RaftVoteRequest(
    long CorrelationId, int Source, int Destination, int Epoch, ReplicaKey Candidate, ReplicaKey? Voter, LogPosition LastLog, bool PreVote)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>The response to <see cref="RaftVoteRequest"/>.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The voter.</param>
/// <param name="Destination">The candidate.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The voter's epoch.</param>
/// <param name="LeaderId">Leader known to the voter, or -1.</param>
/// <param name="Granted">The vote.</param>
public sealed record RaftVoteResponse(
    long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId, bool Granted)
    : RaftResponse(CorrelationId, Source, Destination, Error, Epoch, LeaderId);

/// <summary>
/// Announces a new leader to a voter, and is retried until the voter responds. In a pull protocol the voter would not learn of it
/// otherwise.
/// </summary>
/// <param name="CorrelationId">Chosen by the leader.</param>
/// <param name="Source">The leader.</param>
/// <param name="Destination">The voter.</param>
/// <param name="Epoch">The leader's epoch.</param>
/// <param name="Voter">The replica meant, null when its directory is not known.</param>
public sealed record RaftBeginQuorumEpochRequest(long CorrelationId, int Source, int Destination, int Epoch, ReplicaKey? Voter)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>The response to <see cref="RaftBeginQuorumEpochRequest"/>.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The voter.</param>
/// <param name="Destination">The leader.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The voter's epoch.</param>
/// <param name="LeaderId">Leader known to the voter, or -1.</param>
public sealed record RaftBeginQuorumEpochResponse(long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId)
    : RaftResponse(CorrelationId, Source, Destination, Error, Epoch, LeaderId);

/// <summary>Notifies a voter that the leader resigns, so that it need not wait for a timeout.</summary>
/// <param name="CorrelationId">Chosen by the leader.</param>
/// <param name="Source">The leader.</param>
/// <param name="Destination">The voter.</param>
/// <param name="Epoch">The epoch that ends.</param>
/// <param name="PreferredSuccessors">Voters ordered by most complete log. Each delays its election according to its position.</param>
public sealed record RaftEndQuorumEpochRequest(
    long CorrelationId, int Source, int Destination, int Epoch, IReadOnlyList<ReplicaKey> PreferredSuccessors)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>The response to <see cref="RaftEndQuorumEpochRequest"/>.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The voter.</param>
/// <param name="Destination">The former leader.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The voter's epoch.</param>
/// <param name="LeaderId">Leader known to the voter, or -1.</param>
public sealed record RaftEndQuorumEpochResponse(long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId)
    : RaftResponse(CorrelationId, Source, Destination, Error, Epoch, LeaderId);

/// <summary>Pulls the log, and by its <paramref name="Position"/> acknowledges everything below as durable at the sender.</summary>
/// <param name="CorrelationId">Chosen by the follower.</param>
/// <param name="Source">The follower.</param>
/// <param name="Destination">The node believed to lead.</param>
/// <param name="Replica">The follower's replica key.</param>
/// <param name="Epoch">The follower's epoch.</param>
/// <param name="Position">End of the follower's durable log and the epoch of its last record.</param>
/// <param name="HighWatermark">
/// The follower's high watermark (KIP-1166), or long.MaxValue when unknown. A leader with a higher one responds at once.
/// </param>
/// <param name="WaitMs">How long the leader may hold the request when there is no new data.</param>
public sealed record RaftFetchRequest(
    long CorrelationId, int Source, int Destination, ReplicaKey Replica, int Epoch, LogPosition Position, long HighWatermark, int WaitMs)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>The response to <see cref="RaftFetchRequest"/>.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The responding node.</param>
/// <param name="Destination">The follower.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The responding node's epoch.</param>
/// <param name="LeaderId">Leader known to it, or -1.</param>
public sealed record RaftFetchResponse(long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId)
    : RaftResponse(CorrelationId, Source, Destination, Error, Epoch, LeaderId)
{
    /// <summary>The leader's high watermark, -1 before it has one in its epoch.</summary>
    public long HighWatermark { get; init; } = -1;

    /// <summary>Set when the logs differ: the leader's largest epoch not above the follower's last one, and where it ends.</summary>
    public LogPosition? Diverging { get; init; }

    /// <summary>Set when the leader no longer has the log at that position, only this snapshot.</summary>
    public LogPosition? Snapshot { get; init; }

    /// <summary>Set in an outgoing response: the driver reads from this offset into <see cref="Entries"/> just before it sends.</summary>
    public long? ReadFrom { get; init; }

    /// <summary>Whole batches, from the requested position.</summary>
    public IReadOnlyList<RaftEntry> Entries { get; init; } = [];
}
