using System.Net;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Node;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>
/// Calls the request handlers of the nodes in this process directly. It needs no listener and no credentials, and neither ACLs nor
/// injected network and request faults apply to it. Its members throw <see cref="RetriableException"/> while a node is unavailable.
/// </summary>
internal sealed class LocalClient(IReadOnlyList<LocalNode> nodes) : IBrokerConnections
{
    private const string ClientId = "embedded-client";

    // A node that is killed during a request may never respond.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The newest metadata of any running node.</summary>
    public MetadataImage Image => Newest.Server!.Metadata.Image;

    public PartitionClient Partitions => new(this, RequestTimeout);

    public bool AutoCreatesTopics => nodes[0].Config.Values.Get(ServerDefinitions.AutoCreateTopicsEnable);

    public bool HasSchemas => Newest.Server!.Registry is not null && Image.Topic(nodes[0].Config.Registry.Topic) is not null;

    /// <summary>The metadata of each running node.</summary>
    public IEnumerable<(int NodeId, MetadataImage Image)> Images =>
        nodes.Where(static node => node.IsRunning).Select(static node => (node.Config.NodeId, node.Server!.Metadata.Image));

    private LocalNode Newest => nodes.Where(static node => node.IsRunning).MaxBy(static node => node.Server!.Metadata.Image.Offset)
        ?? throw (nodes.All(static node => node.IsDisposed)
            ? new ObjectDisposedException(nameof(KafkaBroker)) : new RetriableException("No broker is running."));

    /// <summary>Throws unless the error is NONE: <see cref="KafkaBrokerException"/> if a retry cannot help.</summary>
    public static void Check(ErrorCode error, string subject, string? detail = null)
    {
        if (error == ErrorCode.None) return;
        string message = $"{subject}: {error.WireName()}. {(string.IsNullOrEmpty(detail) ? error.Text() : detail)}";
        throw error.IsRetriable() ? new RetriableException(message) : new KafkaBrokerException(message);
    }

    /// <summary>Waits until every running node has applied the metadata that any of them has now.</summary>
    public Task WaitForMetadataAsync(CancellationToken token)
    {
        long? offset = null;
        return Polling.UntilAsync(
            "waiting for the brokers to apply the metadata",
            () => Task.FromResult(Images.Where(node => node.Image.Offset < (offset ??= Image.Offset))
                .Select(static string? (node) => $"Broker {node.NodeId} is behind.").FirstOrDefault()),
            timeout: null, token);
    }

    public SchemaRegistryClient OpenRegistry() => new(
        Newest.Server!.Registry
            ?? throw new InvalidOperationException($"The registry is not running. Set {nameof(KafkaBrokerOptions.EnableSchemaRegistry)}."),
        TimeProvider.System);

    /// <summary>Null while the node is not running.</summary>
    public LogStore? LogsOf(int nodeId) => nodes.FirstOrDefault(node => node.IsRunning && node.Config.NodeId == nodeId)?.Server!.Logs;

    public LedPartition Locate(TopicPartition partition) => LedPartition.Find(Image, partition) is { Leader: >= 0 } led
        ? led : throw new RetriableException($"Partition {partition} has no leader.");

    public int LeaderOf(TopicPartition partition) => Locate(partition).Leader;

    /// <summary>The partition of an internal topic that holds a group or a transactional id; null until that topic exists.</summary>
    public TopicPartition? CoordinatorPartition(string internalTopic, string key) =>
        Image.Topic(internalTopic) is { } topic ? new(internalTopic, JavaHash.CoordinatorPartition(key, topic.Partitions.Length)) : null;

    /// <param name="request">The request.</param>
    /// <param name="nodeId">The node that handles it; null for any.</param>
    /// <param name="highest">The newest version to use.</param>
    public async Task<TResponse> SendAsync<TResponse>(IRequestFor<TResponse> request, int? nodeId = null, short highest = short.MaxValue)
        where TResponse : IMessage<TResponse>
    {
        LocalNode node = nodeId is null ? Newest : nodes.FirstOrDefault(node => node.IsRunning && node.Config.NodeId == nodeId)
            ?? throw new RetriableException($"Broker {nodeId} is not running.");
        BrokerServer server = node.Server!;
        HandlerEntry handler = server.Handlers.Find(request.ApiKey)!;
        RequestContext context = CreateContext(node, request.ApiKey, Math.Min(highest, handler.Versions.Highest));
        try
        {
            // On a thread of its own, so that the timeout also ends a handler that blocks.
            byte[] response = await server.Supervisor.Enter(() => Workers.Run(() => HandleAsync(handler, context, request)))
                .WaitAsync(RequestTimeout, Workers.Time).WithoutHostPool();
            return ForwardedRequest.Decode<TResponse>(response, context);
        }
        catch (Exception cause) when (cause is TimeoutException or CloseConnectionException or IOException || server.IsStopped)
        {
            throw new RetriableException($"Broker {server.NodeId} did not respond to {request.ApiKey}: {cause.Message}", cause);
        }
    }

    Task<TResponse> IBrokerConnections.CallAsync<TResponse>(
        int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame) => SendAsync(request, brokerId);

    // The response is encoded before the leases end, because fetched records still refer to their segments.
    private static async Task<byte[]> HandleAsync(HandlerEntry handler, RequestContext context, IMessage request)
    {
        using WireBuffer body = new();
        request.Write(body, context.ApiVersion);
        try
        {
            return ForwardedRequest.Encode((await handler.CallAsync(context, body.ToArray()).WithoutHostPool())!, context);
        }
        finally
        {
            context.DisposeLeases();
            // A handler may complete on a network thread. The caller must not continue there: a blocking call would stop the node.
            await Workers.Switch();
        }
    }

    private static RequestContext CreateContext(LocalNode node, ApiKey api, short version) => new()
    {
        ApiKey = api,
        ApiVersion = version,
        CorrelationId = 0,
        ClientId = ClientId,
        Session = new ClientSession(CancellationToken.None) { Principal = SuperUserOf(node) },
        Listener = new(node.Config.InterBrokerListener, ApiListeners.Broker, "PLAINTEXT"),
        ConnectionId = -1,
        RemoteAddress = new IPEndPoint(IPAddress.Loopback, 0),
        LocalAddress = new IPEndPoint(IPAddress.Loopback, 0),
        WallClockMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
        // Without the node's authorizer, these fail with SECURITY_DISABLED.
        Authorizer = api is ApiKey.CreateAcls or ApiKey.DeleteAcls ? node.Server!.Handlers.Authorizer : Authorizer.Off,
    };

    // The active controller authorizes the requests that another node forwards to it.
    private static Principal SuperUserOf(LocalNode node) =>
        node.Config.Resolver.StaticConfigs.GetValueOrDefault("super.users", "").Split(';', StringSplitOptions.TrimEntries)
            .FirstOrDefault(static user => !GroupSet.IsGroup(user))?.Split(':', 2) is [var type, var name]
            ? new(type, name) : Principal.Anonymous;
}
