using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// Sends this node's requests to the other quorum nodes, over one connection to each, opened on demand. Every request gets a response,
/// which is a Disconnected error if none was received. The driver's thread calls Send; responses arrive on other threads.
/// </summary>
public sealed class RaftTransport(QuorumEndpoints endpoints, string clusterId, int nodeId, RaftTransportOptions options) : IDisposable
{
    private const short FirstVersionWithPreVote = 2;

    private readonly Dictionary<DnsEndPoint, NodeConnection> _connections = [];
    private readonly TimeSpan _requestTimeout = TimeSpan.FromMilliseconds(options.RequestTimeoutMs);

    public QuorumEndpoints Endpoints { get; } = endpoints;

    internal PeerTraffic Traffic { get; } = new();

    /// <summary>This node's advertised endpoints; empty until it joins the quorum.</summary>
    public IReadOnlyList<VoterEndpoint> OwnEndpoints { get; private set; } = [];

    /// <summary>Fills in the hosts that are not configured, and returns the endpoints that this node advertises from now on.</summary>
    /// <param name="configured">The endpoints of this node's controller listeners.</param>
    /// <param name="recorded">The voters in the log; null if it has none.</param>
    internal IReadOnlyList<VoterEndpoint> CompleteOwnEndpoints(IReadOnlyList<VoterEndpoint> configured, VoterSet? recorded)
    {
        OwnEndpoints = OwnAddress.Complete(
            configured, recorded?.Voters.FirstOrDefault(voter => voter.Key.Id == nodeId)?.Endpoints ?? [], Endpoints.BootstrapServers);
        Endpoints.LearnListeners(nodeId, OwnEndpoints);
        return OwnEndpoints;
    }

