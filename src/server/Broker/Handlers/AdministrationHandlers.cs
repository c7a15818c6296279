using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Handlers.Configs;
using KafkaCompatBroker.Broker.Handlers.Security;
using KafkaCompatBroker.Broker.Handlers.Topics;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers;

/// <summary>Registers the metadata and administration handlers of a node, for each kind of listener.</summary>
public sealed class AdministrationHandlers(
    ClusterView cluster, IActiveController controller, TopicCreation creation, LoggerConfigs loggers,
    IClientMetricsReceiver clientMetrics, TimeProvider time)
{
    private TelemetryReception Telemetry { get; } = new(cluster, clientMetrics, time);

    public RecentlyFenced RecentlyFenced { get; } = new(time);

    /// <summary>Auto-creates topics on first use.</summary>
    public TopicCreation Creation => creation;

    /// <summary>Whether ApiVersions advertises the telemetry APIs now.</summary>
    public bool OffersTelemetry() => Telemetry.IsWanted;

    /// <summary>Registers the APIs of a broker listener.</summary>
    public HandlerTable AddToBroker(HandlerTable table, ILogger logger) => AddCommon(table)
        .Add(new AlterConfigsHandler(controller, cluster))
        .Add(new IncrementalAlterConfigsHandler(controller, loggers, cluster))
        .Add(new MetadataHandler(cluster, Creation, RecentlyFenced, new LoopbackWarning(logger)))
        .Add(new FindCoordinatorHandler(cluster, Creation))
        .Add(new DescribeClientQuotasHandler(cluster))
        .Add(new DescribeUserScramCredentialsHandler(cluster))
        .Add(new DescribeTopicPartitionsHandler(cluster))
        .Add(new ListConfigResourcesHandler(cluster))
        .AddHidden(new GetTelemetrySubscriptionsHandler(Telemetry))
        .AddHidden(new PushTelemetryHandler(Telemetry));

    /// <summary>Registers the admin APIs of a controller listener (KIP-919).</summary>
    /// <param name="table">The controller's handlers.</param>
    /// <param name="here">This node's controller; requests sent directly to a controller are not forwarded.</param>
    public HandlerTable AddToController(HandlerTable table, IActiveController here) => AddCommon(table)
        .AddActive(new AlterConfigsHandler(here, cluster), WholeRequestErrors.To)
        .AddActive(new IncrementalAlterConfigsHandler(here, loggers, cluster), WholeRequestErrors.To);

    private TokenSecret? Secret() =>
        cluster.BrokerValues().Get(SecurityDefinitions.DelegationTokenSecretKey) is { Length: > 0 } key ? new TokenSecret(key) : null;

    private HandlerTable AddCommon(HandlerTable table) => table
        .Add(new DescribeConfigsHandler(cluster, loggers))
        .Add(new DescribeClusterHandler(cluster))
        .Add(new DescribeAclsHandler(cluster))
        .Add(new DescribeDelegationTokenHandler(cluster, Secret()))
        .Add(new SaslHandshakeHandler())
        .Add(new SaslAuthenticateHandler());
}
