using System.Collections.Concurrent;
using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Mirrors.Clusters;

/// <summary>One side of a copy. <see cref="Admin"/> belongs to the command's own thread; all else is thread-safe.</summary>
internal sealed class ClusterAccess : IDisposable
{
    private const short FetchByNameHighest = 12;

    private readonly ConcurrentDictionary<int, DnsEndPoint> _brokers = new();
    private readonly PooledConnections _connections;
    private readonly ClusterClient _lookups;
    private volatile bool _hasTopicIds;

    /// <param name="context">The run.</param>
    /// <param name="name">How messages call it.</param>
    /// <param name="servers">Where to connect.</param>
    /// <param name="properties">The client's properties.</param>
    public ClusterAccess(ToolContext context, string name, string servers, Dictionary<string, string> properties)
    {
        properties.TryAdd("client.id", "kafka-broker-copy");
        ClientSettings settings = ClientProperties.Settings(context, servers, properties);
        Name = name;
        Properties = properties;
        Admin = new(settings);
        _lookups = new(settings with { ApiTimeoutMs = 0, Unreachable = null });
        _connections = new(
            settings,
            id => _brokers.GetValueOrDefault(id) ?? throw new IOException($"Broker {id} of {name} is not available."),
            api => api == ApiKey.Fetch && !_hasTopicIds ? FetchByNameHighest : short.MaxValue);
        Partitions = new(_connections, TimeSpan.FromMilliseconds(settings.RequestTimeoutMs));
        Id = Admin.Metadata("describeCluster", []).ClusterId ?? "";
    }

    public string Name { get; }

    /// <summary>The cluster id when the command began.</summary>
    public string Id { get; }

    public IReadOnlyDictionary<string, string> Properties { get; }

    public ClusterClient Admin { get; }

    public PartitionClient Partitions { get; }

    public static bool IsDenied(ErrorCode error) =>
        error is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed;

    public bool Serves(ApiKey api) => Admin.Retry("apiVersions", () => Admin.Any().Serves(api));

    /// <summary>A sentence for an error, which names <paramref name="right"/> if that is what the user lacks.</summary>
    public string Explain(ErrorCode error, string? message, string right) =>
        IsDenied(error) ? $"At {Name} the user lacks the right {right}."
        : $"At {Name}: {(string.IsNullOrEmpty(message) ? error.Text() : message)}";

    /// <summary>Runs calls, and turns a refusal into a sentence that names the right which they need.</summary>
    /// <exception cref="ToolFailure">A call was refused.</exception>
    public T Needing<T>(string right, Func<T> calls)
    {
        try
        {
            return calls();
        }
        catch (ServerErrorException refusal)
        {
            throw new ToolFailure(Explain(refusal.Code, refusal.Message, right)) { Code = refusal.Code };
        }
    }

    /// <summary>Asks once for the leaders of topics. A partition that has none, or does not exist, is left out.</summary>
    public Dictionary<TopicPartition, LedPartition> FindLeaders(IEnumerable<string> topics)
    {
        MetadataResponse metadata;
        try
        {
            lock (_lookups) metadata = Checked(_lookups.Metadata("metadata", topics.Distinct()));
        }
        catch (TimeoutException lost)
        {
            throw new IOException($"No broker of {Name} responds: {lost.InnerException?.Message}", lost);
        }

        Dictionary<TopicPartition, LedPartition> leaders = [];
        foreach (MetadataResponse.MetadataResponseTopic topic in metadata.Topics)
        {
            foreach (MetadataResponse.MetadataResponsePartition each in topic.Partitions.Where(static each => each.LeaderId >= 0))
            {
                LedPartition led = new(topic.Name ?? "", topic.TopicId, each.PartitionIndex, each.LeaderId, each.LeaderEpoch);
                leaders[led.Key] = led;
            }
        }

        return leaders;
    }

    /// <summary>All topics that the user may describe, with the user's rights on them.</summary>
    public MetadataResponse.MetadataResponseTopic[] ListTopics() => Checked(Admin.Call<MetadataRequest, MetadataResponse>(
        "listTopics", new() { Topics = null, AllowAutoTopicCreation = false, IncludeTopicAuthorizedOperations = true })).Topics;

    /// <summary>Asks once for an offset of each partition.</summary>
    public Dictionary<TopicPartition, ListedOffset> ListOffsets(IEnumerable<LedPartition> partitions, long time, bool isCommitted = false)
    {
        // Without the epochs, each leader gets one request.
        OffsetListing listing = new() { IsReadCommitted = isCommitted, TimeoutMs = Admin.Settings.RequestTimeoutMs };
        return Partitions.ListOffsetsAsync(partitions.Select(static led => led with { LeaderEpoch = -1 }), time, listing)
            .GetAwaiter().GetResult().ToDictionary(static listed => listed.Partition);
    }

    public void Dispose()
    {
        _connections.Dispose();
        _lookups.Dispose();
        Admin.Dispose();
    }

    // In a migration, the name of the old cluster is often pointed at the new one.
    private MetadataResponse Checked(MetadataResponse metadata)
    {
        if (metadata.ClusterId is { } id && id != Id) throw new ToolFailure($"The address of {Name} now leads to another cluster, {id}.");
        foreach (MetadataResponse.MetadataResponseBroker broker in metadata.Brokers)
        {
            _brokers[broker.NodeId] = new(broker.Host, broker.Port);
        }

        if (metadata.Topics.Any(static topic => topic.TopicId != Uuid.Zero)) _hasTopicIds = true;
        return metadata;
    }
}
