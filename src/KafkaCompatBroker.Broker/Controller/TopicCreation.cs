using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Coordination.Configs;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>Creates topics that clients use before anybody created them, internal ones with the properties that Kafka gives them.</summary>
public sealed class TopicCreation(IActiveController controller, ClusterView cluster, TimeProvider time)
{
    private const short ControllerDefault = -1;

    // Behind a client's question wait the others of its connection; without a controller they must not wait as long as it is without one.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    // Clients can make up names without end.
    private const int RefusalsMax = 1_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task> _underWay = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _refusals = new(StringComparer.Ordinal);
    private readonly RepeatedFailures _failures = new(time);

    /// <summary>Where it is said why a topic cannot be created: those who need it only see that it is not there.</summary>
    public ILogger Logger { private get; set; } = NullLogger.Instance;

    /// <summary>The broker's handlers: a client with quotas or rights creates topics as if it had asked itself (KIP-599).</summary>
    public HandlerTable? Handlers { private get; set; }

    /// <summary>
    /// Begins to create topics that nobody is creating already, and waits until they are there, but not long: clients ask again.
    /// </summary>
    /// <param name="names">The topics.</param>
    /// <param name="token">Gives up waiting.</param>
    /// <param name="client">The request of the client that uses them; null for topics that the broker needs itself.</param>
    public async Task CreateAsync(IReadOnlyCollection<string> names, CancellationToken token, RequestContext? client = null)
    {
        try
        {
            ConfigValues values = cluster.BrokerValues();
            await Task.WhenAll(Begin([.. names.Select(name => Describe(name, values))], client)).WaitAsync(WaitMax, time, token)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // It goes on without the client.
        }
    }

    /// <summary>Begins to create topics as somebody describes them, those that nobody is creating already.</summary>
    /// <param name="topics">The topics.</param>
    /// <param name="client">The request of the client that needs them.</param>
    /// <returns>What goes on until they are there, or refused.</returns>
    public Task[] Begin(IReadOnlyCollection<CreateTopicsRequest.CreatableTopic> topics, RequestContext? client)
    {
        lock (_gate)
        {
            CreateTopicsRequest.CreatableTopic[] idle = [.. topics.Where(topic => !_underWay.ContainsKey(topic.Name))];
            if (idle.Length > 0)
            {
                Task creation = RequestAsync(idle, client);
                foreach (CreateTopicsRequest.CreatableTopic topic in idle) _underWay[topic.Name] = creation;
            }

            return [.. topics.Select(topic => _underWay[topic.Name]).Distinct()];
        }
    }

    /// <summary>Why a topic could not be created the last time; null when that is not known.</summary>
    public string? RefusalOf(string topic)
    {
        lock (_gate) return _refusals.GetValueOrDefault(topic);
    }

    private async Task RequestAsync(CreateTopicsRequest.CreatableTopic[] topics, RequestContext? client)
    {
        // The controller may be in this process and answer at once.
        await Task.Yield();
        try
        {
            var request = new CreateTopicsRequest { Topics = topics };
            IMessage? answer = client is { Quota: not null } or { Authorizer.IsOn: true } && Handlers is { } handlers
                ? await handlers.CallForAsync(client, request).ConfigureAwait(false)
                : await controller.CreateTopicsAsync(request, CancellationToken.None).ConfigureAwait(false);
            foreach (CreateTopicsResponse.CreatableTopicResult topic in (answer as CreateTopicsResponse)?.Topics ?? [])
            {
                bool isThere = topic.ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists;
                if (!isThere) Report(topic.Name, $"{topic.ErrorCode} {topic.ErrorMessage}");
                Remember(topic.Name, isThere ? null : topic.ErrorMessage ?? topic.ErrorCode.Text());
            }
        }
        catch (CloseConnectionException cause)
        {
            // No controller has answered; whoever needs the topics asks again.
            foreach (CreateTopicsRequest.CreatableTopic topic in topics) Report(topic.Name, cause.Message);
        }
        finally
        {
            lock (_gate)
                foreach (CreateTopicsRequest.CreatableTopic topic in topics) _underWay.Remove(topic.Name);
        }
    }

    private void Remember(string topic, string? refusal)
    {
        lock (_gate)
        {
            if (_refusals.Count >= RefusalsMax) _refusals.Clear();
            if (refusal is null) _refusals.Remove(topic);
            else _refusals[topic] = refusal;
        }
    }

    private void Report(string topic, string reason)
    {
        if (_failures.IsNews(topic, reason)) BrokerLog.TopicCreationFailed(Logger, topic, reason);
    }

    private bool IsSetHere(string property) => cluster.Configs.StaticConfigs.ContainsKey(property);

    private CreateTopicsRequest.CreatableTopic Describe(string name, ConfigValues values) => name switch
    {
        TopicName.GroupMetadata =>
            Internal(name, values.Int("offsets.topic.num.partitions"), values.Short("offsets.topic.replication.factor"),
            ("compression.type", "producer"), ("cleanup.policy", "compact"),
            ("segment.bytes", values.Printed("offsets.topic.segment.bytes")!)),
        TopicName.TransactionState =>
            Internal(name, values.Int("transaction.state.log.num.partitions"), values.Short("transaction.state.log.replication.factor"),
            ("compression.type", "uncompressed"), ("cleanup.policy", "compact"),
            ("segment.bytes", values.Printed("transaction.state.log.segment.bytes")!),
            ("min.insync.replicas", values.Printed("transaction.state.log.min.isr")!), ("unclean.leader.election.enable", "false")),
        TopicName.ShareGroupState =>
            Internal(
                name, values.Int("share.coordinator.state.topic.num.partitions"),
                values.Short("share.coordinator.state.topic.replication.factor"),
            ("compression.type", "producer"), ("cleanup.policy", "delete"), ("retention.ms", "-1"),
            ("segment.bytes", values.Printed("share.coordinator.state.topic.segment.bytes")!),
            ("min.insync.replicas", values.Printed("share.coordinator.state.topic.min.isr")!)),
        _ => new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = IsSetHere("num.partitions") ? values.Int("num.partitions") : ControllerDefault,
            ReplicationFactor = IsSetHere("default.replication.factor")
                ? (short)values.Int("default.replication.factor") : ControllerDefault,
        },
    };

    private static CreateTopicsRequest.CreatableTopic Internal(
        string name, int partitions, short replicationFactor, params (string Name, string Value)[] configs) => new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = replicationFactor,
            Configs =
            [.. configs.Select(static config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value })],
        };
}
