using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum;

/// <summary>Converts AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter between the wire format and the Raft core (KIP-853).</summary>
internal static class VoterMessages
{
    /// <summary>Administrators have no node id.</summary>
    private const int Client = -1;

    public static AddRaftVoterRequest ToWire(AddVoterRequest request, string clusterId, int timeoutMs) => new()
    {
        ClusterId = clusterId,
        TimeoutMs = timeoutMs,
        VoterId = request.Replica.Id,
        VoterDirectoryId = VoterRecords.ToUuid(request.Replica.DirectoryId),
        Listeners =
            request.Endpoints.ToArray(static endpoint =>
                new AddRaftVoterRequest.Listener { Name = endpoint.Listener, Host = endpoint.Host, Port = (ushort)endpoint.Port }),
        AckWhenCommitted = request.AckWhenCommitted,
    };

    public static AddVoterRequest FromWire(AddRaftVoterRequest request, long correlationId, int localId) => new(
        correlationId,
        Client,
        localId,
        new ReplicaKey(request.VoterId, VoterRecords.ToDirectoryId(request.VoterDirectoryId)),
        request.Listeners.ToArray(static listener => new VoterEndpoint(listener.Name, listener.Host, listener.Port)),
        request.AckWhenCommitted);

    public static AddRaftVoterResponse ToWire(AddVoterResponse response) =>
        new() { ErrorCode = RaftErrors.ToWire(response.Error), ErrorMessage = response.Reason };

    // The response has neither epoch nor leader, so this node's view of them does not change.
    public static AddVoterResponse FromWire(AddRaftVoterResponse response, AddVoterRequest request) => new(
        request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(response.ErrorCode), 0, QuorumStateRecord.NoLeader,
        response.ErrorMessage);

    public static RemoveRaftVoterRequest ToWire(RemoveVoterRequest request, string clusterId) => new()
    {
        ClusterId = clusterId,
        VoterId = request.Replica.Id,
        VoterDirectoryId = VoterRecords.ToUuid(request.Replica.DirectoryId),
    };

    public static RemoveVoterRequest FromWire(RemoveRaftVoterRequest request, long correlationId, int localId) =>
        new(correlationId, Client, localId, new ReplicaKey(request.VoterId, VoterRecords.ToDirectoryId(request.VoterDirectoryId)));

    public static RemoveRaftVoterResponse ToWire(RemoveVoterResponse response) =>
        new() { ErrorCode = RaftErrors.ToWire(response.Error), ErrorMessage = response.Reason };

    public static RemoveVoterResponse FromWire(RemoveRaftVoterResponse response, RemoveVoterRequest request) => new(
        request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(response.ErrorCode), 0, QuorumStateRecord.NoLeader,
        response.ErrorMessage);

    public static UpdateRaftVoterRequest ToWire(UpdateVoterRequest request, string clusterId) => new()
    {
        ClusterId = clusterId,
        CurrentLeaderEpoch = request.Epoch,
        VoterId = request.Voter.Key.Id,
        VoterDirectoryId = VoterRecords.ToUuid(request.Voter.Key.DirectoryId),
        Listeners =
            request.Voter.Endpoints.ToArray(static endpoint =>
                new UpdateRaftVoterRequest.Listener { Name = endpoint.Listener, Host = endpoint.Host, Port = (ushort)endpoint.Port }),
        KRaftVersionFeature = new UpdateRaftVoterRequest.KRaftVersionFeatureData
        {
            MinSupportedVersion = request.Voter.KRaftVersionMin,
            MaxSupportedVersion = request.Voter.KRaftVersionMax,
        },
    };

    public static UpdateVoterRequest FromWire(UpdateRaftVoterRequest request, long correlationId, int localId) => new(
        correlationId,
        request.VoterId,
        localId,
        request.CurrentLeaderEpoch,
        new Voter(
            new ReplicaKey(request.VoterId, VoterRecords.ToDirectoryId(request.VoterDirectoryId)),
            request.Listeners.ToArray(static listener => new VoterEndpoint(listener.Name, listener.Host, listener.Port)),
            request.KRaftVersionFeature.MinSupportedVersion,
            request.KRaftVersionFeature.MaxSupportedVersion));

    public static UpdateVoterResponse FromWire(UpdateRaftVoterResponse response, UpdateVoterRequest request) => new(
        request.CorrelationId, request.Destination, request.Source, RaftErrors.FromWire(response.ErrorCode),
        response.CurrentLeader.LeaderEpoch, response.CurrentLeader.LeaderId);
}
