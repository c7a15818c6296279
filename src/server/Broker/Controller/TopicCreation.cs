using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Auto-creates topics on first use. Internal topics get Kafka's configuration, but inherit no retention.</summary>
/// <remarks>
/// A client whose identity matters (quotas, ACLs, topic rules, the audit log) creates them through the broker's
/// <paramref name="handlers"/>, as if it had sent the request (KIP-599).
/// </remarks>
public sealed class TopicCreation(
    IActiveController controller, ClusterView cluster, HandlerTable? handlers, TimeProvider time, ILogger logger)
{
    private const short ControllerDefault = -1;

    // Later requests of the connection queue behind this one; they must not wait for as long as there is no controller.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    // A limit is needed because clients can send any number of names.
    private const int RefusalsMax = 1_000;

    // A refusal may quote a value that a Streams client has sent. Other refusals are much shorter than this many characters.
    private const int RefusalLengthMax = 2_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _inFlight = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _refusals = new(StringComparer.Ordinal);
    private readonly RepeatedFailures _failures = new(time);

    /// <summary>Null when this broker has no Schema Registry. A client may be the first to name its topic.</summary>
    public RegistryConfig? Registry { get; init; }

    /// <summary>Null delays no topic.</summary>
    public ClusterFormation? Formation { get; init; }

    /// <summary>Whether a topic is not created yet, because the cluster still expects brokers for its replicas.</summary>
    public bool Delays(string name) => Formation?.Delays(Describe(name, cluster.BrokerValues())) == true;

    /// <summary>Starts creating the topics that are not already being created, and waits briefly for them; clients retry.</summary>
    /// <param name="names">The topics.</param>
    /// <param name="client">The request of the client that uses them; null for topics that the broker needs itself.</param>
    public async Task CreateAsync(IReadOnlyCollection<string> names, CancellationToken token, RequestContext? client = null)
    {
        try
        {
            ConfigValues values = cluster.BrokerValues();
            await Task.WhenAll(Begin(names.ToArray(name => Describe(name, values)), client)).WaitAsync(WaitMax, time, token)
                .WithoutHostPool();
        }
        catch (TimeoutException)
        {
            // Creation continues in the background.
        }
    }

    /// <summary>Starts creating topics with the given settings, except those that are delayed or already being created.</summary>
    /// <param name="client">The request of the client that needs them.</param>
    /// <returns>Tasks that complete when the topics are created or rejected.</returns>
    public Task[] Begin(IReadOnlyCollection<CreateTopicsRequest.CreatableTopic> topics, RequestContext? client)
    {
        topics = [.. topics.Where(topic => Formation?.Delays(topic) != true)];
        lock (_gate)
        {
            CreateTopicsRequest.CreatableTopic[] idle = [.. topics.Where(topic => !_inFlight.ContainsKey(topic.Name))];
            if (idle.Length > 0)
            {
                Task creation = RequestAsync(idle, client);
                foreach (CreateTopicsRequest.CreatableTopic topic in idle) _inFlight[topic.Name] = creation;
            }

            return [.. topics.Select(topic => _inFlight[topic.Name]).Distinct()];
        }
    }

    /// <summary>The error of the last attempt to create a topic; null if none is recorded.</summary>
    public string? LastErrorOf(string topic)
    {
        lock (_gate) return _refusals.GetValueOrDefault(topic);
    }

    private async Task RequestAsync(CreateTopicsRequest.CreatableTopic[] topics, RequestContext? client)
    {
        // The controller may be in this process and complete synchronously.
        await Workers.Switch();
        try
        {
            var request = new CreateTopicsRequest { Topics = topics };
            IMessage? response = client is not null && handlers is not null && IdentityMatters(client)
                ? await handlers.CallForAsync(client, request).WithoutHostPool()
                : await controller.CreateTopicsAsync(request, CancellationToken.None).WithoutHostPool();
            foreach (CreateTopicsResponse.CreatableTopicResult topic in (response as CreateTopicsResponse)?.Topics ?? [])
            {
                bool isThere = topic.ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists;
                if (!isThere) Report(topic.Name, $"{topic.ErrorCode} {topic.ErrorMessage}");
                Remember(topic.Name, isThere ? null : topic.ErrorMessage ?? topic.ErrorCode.Text());
            }
        }
        catch (CloseConnectionException cause)
        {
            // No controller responded. The next request that needs the topics retries.
            foreach (CreateTopicsRequest.CreatableTopic topic in topics) Report(topic.Name, cause.Message);
        }
        finally
        {
            lock (_gate)
            {
                foreach (CreateTopicsRequest.CreatableTopic topic in topics) _inFlight.Remove(topic.Name);
            }
        }
    }

    private bool IdentityMatters(RequestContext client) =>
        client is { Quota: not null } or { Authorizer.IsOn: true } or { Audit: not null }
        || client.Principal != Principal.Anonymous || !cluster.TopicRules.IsEmpty;

    private void Remember(string topic, string? refusal)
    {
        if (topic.Length > TopicName.LengthMax) return;
        lock (_gate)
        {
            if (_refusals.Count >= RefusalsMax) _refusals.Clear();
            if (refusal is null) _refusals.Remove(topic);
            else _refusals[topic] = refusal[..Math.Min(refusal.Length, RefusalLengthMax)];
        }
    }

    private void Report(string topic, string reason)
    {
        if (_failures.ShouldLog(topic, reason)) BrokerLog.TopicCreationFailed(logger, topic, reason);
    }

    private bool IsSetHere(string property) => cluster.Configs.StaticConfigs.ContainsKey(property);

    private CreateTopicsRequest.CreatableTopic Describe(string name, ConfigValues values) => name switch
    {
        TopicName.GroupMetadata =>
            Internal(name, values.Get(GroupCoordinatorDefinitions.OffsetsTopicNumPartitions),
                values.Get(GroupCoordinatorDefinitions.OffsetsTopicReplicationFactor),
            ("compression.type", "producer"), ("cleanup.policy", "compact"),
            SegmentBytes(values.Printed("offsets.topic.segment.bytes")!)),
        TopicName.TransactionState =>
            Internal(name, values.Get(TransactionDefinitions.TransactionStateLogNumPartitions),
                values.Get(TransactionDefinitions.TransactionStateLogReplicationFactor),
            ("compression.type", "uncompressed"), ("cleanup.policy", "compact"),
            SegmentBytes(values.Printed("transaction.state.log.segment.bytes")!),
            ("min.insync.replicas", values.Printed("transaction.state.log.min.isr")!), ("unclean.leader.election.enable", "false")),
        TopicName.ShareGroupState =>
            Internal(
                name, values.Get(ShareAndStreamsDefinitions.ShareCoordinatorStateTopicNumPartitions),
                values.Get(ShareAndStreamsDefinitions.ShareCoordinatorStateTopicReplicationFactor),
            ("compression.type", "producer"), ("cleanup.policy", "delete"), ("retention.ms", "-1"), ("retention.bytes", "-1"),
            SegmentBytes(values.Printed("share.coordinator.state.topic.segment.bytes")!),
            ("min.insync.replicas", values.Printed("share.coordinator.state.topic.min.isr")!)),
        _ when name == Registry?.Topic => Registry.DescribeTopic(cluster.Image.Brokers.Count),
        _ => new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = IsSetHere("num.partitions") ? values.Get(ServerDefinitions.NumPartitions) : ControllerDefault,
            ReplicationFactor = DefaultReplication.SetIn(cluster.Configs) ?? ControllerDefault,
        },
    };

    // The broker's properties allow smaller sizes than segment.bytes does.
    private static (string Name, string Value) SegmentBytes(string size) =>
        (TopicDefinitions.SegmentBytes.Parse(size, out _) is null ? "segment.bytes" : "internal.segment.bytes", size);

    private static CreateTopicsRequest.CreatableTopic Internal(
        string name, int partitions, short replicationFactor, params (string Name, string Value)[] configs) => new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = replicationFactor,
            Configs =
            configs.ToArray(static config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value }),
        };
}