    internal void Send(RaftMessage request, Action<RaftMessage> response)
    {
        if ((Named(request) ?? Endpoints.Find(request.Destination) ?? Substitute(request)) is not { } address)
        {
            response(DisconnectedResponse(request));
            return;
        }
        if (!_connections.TryGetValue(address, out var connection) || connection.IsBroken)
        {
            connection?.Dispose();

            // With a thread of its own, a response does not wait for the pool, whose threads a slow disk can block.
            _connections[address] = connection = Endpoints.Connect(request.Destination, address, $"raft-client-{nodeId}", "raft-client");
            connection.Traffic = Traffic;
        }
        SendAsync(connection, request, response).StopNodeOnFailure();
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values) connection.Dispose();
    }

    /// <summary>The response that the core gets when none was received.</summary>
    internal static RaftResponse DisconnectedResponse(RaftMessage request)
    {
        const RaftError Error = RaftError.Disconnected;
        const int NoLeader = QuorumStateRecord.NoLeader;
        (long id, int source, int destination) = request;
        return request switch
        {
            RaftFetchRequest => new RaftFetchResponse(id, destination, source, Error, 0, NoLeader),
            RaftFetchSnapshotRequest => new RaftFetchSnapshotResponse(id, destination, source, Error, 0, NoLeader),
            RaftVoteRequest => new RaftVoteResponse(id, destination, source, Error, 0, NoLeader, false),
            RaftBeginQuorumEpochRequest => new RaftBeginQuorumEpochResponse(id, destination, source, Error, 0, NoLeader),
            RaftEndQuorumEpochRequest => new RaftEndQuorumEpochResponse(id, destination, source, Error, 0, NoLeader),
            AddVoterRequest => new AddVoterResponse(id, destination, source, Error, 0, NoLeader),
            RemoveVoterRequest => new RemoveVoterResponse(id, destination, source, Error, 0, NoLeader),
            UpdateVoterRequest => new UpdateVoterResponse(id, destination, source, Error, 0, NoLeader),
            KRaftVersionRequest => new KRaftVersionResponse(id, destination, source, Error, 0, 0),
            _ => throw new ArgumentException($"{request.GetType().Name} is not a request.", nameof(request)),
        };
    }

    private DnsEndPoint? Named(RaftMessage request) =>
        request is KRaftVersionRequest versionRequest ? Endpoints.Choose(versionRequest.Endpoints) : null;

    // After a start the leader's id may be known but not its endpoint. A bootstrap server gets the fetch instead and returns that endpoint.
    private DnsEndPoint? Substitute(RaftMessage request) => request is RaftFetchRequest ? Endpoints.NextBootstrap() : null;

    private async Task SendAsync(NodeConnection connection, RaftMessage request, Action<RaftMessage> response)
    {
        RaftResponse? received = null;
        try
        {
            received = await CallAsync(connection, request).WithoutHostPool();
        }
        catch (Exception cause)
        {
            if (!RequestFailures.IsNoResponse(cause)) Supervisor.Current.Log("request to the quorum", cause);
        }
        response(received ?? DisconnectedResponse(request));
    }

    private async Task<RaftResponse?> CallAsync(NodeConnection connection, RaftMessage request) => request switch
    {
        RaftFetchRequest fetch => await FetchAsync(connection, fetch).WithoutHostPool(),
        RaftFetchSnapshotRequest fetch => await FetchSnapshotAsync(connection, fetch).WithoutHostPool(),
        RaftVoteRequest vote => await VoteAsync(connection, vote).WithoutHostPool(),
        RaftBeginQuorumEpochRequest begin => await BeginAsync(connection, begin).WithoutHostPool(),
        RaftEndQuorumEpochRequest end => await EndAsync(connection, end).WithoutHostPool(),
        AddVoterRequest add => await JoinAsync(connection, add).WithoutHostPool(),
        RemoveVoterRequest remove => VoterMessages.FromWire(
            await connection.CallAsync(
                VoterMessages.ToWire(remove, clusterId), _requestTimeout).WithoutHostPool(), remove),
        UpdateVoterRequest update => VoterMessages.FromWire(
            await connection.CallAsync(
                VoterMessages.ToWire(update, clusterId), _requestTimeout).WithoutHostPool(), update),
        KRaftVersionRequest version => await RequestVersionAsync(connection, version).WithoutHostPool(),
        _ => null,
    };

    private async Task<RaftResponse?> FetchAsync(NodeConnection connection, RaftFetchRequest request)
    {
        // A LastBatchCheck needs one batch, and a leader always returns one.
        int bytesMax = request.Replica.Id < 0 ? 1 : options.FetchBytesMax;
        var response = await connection.CallAsync<FetchResponse>(
            ApiKey.Fetch, version => FetchMessages.ToWire(request, version, clusterId, bytesMax), _requestTimeout).WithoutHostPool();
        foreach (var node in response.NodeEndpoints) Endpoints.Learn(node.NodeId, node.Host, node.Port);
        var log = response.Responses is [{ Partitions: [var only] }] ? only : null;
        if (log?.CurrentLeader?.LeaderId == nodeId && Endpoints.VoterIds.Count == 0) connection.Peer?.NamedOwnId();
        else connection.Peer?.FetchedMetadata(log?.ErrorCode ?? response.ErrorCode);
        return FetchMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> FetchSnapshotAsync(NodeConnection connection, RaftFetchSnapshotRequest request)
    {
        var response = await connection.CallAsync(
            SnapshotMessages.ToWire(request, clusterId, options.SnapshotBytesMax), _requestTimeout).WithoutHostPool();
        foreach (var node in response.NodeEndpoints) Endpoints.Learn(node.NodeId, node.Host, node.Port);
        return SnapshotMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> VoteAsync(NodeConnection connection, RaftVoteRequest request)
    {
        // A controller that does not support pre-vote (KIP-996) counts as granting it, and gets the normal Vote request afterwards.
        if (request.PreVote
            && await connection.VersionOfAsync(ApiKey.Vote, _requestTimeout).WithoutHostPool() < FirstVersionWithPreVote)
        {
            return new RaftVoteResponse(
                request.CorrelationId, request.Destination, request.Source, RaftError.None, request.Epoch, QuorumStateRecord.NoLeader,
                Granted: true);
        }

        var response = await connection.CallAsync(ElectionMessages.ToWire(request, clusterId), _requestTimeout).WithoutHostPool();
        connection.Peer?.Responded(ApiKey.Vote, response.Topics is [{ Partitions: [var log] }] ? log.ErrorCode : response.ErrorCode);
        foreach (var node in response.NodeEndpoints) Endpoints.Learn(node.NodeId, node.Host, node.Port);
        return ElectionMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> BeginAsync(NodeConnection connection, RaftBeginQuorumEpochRequest request)
    {
        var response = await connection.CallAsync(
            ElectionMessages.ToWire(request, clusterId, OwnEndpoints), _requestTimeout).WithoutHostPool();
        connection.Peer?.Responded(
            ApiKey.BeginQuorumEpoch, response.Topics is [{ Partitions: [var log] }] ? log.ErrorCode : response.ErrorCode);
        foreach (var node in response.NodeEndpoints) Endpoints.Learn(node.NodeId, node.Host, node.Port);
        return ElectionMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> EndAsync(NodeConnection connection, RaftEndQuorumEpochRequest request)
    {
        var response = await connection.CallAsync(
            ElectionMessages.ToWire(request, clusterId, OwnEndpoints), _requestTimeout).WithoutHostPool();
        foreach (var node in response.NodeEndpoints) Endpoints.Learn(node.NodeId, node.Host, node.Port);
        return ElectionMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> JoinAsync(NodeConnection connection, AddVoterRequest request)
    {
        var response = await connection.CallAsync(
            VoterMessages.ToWire(request, clusterId, options.RequestTimeoutMs), _requestTimeout).WithoutHostPool();
        connection.Peer?.Responded(ApiKey.AddRaftVoter, response.ErrorCode, response.ErrorMessage);
        return VoterMessages.FromWire(response, request);
    }

    private async Task<RaftResponse?> RequestVersionAsync(NodeConnection connection, KRaftVersionRequest request)
    {
        var response = await connection.CallAsync(NodeConnection.CreateApiVersionsRequest(), _requestTimeout).WithoutHostPool();
        if (response.ErrorCode != ErrorCode.None) return null;
        var feature = response.SupportedFeatures.FirstOrDefault(static key => key.Name == FeatureNames.KRaftVersion);
        return new KRaftVersionResponse(
            request.CorrelationId, request.Destination, request.Source, RaftError.None, feature?.MinVersion ?? 0, feature?.MaxVersion ?? 0);
    }
}
