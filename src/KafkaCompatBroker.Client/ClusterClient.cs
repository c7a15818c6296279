using System.Net;
using System.Net.Sockets;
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
/// A cluster as its tools see it: any broker, a certain one, the coordinator of a group. Every call is repeated while that may help, until
/// <see cref="ClientSettings.ApiTimeoutMs"/> have passed. For one thread.
/// </summary>
public sealed class ClusterClient(ClientSettings settings) : IDisposable
{
    private const short FindCoordinatorsLowest = 4;
    private const sbyte BrokerEndpoints = 1;
    private const sbyte ControllerEndpoints = 2;

    // How long a server may be silent at first when another one could be asked.
    private const int FirstChanceMs = 2_000;

    private readonly Dictionary<DnsEndPoint, ServerConnection> _connections = [];
    private readonly Dictionary<int, DnsEndPoint> _brokers = [];
    private readonly HashSet<string> _reported = [];
    private readonly Dictionary<DnsEndPoint, long> _failedAtMs = [];

    // Where to ask when none of the first servers is left.
    private DnsEndPoint[] _lastSeen = [];
    private ServerConnection? _any;
    private bool _isTrying;

    public ClientSettings Settings => settings;

    /// <summary>Asked while a server is silent, as a coordinator is during a rebalance; true fails that attempt.</summary>
    public Func<bool>? GivesUp
    {
        get;
        set
        {
            field = value;
            foreach (ServerConnection connection in _connections.Values) connection.GivesUp = value;
        }
    }

    /// <summary>Asks any broker, or the active controller when the servers are controllers.</summary>
    /// <param name="call">What Apache Kafka's client calls it: that name stands in messages about time.</param>
    /// <param name="request">The question.</param>
    /// <param name="error">The error of an answer as a whole, where it has one.</param>
    /// <param name="highest">The newest version to use.</param>
    public TResponse Call<TRequest, TResponse>(
        string call, TRequest request, Func<TResponse, (ErrorCode Code, string? Text)>? error = null, short highest = short.MaxValue)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> =>
        Repeat(call, () => Ask(Any(), request, error, highest));

    /// <summary>Asks one broker.</summary>
    public TResponse CallBroker<TRequest, TResponse>(
        string call, int broker, TRequest request, Func<TResponse, (ErrorCode Code, string? Text)>? error = null,
        short highest = short.MaxValue)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> =>
        Repeat(call, () => Ask(Broker(broker), request, error, highest));

    /// <summary>Asks every broker. When one is lost all are asked again, since others take over what it had.</summary>
    public List<(int Broker, TResponse Answer)> CallAll<TRequest, TResponse>(
        string call, TRequest request, Func<TResponse, (ErrorCode Code, string? Text)> error)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> =>
        Repeat(call, () => Metadata(call, []).Brokers.Select(one => (one.NodeId, CallBroker(call, one.NodeId, request, error))).ToList());

    /// <summary>Asks who coordinates a group or a transactional id.</summary>
    public TResponse CallCoordinator<TRequest, TResponse>(
        string call, CoordinatorKind kind, string key, TRequest request, Func<TResponse, (ErrorCode Code, string? Text)>? error = null,
        short highest = short.MaxValue)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse> =>
        Repeat($"{call}(api=FIND_COORDINATOR)", () => Ask(Broker(FindCoordinator(kind, key).NodeId), request, error, highest));

    /// <summary>Who coordinates a group or a transactional id.</summary>
    public FindCoordinatorResponse.Coordinator Coordinator(CoordinatorKind kind, string key) =>
        Repeat("findCoordinator", () => FindCoordinator(kind, key));

    /// <summary>Topics by name; all when none are named. Their errors are the caller's matter.</summary>
    public MetadataResponse Metadata(string call, IEnumerable<string>? topics = null, bool mayCreate = false)
    {
        MetadataRequest request = new()
        {
            Topics = topics?.Select(static name => new MetadataRequest.MetadataRequestTopic { Name = name }).ToArray(),
            AllowAutoTopicCreation = mayCreate,
        };
        MetadataResponse answer = Call<MetadataRequest, MetadataResponse>(call, request);
        Remember(answer);
        return answer;
    }

