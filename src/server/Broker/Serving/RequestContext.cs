using System.Net;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Network.Responses;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>Everything about a request except its body, including the leases that its response needs until it is sent.</summary>
public sealed class RequestContext
{
    private ResponseFrame? _frame;

    public required ApiKey ApiKey { get; init; }

    public required short ApiVersion { get; init; }

    public required int CorrelationId { get; init; }

    /// <summary>Null when the client sent none.</summary>
    public required string? ClientId { get; init; }

    public required ClientSession Session { get; init; }

    public required ListenerIdentity Listener { get; init; }

    public required long ConnectionId { get; init; }

    public required EndPoint RemoteAddress { get; init; }

    public required EndPoint LocalAddress { get; init; }

    /// <summary>When the request arrived, in milliseconds since 1970.</summary>
    public required long WallClockMs { get; init; }

    /// <summary>The client's quotas; null if none apply.</summary>
    public RequestQuota? Quota { get; init; }

    /// <summary>Whether this is a follower's fetch; those are counted separately.</summary>
    internal bool IsOfFollower { get; set; }

    /// <summary>Whether a broker forwarded the request in an Envelope.</summary>
    internal bool IsForwarded { get; init; }

    /// <summary>Null for a request that did not come over a connection.</summary>
    internal RequestMemory? Memory { get; set; }

    /// <summary>Authorizes the client's operations.</summary>
    public Authorizer Authorizer { get; init; } = Authorizer.Off;

    /// <summary>Null when the audit log is off.</summary>
    public IAuditLog? Audit { get; init; }

    public Principal Principal => Session.Principal;

    public string ListenerName => Listener.Name;

    /// <summary>The client's address as authorization and DescribeGroups show it.</summary>
    public string ClientHost => ClientAddress.Text;

    internal ClientAddress ClientAddress => Session.Address(RemoteAddress);

    /// <summary>The frame of the response, which holds the leases.</summary>
    internal ResponseFrame Frame => _frame ??= new();

    /// <summary>Keeps memory that the response refers to; disposed after the send, or when the request ends without one.</summary>
    public void AddLease(IDisposable lease) => Frame.AddLease(lease);

    /// <summary>Charges parts of the response that the request did not name one by one. Call it only before any state changes.</summary>
    internal void ChargeParts(int count) => Memory?.Charge((long)count * RequestCosts.PartBytes);

    /// <summary>Creates the context for a request that this node makes on the same client's behalf; it outlives the connection.</summary>
    internal RequestContext For(ApiKey key, short version) => new()
    {
        ApiKey = key,
        ApiVersion = version,
        CorrelationId = CorrelationId,
        ClientId = ClientId,
        Session = new ClientSession(CancellationToken.None) { Principal = Principal },
        Listener = Listener,
        ConnectionId = ConnectionId,
        RemoteAddress = RemoteAddress,
        LocalAddress = LocalAddress,
        WallClockMs = WallClockMs,
        Quota = Quota,
        Authorizer = Authorizer,
        Audit = Audit,
    };

    /// <summary>From now on the caller releases the frame and its leases.</summary>
    internal ResponseFrame TakeFrame()
    {
        ResponseFrame frame = Frame;
        _frame = null;
        return frame;
    }

    internal void DisposeLeases()
    {
        if (_frame is not null) TakeFrame().Release();
    }
}
