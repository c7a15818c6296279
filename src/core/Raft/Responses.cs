namespace KafkaCompatBroker.Raft;

/// <summary>Builds responses, each with the epoch and the leader that this node knows.</summary>
internal static class Responses
{
    public static RaftVoteResponse Vote(RaftState state, RaftVoteRequest request, RaftError error, bool granted = false) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId, granted);

    public static RaftBeginQuorumEpochResponse BeginQuorumEpoch(RaftState state, RaftBeginQuorumEpochRequest request, RaftError error) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId);

    public static RaftEndQuorumEpochResponse EndQuorumEpoch(RaftState state, RaftEndQuorumEpochRequest request, RaftError error) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId);

    public static RaftFetchResponse Fetch(RaftState state, RaftFetchRequest request, RaftError error = RaftError.None) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId);

    public static RaftFetchSnapshotResponse FetchSnapshot(
        RaftState state, RaftFetchSnapshotRequest request, RaftError error = RaftError.None) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch,
            state.LeaderId)
        { Snapshot = request.Snapshot, Position = request.Position };

    public static AddVoterResponse AddVoter(RaftState state, AddVoterRequest request, RaftError error, string? reason = null) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId, reason);

    public static RemoveVoterResponse RemoveVoter(RaftState state, RemoveVoterRequest request, RaftError error, string? reason = null) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId, reason);

    public static UpdateVoterResponse UpdateVoter(RaftState state, UpdateVoterRequest request, RaftError error) =>
        new(request.CorrelationId, state.Options.Local.Id, request.Source, error, state.Epoch, state.LeaderId);
}
