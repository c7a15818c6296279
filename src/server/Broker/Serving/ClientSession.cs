using System.Collections.Immutable;
using System.Net;
using System.Text;
using KafkaCompatBroker.Broker.Serving.Authentication;
using KafkaCompatBroker.Broker.Serving.Quotas;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.Listeners;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>The broker's state for the client of one connection. Accessed by one request at a time.</summary>
public sealed class ClientSession(CancellationToken closed)
{
    private byte[] _clientIdBytes = [];
    private string? _clientId;
    private ClientAddress? _address;
    private ImmutableHashSet<long> _leadersOfRefusals = [];

    public Principal Principal { get; set; } = Principal.Anonymous;

    /// <summary>Name and version that the client gave in ApiVersions v3+ (KIP-511).</summary>
    public string SoftwareName { get; private set; } = "unknown";

    public string SoftwareVersion { get; private set; } = "unknown";

    /// <summary>Clients that are built on librdkafka give their own name, and some mention it only in their version.</summary>
    internal bool IsLibrdkafka => SoftwareName.StartsWith("confluent-kafka", StringComparison.Ordinal) || SoftwareName == "streamiz-dotnet"
        || SoftwareName.Contains("rdkafka", StringComparison.Ordinal) || SoftwareVersion.Contains("rdkafka", StringComparison.Ordinal);

    /// <summary>The client id of the last request that had one.</summary>
    internal string? LastClientId => _clientId;

    /// <summary>Whether the client has sent its software name and version.</summary>
    internal bool HasSoftware { get; private set; }

    /// <summary>Whether the client's certificate has been checked.</summary>
    internal bool IsIdentified { get; set; }

    /// <summary>The name with which the client has authenticated; null until then. A handover does not change it.</summary>
    internal string? User { get; set; }

    /// <summary>The delegation token with which the client has authenticated, if any.</summary>
    internal string? TokenId { get; set; }

    /// <summary>Null on a listener to which no node connects.</summary>
    internal NodeLogin? Nodes { get; init; }

    /// <summary>Whether the client has authenticated as the nodes do.</summary>
    internal bool IsOfNode => (TokenId ?? User) is { } name && NamesNode(name);

    /// <summary>Whether <see cref="Nodes"/> knows this connection's user as that of a follower.</summary>
    internal bool IsKnownFollower { get; set; }

    /// <summary>The SCRAM mechanism of the last credential of their own that an administrator has deleted with this connection.</summary>
    internal sbyte? DeletedOwnMechanism { get; set; }

    /// <summary>Whether an administrator has deleted their own delegation tokens with this connection.</summary>
    internal bool HasDeletedOwnTokens { get; set; }

    /// <summary>Set on listeners that require SASL.</summary>
    internal SaslServerAuthenticator? Authenticator { get; init; }

    /// <summary>Cancelled when the connection ends.</summary>
    public CancellationToken Closed { get; } = closed;

    /// <summary>Completes when the last Produce that had to wait, for a coordinator or a slow disk, has appended its records.</summary>
    public Task LastAppend { get; set; } = Task.CompletedTask;

    /// <summary>Created when a batch of an idempotent producer first gets a retriable error.</summary>
    internal RefusedBatches? RefusedBatches { get; set; }

    /// <summary>The API of the requests in flight, if any; only requests of the same API overlap. Null lets none overlap.</summary>
    internal ApiKey? InFlightApi { get; set; }

    /// <summary>Whether the connection has carried a request that librdkafka's admin client does not send.</summary>
    internal bool IsOfProducerOrConsumer { get; set; }

    internal bool HasListedGroups { get; private set; }

    /// <summary>The cached quotas of this client.</summary>
    internal ClientLimits? Limits { get; set; }

    /// <summary>Created when a quota first applies to this connection's client.</summary>
    internal ConnectionThrottle? Throttle { get; set; }

    /// <summary>The address of the console user to whom a node has handed this connection over; null for all other connections.</summary>
    internal IPEndPoint? ConsoleUserAddress { get; private set; }

    /// <summary>Replaces the connection's remote address in authorization; null to keep that.</summary>
    internal ClientAddress? InitialAddress { init => _address = value; }

    internal bool NamesNode(string user) => Nodes?.IsNode(user) == true;

    /// <summary>Notes that a fetch is refused because the broker of this epoch leads; false if that is not the first time.</summary>
    internal bool TryNoteRefusal(long brokerEpoch) =>
        ImmutableInterlocked.Update(ref _leadersOfRefusals, static (epochs, epoch) => epochs.Add(epoch), brokerEpoch);

    internal void BeginRequest(ApiKey api)
    {
        InFlightApi = api;
        IsOfProducerOrConsumer |= api is ApiKey.Produce or ApiKey.Fetch or ApiKey.InitProducerId or ApiKey.AddPartitionsToTxn
            or ApiKey.AddOffsetsToTxn or ApiKey.TxnOffsetCommit or ApiKey.EndTxn;
        HasListedGroups |= api == ApiKey.ListGroups;
    }

    internal void HandOver(Principal user, IPEndPoint address)
    {
        Principal = user;
        ConsoleUserAddress = address;
        _address = ClientAddress.Of(address.Address);
    }

    public void SetSoftware(string name, string version)
    {
        SoftwareName = name;
        SoftwareVersion = version;
        HasSoftware = true;
    }

    /// <summary>The client's address as authorization and DescribeGroups show it; cached.</summary>
    internal ClientAddress Address(EndPoint remote) => _address ??= remote is IPEndPoint { Address: var address }
        ? ClientAddress.Of(address) : ClientAddress.Of(remote.ToString() ?? "");

    /// <summary>Decodes the client id, and caches the string for later requests that repeat it.</summary>
    internal string ClientId(ReadOnlySpan<byte> bytes)
    {
        if (_clientId is { } known && bytes.SequenceEqual(_clientIdBytes)) return known;
        _clientIdBytes = bytes.ToArray();
        return _clientId = Encoding.UTF8.GetString(bytes);
    }
}
