using System.Net;
using System.Text;
using KafkaCompatBroker.Broker.Serving.LogIn;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Coordination.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>What the broker knows of the client at the other end of a connection. Touched by one request at a time.</summary>
public sealed class ClientSession(CancellationToken closed)
{
    private byte[] _clientIdBytes = [];
    private string? _clientId;
    private ClientAddress? _address;

    public Principal Principal { get; set; } = Principal.Anonymous;

    /// <summary>Name and version that the client gave in ApiVersions v3+ (KIP-511).</summary>
    public string SoftwareName { get; private set; } = "unknown";

    public string SoftwareVersion { get; private set; } = "unknown";

    /// <summary>That of the last request that had one.</summary>
    internal string? LastClientId => _clientId;

    /// <summary>The client has told its software.</summary>
    internal bool HasSoftware { get; private set; }

    /// <summary>The client's certificate was looked at.</summary>
    internal bool IsIdentified { get; set; }

    /// <summary>Exists where clients have to log in.</summary>
    internal SaslLogIn? LogIn { get; init; }

    /// <summary>Cancelled when the connection ends.</summary>
    public CancellationToken Closed { get; } = closed;

    /// <summary>Completes when the last Produce that had to wait, for a coordinator or a slow disk, has appended its records.</summary>
    public Task LastAppend { get; set; } = Task.CompletedTask;

    /// <summary>Exists once a batch of an idempotent producer got a retriable error.</summary>
    internal RefusedBatches? RefusedBatches { get; set; }

    /// <summary>The API of the requests in service, when there are any: only requests of one API overlap.</summary>
    internal ApiKey InService { get; set; }

    /// <summary>The quotas that apply to this client, as they were looked up last.</summary>
    internal ClientLimits? Limits { get; set; }

    /// <summary>Exists once the client of the connection is limited.</summary>
    internal ConnectionThrottle? Throttle { get; set; }

    /// <summary>Where the visitor is to whom a node has handed the connection over; null for all other connections.</summary>
    internal IPEndPoint? VisitorAddress { get; private set; }

    internal void HandOver(Principal visitor, IPEndPoint address) =>
        (Principal, VisitorAddress, _address) = (visitor, address, ClientAddress.Of(address.Address));

    public void SetSoftware(string name, string version) => (SoftwareName, SoftwareVersion, HasSoftware) = (name, version, true);

    /// <summary>The client's address as authorization and DescribeGroups show it; made once.</summary>
    internal ClientAddress Address(EndPoint remote) => _address ??= remote is IPEndPoint { Address: var address }
        ? ClientAddress.Of(address) : ClientAddress.Of(remote.ToString() ?? "");

    /// <summary>The client id as a string, made once for the many requests that repeat it.</summary>
    internal string ClientId(ReadOnlySpan<byte> bytes)
    {
        if (_clientId is { } known && bytes.SequenceEqual(_clientIdBytes)) return known;
        _clientIdBytes = bytes.ToArray();
        return _clientId = Encoding.UTF8.GetString(bytes);
    }
}
