using System.Net;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The endpoints of the controllers, and which controller is active. Starts from the configuration and is updated from responses and from
/// the voters in the log. Thread-safe.
/// </summary>
public sealed class QuorumEndpoints
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, DnsEndPoint> _byId = [];
    // The endpoint that a node reports for itself does not override a configured one until the log records the voters.
    private readonly HashSet<int> _configured = [];
    private readonly Dictionary<int, IReadOnlyList<VoterEndpoint>> _advertised = [];
    private readonly string _listener;
    private readonly int _bootstrapServers;
    private volatile IReadOnlyList<Voter> _voters = [];
    private int _nextBootstrap;
    private Completion _leaderChange = new();
    private int _leaderId = QuorumStateRecord.NoLeader;

    /// <param name="voters">controller.quorum.voters</param>
    /// <param name="bootstrapServers">controller.quorum.bootstrap.servers as host:port</param>
    /// <param name="listener">The listener by which this node reaches controllers: the first of controller.listener.names.</param>
    /// <param name="security">TLS and SASL for connections to that listener.</param>
    /// <param name="link">Lets a test pause or cut the connections; otherwise null.</param>
    /// <exception cref="FormatException">A server address cannot be parsed.</exception>
    public QuorumEndpoints(
        VoterSet voters, IReadOnlyList<string> bootstrapServers, string listener, NodeSecurity security, NetworkLink? link)
    {
        Security = security;
        Link = link;
        _listener = listener;
        _bootstrapServers = bootstrapServers.Count;
        Learn(voters);
        _configured.UnionWith(voters.Ids);
        for (var index = 0; index < bootstrapServers.Count; index++)
        {
            _byId[BootstrapId(index)] = QuorumAddresses.ParseBootstrapServer(bootstrapServers[index]);
        }
    }

    /// <summary>How this node authenticates to controllers.</summary>
    public NodeSecurity Security { get; }

    /// <inheritdoc cref="NetworkOptions.Link"/>
    public NetworkLink? Link { get; }

    /// <summary>Where connections to controllers report their failures; null for nowhere.</summary>
    public PeerFaults? Faults { get; init; }

    /// <summary>The current voters; empty while they are unknown.</summary>
    public IReadOnlyList<int> VoterIds { get; private set; } = [];

    /// <summary>The active controller's id; -1 while it is not known.</summary>
    public int LeaderId
    {
        get
        {
            lock (_gate) return _leaderId;
        }
    }

    /// <summary>The active controller's address; null while it is not known.</summary>
    public DnsEndPoint? Leader
    {
        get
        {
            lock (_gate) return _leaderId < 0 ? null : _byId.GetValueOrDefault(_leaderId);
        }
    }

    /// <summary>The id under which the quorum knows a bootstrap server, whose real id is not known.</summary>
    public static int BootstrapId(int index) => -2 - index;

    /// <summary>The voters as initial.controllers takes them; those of a static quorum have no directory ids.</summary>
    public string DescribeVoters() => string.Join(',', _voters.Select(voter =>
    {
        DnsEndPoint? address = Choose(voter.Endpoints);
        string directory = voter.Key.DirectoryId == DirectoryId.Zero ? "" : $":{VoterRecords.ToUuid(voter.Key.DirectoryId)}";
        return $"{voter.Key.Id}@{address?.Host}:{address?.Port}{directory}";
    }));

    public DnsEndPoint? Find(int id)
    {
        lock (_gate) return _byId.GetValueOrDefault(id);
    }

    /// <summary>The endpoint to give a node whose request came by a listener: it can use no other. Null if it is not known.</summary>
    public DnsEndPoint? Find(int id, string listener)
    {
        if (string.Equals(listener, _listener, StringComparison.OrdinalIgnoreCase)) return Find(id);
        lock (_gate) return AddressOf(Named(_advertised.GetValueOrDefault(id, []), listener));
    }

    /// <summary>Creates a connection to a controller, whose id may be that of a bootstrap server.</summary>
    public NodeConnection Connect(int id, DnsEndPoint address, string clientId, string? threadName = null) =>
        new(address, clientId, Security)
        {
            Link = Link,
            Peer = Faults is null ? null : new(Faults, "controller", id, address),
            ThreadName = threadName,
        };

    /// <summary>Completes when the active controller changes.</summary>
    public Task LeaderChange
    {
        get
        {
            lock (_gate) return _leaderChange.Task;
        }
    }

    /// <summary>The next bootstrap server, round-robin; null if there are none.</summary>
    public DnsEndPoint? NextBootstrap()
    {
        lock (_gate) return _bootstrapServers == 0 ? null : _byId[BootstrapId(_nextBootstrap++ % _bootstrapServers)];
    }

    /// <summary>The bootstrap servers as configured.</summary>
    public IReadOnlyList<DnsEndPoint> BootstrapServers
    {
        get
        {
            lock (_gate) return Enumerable.Range(0, _bootstrapServers).ToArray(index => _byId[BootstrapId(index)]);
        }
    }

    /// <summary>Records an endpoint that a node reported for itself or for another node.</summary>
    public void Learn(int id, string host, int port)
    {
        lock (_gate)
        {
            if (!_configured.Contains(id)) _byId[id] = new DnsEndPoint(host, port);
        }
    }

    /// <summary>Records the current voters, from the configuration or from the log (KIP-853).</summary>
    public void Learn(VoterSet voters)
    {
        _voters = [.. voters.Voters];
        VoterIds = [.. voters.Ids];
        lock (_gate)
        {
            if (voters.Voters.Any(static voter => voter.Key.DirectoryId != DirectoryId.Zero)) _configured.Clear();
        }

        foreach (var voter in voters.Voters)
        {
            // controller.quorum.voters does not say which listener it means.
            if (voter.Key.DirectoryId != DirectoryId.Zero) Learn(voter.Key.Id, voter.Endpoints);
            else if (Choose(voter.Endpoints) is { } found) Learn(voter.Key.Id, found.Host, found.Port);
        }
    }

    public void Learn(int id, IReadOnlyList<VoterEndpoint> endpoints)
    {
        LearnListeners(id, endpoints);
        if (Choose(endpoints) is { } found) Learn(id, found.Host, found.Port);
    }

    /// <summary>Records the endpoints of all controller listeners of a node, without changing where this node connects to.</summary>
    public void LearnListeners(int id, IReadOnlyList<VoterEndpoint> endpoints)
    {
        lock (_gate) _advertised[id] = endpoints;
    }

    /// <summary>Selects which of another node's endpoints to use; null if there is none.</summary>
    public DnsEndPoint? Choose(IReadOnlyList<VoterEndpoint> endpoints) =>
        AddressOf(Named(endpoints, _listener) ?? (endpoints.Count > 0 ? endpoints[0] : null));

    public void LeaderIs(int id)
    {
        Completion changed;
        lock (_gate)
        {
            if (_leaderId == id) return;
            _leaderId = id;
            changed = _leaderChange;
            _leaderChange = new Completion();
        }

        changed.SetResult();
    }

    private static VoterEndpoint? Named(IReadOnlyList<VoterEndpoint> endpoints, string listener) =>
        endpoints.FirstOrDefault(endpoint => string.Equals(endpoint.Listener, listener, StringComparison.OrdinalIgnoreCase));

    private static DnsEndPoint? AddressOf(VoterEndpoint? endpoint) => endpoint is { Port: > 0 } ? new(endpoint.Host, endpoint.Port) : null;
}
