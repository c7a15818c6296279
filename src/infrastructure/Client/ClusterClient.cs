using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>Kinds of coordinators.</summary>
public enum CoordinatorKind : sbyte
{
    Group = 0,
    Transaction = 1,
}

/// <summary>
/// Routes requests to any broker, a given broker or a coordinator. Every call is retried after retriable errors until <see
/// cref="ClientSettings.ApiTimeoutMs"/> expires. Not thread-safe.
/// </summary>
public sealed class ClusterClient(ClientSettings settings) : IDisposable
{
    private const short FindCoordinatorsLowest = 4;
    private const sbyte BrokerEndpoints = 1;
    private const sbyte ControllerEndpoints = 2;

    // The timeout of the first connection attempt when there are other servers to try.
    private const int FirstAttemptTimeoutMs = 2_000;

    private readonly Dictionary<DnsEndPoint, ServerConnection> _connections = [];
    private readonly Dictionary<int, DnsEndPoint> _brokers = [];
    private readonly HashSet<string> _reported = [];
    private readonly Dictionary<DnsEndPoint, long> _failedAtMs = [];

    // The brokers from the last metadata, used when no bootstrap server is reachable.
    private DnsEndPoint[] _lastSeen = [];
    private ServerConnection? _any;
    private bool _isTrying;

    public ClientSettings Settings => settings;

    /// <summary>Whether any broker has sent metadata.</summary>
    public bool HasReachedCluster => _lastSeen.Length > 0;

    /// <summary>Why the last connection failed; null if none has since a broker last sent metadata.</summary>
    public string? Outage { get; private set; }

    /// <summary>Polled while a response is outstanding, as during a rebalance; true fails the attempt.</summary>
    public Func<bool>? ShouldAbort
    {
        get;
        set
        {
            field = value;
            foreach (ServerConnection connection in _connections.Values) connection.ShouldAbort = value;
        }
    }

    /// <summary>Sends a request to any broker, or to the active controller when the servers are controllers.</summary>
    /// <param name="call">The name of the call in Apache Kafka's client; it appears in timeout messages.</param>
    /// <param name="error">Extracts the top-level error of a response, if it has one.</param>
    /// <param name="highest">The newest version to use.</param>
    public TResponse Call<TResponse>(
        string call, IRequestFor<TResponse> request, Func<TResponse, (ErrorCode Code, string? Text)>? error = null,
        short highest = short.MaxValue)
        where TResponse : IMessage<TResponse> =>
        Retry(call, () => SendChecked(Any(), request, error, highest));

    /// <summary>Sends a request to one broker.</summary>
    public TResponse CallBroker<TResponse>(
        string call, int broker, IRequestFor<TResponse> request, Func<TResponse, (ErrorCode Code, string? Text)>? error = null,
        short highest = short.MaxValue)
        where TResponse : IMessage<TResponse> =>
        Retry(call, () => SendChecked(Broker(broker), request, error, highest));

    /// <summary>Sends a request to every broker. If one is lost, all are retried, because others take over its work.</summary>
    public List<(int Broker, TResponse Response)> CallAll<TResponse>(
        string call, IRequestFor<TResponse> request, Func<TResponse, (ErrorCode Code, string? Text)> error)
        where TResponse : IMessage<TResponse> =>
        Retry(call, () => Metadata(call, []).Brokers.Select(broker => (broker.NodeId, CallBroker(call, broker.NodeId, request, error)))
            .ToList());

    /// <summary>Sends a request to the coordinator of a group or a transactional id.</summary>
    public TResponse CallCoordinator<TResponse>(
        string call, CoordinatorKind kind, string key, IRequestFor<TResponse> request,
        Func<TResponse, (ErrorCode Code, string? Text)>? error = null,
        short highest = short.MaxValue)
        where TResponse : IMessage<TResponse> =>
        Retry($"{call}(api=FIND_COORDINATOR)", () => SendChecked(Broker(FindCoordinator(kind, key).NodeId), request, error, highest));