    /// <summary>The leaders of the partitions of those topics that are there; -1 for none.</summary>
    public Dictionary<TopicPartition, int> Leaders(string call, IEnumerable<string> topics)
    {
        string[] names = [.. topics.Distinct()];
        Dictionary<TopicPartition, int> leaders = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in names.Length == 0 ? [] : Metadata(call, names).Topics)
        {
            if (topic.ErrorCode == ErrorCode.TopicAuthorizationFailed) throw KafkaErrors.OfTopic(topic);
            foreach (MetadataResponse.MetadataResponsePartition one in topic.Partitions)
                leaders[new TopicPartition(topic.Name!, one.PartitionIndex)] = one.LeaderId;
        }

        return leaders;
    }

    /// <summary>The partitions of those topics that are there, in order.</summary>
    public List<TopicPartition> Partitions(IEnumerable<string> topics) => [.. Leaders("metadata", topics).Keys.InOrder()];

    /// <summary>The brokers, or the controllers when the servers are such.</summary>
    public DescribeClusterResponse Describe(bool withFenced = false) => Call<DescribeClusterRequest, DescribeClusterResponse>(
        "listNodes",
        new DescribeClusterRequest
        {
            EndpointType = settings.AreControllers ? ControllerEndpoints : BrokerEndpoints,
            IncludeFencedBrokers = withFenced,
        },
        static answer => (answer.ErrorCode, answer.ErrorMessage));

    /// <summary>A connection to any server; for questions about the connection itself.</summary>
    /// <exception cref="IOException">No server can be reached.</exception>
    public ServerConnection Any() =>
        _any ??= settings.AreControllers ? ActiveController(Reach(settings.Servers)) : Reach([.. settings.Servers, .. _lastSeen]);

    /// <summary>A connection to one broker, or to one controller when the servers are such.</summary>
    /// <exception cref="IOException">It cannot be reached.</exception>
    public ServerConnection Broker(int id) => Reach([AddressOf(id) ?? throw new IOException($"Broker {id} is not available.")]);

    /// <summary>The same, or null when it cannot be reached; other connections stay as they are.</summary>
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

    /// <summary>Tries something until it succeeds, fails for good or the time is over.</summary>
    /// <exception cref="TimeoutException">It did not succeed in time.</exception>
    /// <exception cref="ServerErrorException">A server refused it.</exception>
    public T Repeat<T>(string call, Func<T> attempt)
    {
        // Whoever is trying already decides whether to try again.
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

    /// <summary>For those who have a loop of their own: tries once, and pauses after a failure that may pass.</summary>
    /// <exception cref="ServerErrorException">A server refused it for good.</exception>
    public bool Attempt(Action attempt)
    {
        if (Try(attempt) is null) return true;
        Thread.Sleep(settings.RetryBackoffMs);
        return false;
    }

    public void Dispose() => Forget();

    private Exception? Try(Action attempt)
    {
        bool wasTrying = _isTrying;
        _isTrying = true;
        try
        {
            attempt();
            return null;
        }
        catch (ServerErrorException refusal) when (MayPass(refusal.Code))
        {
            if (refusal.Code is ErrorCode.NotController or ErrorCode.NotLeaderOrFollower) _any = null;
            return refusal;
        }
        catch (Exception lost) when (lost is IOException or TimeoutException)
        {
            Report(lost);
            Forget();
            return lost;
        }
        finally
        {
            _isTrying = wasTrying;
        }
    }

    private void Report(Exception lost)
    {
        if (_reported.Add(lost.Message)) settings.Unreachable?.Invoke(lost.Message);
    }

    private static bool MayPass(ErrorCode code) => code is ErrorCode.NotController or ErrorCode.CoordinatorLoadInProgress
        or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower
        or ErrorCode.RequestTimedOut or ErrorCode.ReplicaNotAvailable or ErrorCode.KafkaStorageError or ErrorCode.OffsetNotAvailable
        or ErrorCode.UnknownLeaderEpoch or ErrorCode.FencedLeaderEpoch or ErrorCode.ConcurrentTransactions
        or ErrorCode.UnstableOffsetCommit or ErrorCode.NetworkException;

    private static TResponse Ask<TRequest, TResponse>(
        ServerConnection server, TRequest request, Func<TResponse, (ErrorCode Code, string? Text)>? error, short highest)
        where TRequest : IRequest<TRequest>
        where TResponse : IMessage<TResponse>
    {
        TResponse answer = server.Call<TRequest, TResponse>(request, highest);
        if (error?.Invoke(answer) is { Code: not ErrorCode.None } refusal) throw new ServerErrorException(refusal.Code, refusal.Text);
        return answer;
    }

    private FindCoordinatorResponse.Coordinator FindCoordinator(CoordinatorKind kind, string key)
    {
        ServerConnection server = Any();
        if (server.VersionOf(ApiKey.FindCoordinator) < FindCoordinatorsLowest)
            throw new ServerErrorException(ErrorCode.UnsupportedVersion, "The cluster is older than Apache Kafka 3.0.");
        FindCoordinatorResponse.Coordinator found = server.Call<FindCoordinatorRequest, FindCoordinatorResponse>(
            new FindCoordinatorRequest { KeyType = (sbyte)kind, CoordinatorKeys = [key] }).Coordinators[0];
        if (found.ErrorCode == ErrorCode.GroupAuthorizationFailed)
            throw new ServerErrorException(found.ErrorCode, $"Not authorized to access group: {key}");
        if (found.ErrorCode != ErrorCode.None) throw new ServerErrorException(found.ErrorCode, found.ErrorMessage);
        _brokers[found.NodeId] = new DnsEndPoint(found.Host, found.Port);
        return found;
    }

    private DnsEndPoint? AddressOf(int id)
    {
        if (_brokers.TryGetValue(id, out DnsEndPoint? address)) return address;
        ServerConnection any = Any();
        if (!settings.AreControllers) Remember(any.Call<MetadataRequest, MetadataResponse>(new MetadataRequest { Topics = [] }));
        return _brokers.GetValueOrDefault(id);
    }

    private ServerConnection ActiveController(ServerConnection one)
    {
        DescribeClusterResponse cluster = one.Call<DescribeClusterRequest, DescribeClusterResponse>(
            new DescribeClusterRequest { EndpointType = ControllerEndpoints });
        if (cluster.ErrorCode != ErrorCode.None) throw new ServerErrorException(cluster.ErrorCode, cluster.ErrorMessage);
        foreach (DescribeClusterResponse.DescribeClusterBroker node in cluster.Brokers)
            _brokers[node.BrokerId] = new DnsEndPoint(node.Host, node.Port);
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
                bool isHasty = servers.Count > 1 && !_failedAtMs.ContainsKey(server) && settings.RequestTimeoutMs > FirstChanceMs;
                ServerConnection opened = ServerConnection.Open(server, settings, isHasty ? FirstChanceMs : null);
                opened.GivesUp = GivesUp;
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
            throw new ServerErrorException(ErrorCode.BrokerNotAvailable, "No resolvable bootstrap urls given in bootstrap.servers");
        throw last ?? new IOException("There is no server to connect to.");
    }

    private void Remember(MetadataResponse answer)
    {
        foreach (MetadataResponse.MetadataResponseBroker broker in answer.Brokers)
            _brokers[broker.NodeId] = new DnsEndPoint(broker.Host, broker.Port);
        _lastSeen = [.. _brokers.Values];
    }

    /// <summary>Closes all connections; the next call makes new ones.</summary>
    public void Forget()
    {
        foreach (ServerConnection connection in _connections.Values) connection.Dispose();
        _connections.Clear();
        _brokers.Clear();
        _any = null;
    }
}
