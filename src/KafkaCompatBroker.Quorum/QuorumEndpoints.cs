using System.Net;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Security;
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
    private readonly string _listener;
    private readonly int _bootstrapServers;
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

    public DnsEndPoint? Find(int id)
    {
        lock (_gate) return _byId.GetValueOrDefault(id);
    }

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
        VoterIds = [.. voters.Ids];
        lock (_gate)
        {
            if (voters.Voters.Any(static voter => voter.Key.DirectoryId != DirectoryId.Zero)) _configured.Clear();
        }

        foreach (var voter in voters.Voters) Learn(voter.Key.Id, voter.Endpoints);
    }

    public void Learn(int id, IReadOnlyList<VoterEndpoint> endpoints)
    {
        if (Choose(endpoints) is { } found) Learn(id, found.Host, found.Port);
    }

    /// <summary>Selects which of another node's endpoints to use; null if there is none.</summary>
    public DnsEndPoint? Choose(IReadOnlyList<VoterEndpoint> endpoints) =>
        (endpoints.FirstOrDefault(endpoint => string.Equals(endpoint.Listener, _listener, StringComparison.OrdinalIgnoreCase))
            ?? (endpoints.Count > 0 ? endpoints[0] : null)) is { Port: > 0 } found
            ? new DnsEndPoint(found.Host, found.Port)
            : null;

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
}