    /// <summary>Finds the coordinator of a group or a transactional id.</summary>
    public FindCoordinatorResponse.Coordinator Coordinator(CoordinatorKind kind, string key) =>
        Retry("findCoordinator", () => FindCoordinator(kind, key));

    /// <summary>Finds the coordinators of many groups in one request, where the server can. Those with an error are left out.</summary>
    public IEnumerable<FindCoordinatorResponse.Coordinator> TryFindCoordinators(string[] groups) =>
        groups.Length == 0 || Any().VersionOf(ApiKey.FindCoordinator) < FindCoordinatorsLowest ? []
        : Any().Call(new FindCoordinatorRequest { CoordinatorKeys = groups }).Coordinators.Where(each => each.ErrorCode == ErrorCode.None);

    /// <summary>Fetches metadata of the named topics, or of all when null. The caller handles per-topic errors.</summary>
    public MetadataResponse Metadata(string call, IEnumerable<string>? topics = null, bool mayCreate = false, bool withOperations = false)
    {
        MetadataResponse response = Call(call, TopicRequests.Metadata(topics, mayCreate, withOperations));
        Remember(response);
        return response;
    }

    /// <summary>The partition leaders of the topics that exist; -1 for no leader.</summary>
    public Dictionary<TopicPartition, int> Leaders(string call, IEnumerable<string> topics)
    {
        string[] names = [.. topics.Distinct()];
        if (names.Length == 0) return [];
        MetadataResponse metadata = Metadata(call, names);
        if (Array.Find(metadata.Topics, static topic => topic.ErrorCode == ErrorCode.TopicAuthorizationFailed) is { } denied)
        {
            throw KafkaErrors.OfTopic(denied);
        }

        return LedPartition.ByName(metadata).Values.ToDictionary(static led => led.Key, static led => led.Leader);
    }

    /// <summary>The partitions of the topics that exist, sorted.</summary>
    public List<TopicPartition> Partitions(IEnumerable<string> topics) => [.. Leaders("metadata", topics).Keys.InOrder()];

    /// <summary>Describes the brokers, or the controllers when the servers are controllers.</summary>
    public DescribeClusterResponse Describe(bool withFenced = false) => Call(
        "listNodes",
        new DescribeClusterRequest
        {
            EndpointType = settings.AreControllers ? ControllerEndpoints : BrokerEndpoints,
            IncludeFencedBrokers = withFenced,
        },
        static response => (response.ErrorCode, response.ErrorMessage));

    /// <summary>Includes the fenced brokers, which DescribeCluster can list from version 2 on.</summary>
    public DescribeClusterResponse.DescribeClusterBroker[] DescribeRegisteredBrokers() =>
        Describe(withFenced: Retry("apiVersions", () => Any().VersionOf(ApiKey.DescribeCluster) >= 2)).Brokers;

    /// <summary>The responses of the brokers that can be reached and tell their properties, which Apache Kafka does not.</summary>
    public Dictionary<int, DescribeFindingsResponse> AskForProperties(IEnumerable<int> brokers)
    {
        Dictionary<int, DescribeFindingsResponse> told = [];
        Attempt(() => Ask(Any()));
        foreach (int id in brokers.Where(id => !told.ContainsKey(id))) Attempt(() => Ask(BrokerIfReachable(id)));
        return told;

        void Ask(ServerConnection? server)
        {
            if (server?.Serves(ApiKey.DescribeFindings) != true) return;
            DescribeFindingsResponse response = server.Call(new DescribeFindingsRequest());
            if (response.Settings is not []) told[response.Nodes[0].NodeId] = response;
        }
    }

    /// <summary>The topic of the cluster's Schema Registry, which need not exist. Apache Kafka does not know of one.</summary>
    public string FindRegistryTopic() => Retry("describeIdentity", () =>
        Any().Serves(ApiKey.DescribeIdentity) ? Any().Call(new DescribeIdentityRequest()).RegistryTopic : null)
        ?? OwnTopics.DefaultRegistry;

    /// <summary>A connection to any server, for example to inspect its API versions.</summary>
    /// <exception cref="IOException">No server can be reached.</exception>
    public ServerConnection Any() =>
        _any ??= settings.AreControllers ? ActiveController(Reach(settings.Servers)) : Reach([.. settings.Servers, .. _lastSeen]);

    /// <summary>A connection to one broker, or to one controller when the servers are controllers.</summary>
    /// <exception cref="IOException">It cannot be reached.</exception>
    public ServerConnection Broker(int id) => Reach([AddressOf(id) ?? throw new IOException($"Broker {id} is not available.")]);

    /// <summary>A connection to one broker, or null when it is unreachable. Other connections stay open.</summary>
    public ServerConnection? BrokerIfReachable(int id)
    {
        if (AddressOf(id) is not { } address) return null;
        try
        {
            return Reach([address]);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Retries an operation until it succeeds, fails with a non-retriable error or times out.</summary>
    /// <exception cref="TimeoutException">It did not succeed in time.</exception>
    /// <exception cref="ServerErrorException">A server refused it.</exception>
    public T Retry<T>(string call, Func<T> attempt)
    {
        // In a nested call, the outermost one decides whether to retry.
        if (_isTrying) return attempt();
        long deadline = Environment.TickCount64 + settings.ApiTimeoutMs;
        T result = default!;
        while (true)
        {
            if (Try(() => result = attempt()) is not { } failure) return result;
            if (Environment.TickCount64 + settings.RetryBackoffMs >= deadline)
            {
                throw failure switch
                {
                    ServerErrorException => failure,
                    TimeoutException => new TimeoutException($"Call {call} timed out: {failure.Message}", failure),
                    _ => new TimeoutException($"Timed out waiting for a node assignment. Call: {call}", failure),
                };
            }

            Thread.Sleep(settings.RetryBackoffMs);
        }
    }

    /// <summary>Tries once and backs off after a retriable failure. For callers that have their own retry loop.</summary>
    /// <exception cref="ServerErrorException">A server returned a non-retriable error.</exception>
    public bool Attempt(Action attempt)
    {
        if (Try(attempt) is null) return true;
        Thread.Sleep(settings.RetryBackoffMs);
        return false;
    }

    public void Dispose() => CloseConnections();

    private Exception? Try(Action attempt)
    {
        bool wasTrying = _isTrying;
        _isTrying = true;
        try
        {
            attempt();
            return null;
        }
        catch (ServerErrorException refusal) when (RetriableErrors.ForTools(refusal.Code))
        {
            if (refusal.Code is ErrorCode.NotController or ErrorCode.NotLeaderOrFollower) _any = null;
            return refusal;
        }
        catch (Exception lost) when (lost is IOException or TimeoutException)
        {
            Report(lost);
            CloseConnections();
            return lost;
        }
        finally
        {
            _isTrying = wasTrying;
        }
    }

    private void Report(Exception lost)
    {
        Outage = lost.Message;
        if (_reported.Add(lost.Message)) settings.Unreachable?.Invoke(lost.Message);
    }

    private static TResponse SendChecked<TResponse>(
        ServerConnection server, IRequestFor<TResponse> request, Func<TResponse, (ErrorCode Code, string? Text)>? error, short highest)
        where TResponse : IMessage<TResponse>
    {
        TResponse response = server.Call(request, highest);
        if (error?.Invoke(response) is { Code: not ErrorCode.None } refusal) throw new ServerErrorException(refusal.Code, refusal.Text);
        return response;
    }

    private FindCoordinatorResponse.Coordinator FindCoordinator(CoordinatorKind kind, string key)
    {
        ServerConnection server = Any();
        bool takesSeveral = server.VersionOf(ApiKey.FindCoordinator) >= FindCoordinatorsLowest;
        FindCoordinatorResponse response = server.Call(
            takesSeveral ? new FindCoordinatorRequest { KeyType = (sbyte)kind, CoordinatorKeys = [key] }
                : new() { KeyType = (sbyte)kind, Key = key });
        FindCoordinatorResponse.Coordinator found = response.Coordinators.FirstOrDefault() ?? new()
        {
            Key = key,
            ErrorCode = takesSeveral ? ErrorCode.UnknownServerError : response.ErrorCode,
            ErrorMessage = response.ErrorMessage,
            NodeId = response.NodeId,
            Host = response.Host,
            Port = response.Port,
        };
        if (found.ErrorCode == ErrorCode.GroupAuthorizationFailed)
        {
            throw new ServerErrorException(found.ErrorCode, $"Not authorized to access group: {key}");
        }

        if (found.ErrorCode != ErrorCode.None) throw new ServerErrorException(found.ErrorCode, found.ErrorMessage);
        _brokers[found.NodeId] = new DnsEndPoint(found.Host, found.Port);
        return found;
    }

    private DnsEndPoint? AddressOf(int id)
    {
        if (_brokers.TryGetValue(id, out DnsEndPoint? address)) return address;
        ServerConnection any = Any();
        if (!settings.AreControllers) Remember(any.Call(new MetadataRequest { Topics = [] }));
        return _brokers.GetValueOrDefault(id);
    }

    private ServerConnection ActiveController(ServerConnection one)
    {
        DescribeClusterResponse cluster = one.Call(new DescribeClusterRequest { EndpointType = ControllerEndpoints });
        if (cluster.ErrorCode != ErrorCode.None) throw new ServerErrorException(cluster.ErrorCode, cluster.ErrorMessage);
        foreach (DescribeClusterResponse.DescribeClusterBroker node in cluster.Brokers)
        {
            _brokers[node.BrokerId] = new DnsEndPoint(node.Host, node.Port);
        }

        return _brokers.TryGetValue(cluster.ControllerId, out DnsEndPoint? active) ? Reach([active]) : one;
    }

    private ServerConnection Reach(IReadOnlyList<DnsEndPoint> servers)
    {
        IOException? last = null;
        bool isAnyNameKnown = _lastSeen.Length > 0 || _connections.Count > 0;
        foreach (DnsEndPoint server in servers.Distinct().OrderBy(_failedAtMs.GetValueOrDefault))
        {
            if (_connections.TryGetValue(server, out ServerConnection? known)) return known;
            try
            {
                bool usesShortTimeout = servers.Count > 1 && !_failedAtMs.ContainsKey(server)
                    && settings.RequestTimeoutMs > FirstAttemptTimeoutMs;
                ServerConnection opened = ServerConnection.Open(server, settings, usesShortTimeout ? FirstAttemptTimeoutMs : null);
                opened.ShouldAbort = ShouldAbort;
                return _connections[server] = opened;
            }
            catch (Exception cause) when (cause is IOException or TimeoutException)
            {
                _failedAtMs[server] = Environment.TickCount64;
                last = new IOException(cause.Message, cause);
                isAnyNameKnown |=
                    cause.InnerException is not SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData };
                Report(cause);
            }
        }

        if (!isAnyNameKnown)
        {
            throw new ServerErrorException(ErrorCode.BrokerNotAvailable, "No resolvable bootstrap urls given in bootstrap.servers");
        }

        throw last ?? new IOException("There is no server to connect to.");
    }

    private void Remember(MetadataResponse response)
    {
        foreach (MetadataResponse.MetadataResponseBroker broker in response.Brokers)
        {
            _brokers[broker.NodeId] = new DnsEndPoint(broker.Host, broker.Port);
        }

        _lastSeen = [.. _brokers.Values];
        Outage = null;
    }

    /// <summary>Closes all connections; the next call makes new ones.</summary>
    public void CloseConnections()
    {
        foreach (ServerConnection connection in _connections.Values) connection.Dispose();
        _connections.Clear();
        _brokers.Clear();
        _any = null;
    }
}
