using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Balancing;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>Composes the balancer: it runs on a controller, and a broker forwards commands and reports its disks to it.</summary>
internal sealed class BalanceServices(NodeContext node, ClusterView cluster, HandlerTable controllers)
{
    private const ErrorCode Unsupported = ErrorCode.UnsupportedVersion;
    private const string ForeignController =
        "The active controller is Apache Kafka, which has no balancer. Reassignments in progress will finish, "
        + "no new ones begin, and maintenance is not honoured until a controller of this release is active.";

    private readonly ILogger _logger = node.Loggers.CreateLogger<ControllerBalancer>();
    private ControllerBalancer? _balancer;
    private ControllerChannel? _channel;

    public bool IsInUse => BalanceView.IsInUse(cluster.Image, cluster.Configs);

    private bool IsForeign => cluster.Image.IsForeignController(cluster.ActiveControllerId);

    public void AddController(ControllerShell shell, MetadataLog log)
    {
        ControllerBalancer balancer = _balancer = new(shell, log, cluster, node.Time, _logger, Audit);
        controllers
            .AddActive(new DescribeBalanceHandler(balancer), DescribeBalanceHandler.Refuse)
            .AddActive(new AlterBalanceHandler(balancer), AlterBalanceHandler.Refuse)
            .Add(new ReportDisksHandler(balancer));
        NodeService service = new("balancer", balancer.Start, balancer.StopAsync) { Metrics = [new Gauges(balancer, cluster)] };
        node.Services.Add(StartPhase.QuorumJoined, service);
    }

    /// <summary>Call it after <see cref="AddController"/> on a node that has both roles.</summary>
    public void AddBroker(PartitionHost host, LogStore logs, QuorumEndpoints endpoints, HandlerTable brokers)
    {
        // A command may plan for a second, so it has a connection on which no other request waits behind it.
        ControllerChannel channel = _channel = new(endpoints, cluster.NodeId, $"broker-{cluster.NodeId}-balancer", node.Time);
        node.Stops.Add("connection to the balancer", _ => channel.Dispose());
        HandlerTable? here = _balancer is null ? null : controllers;
        TimeSpan timeout = TimeSpan.FromMilliseconds(node.Config.Values.Get(NetworkDefinitions.RequestTimeoutMs));
        brokers
            .Forward<DescribeBalanceRequest, DescribeBalanceResponse>(
                channel, here, timeout, _ => IsForeign ? new() { ErrorCode = Unsupported, ErrorMessage = ForeignController } : null)
            .Forward<AlterBalanceRequest, AlterBalanceResponse>(
                channel, here, timeout, _ => IsForeign ? new() { ErrorCode = Unsupported, ErrorMessage = ForeignController } : null);
        DiskReporter reporter =
            new(cluster, channel, _balancer, new LocalDisks(host, logs, cluster, node.Time, _logger, Audit), node.Time, _logger);
        node.Services.Add(StartPhase.Serving, new NodeService("disk reports", reporter.Start, reporter.StopAsync));
    }

    /// <summary>Asks the active controller in this node's name. A node that is no broker gets an empty response.</summary>
    public Task<DescribeBalanceResponse> DescribeAsync(TimeSpan timeout) =>
        _channel?.CallAsync<DescribeBalanceRequest, DescribeBalanceResponse>(
            static () => new(), _balancer is { } here ? () => here.DescribeAsync(CancellationToken.None) : null,
            static response => response.ErrorCode, timeout, CancellationToken.None)
        ?? Task.FromResult(new DescribeBalanceResponse());

    private void Audit(AuditedAction change) => node.Audit?.OnOwnChange(change);

    private sealed class Gauges(ControllerBalancer balancer, ClusterView cluster) : IMetricsSource
    {
        public bool? IsOfBroker => false;

        public ValueTask WriteAsync(MetricsWriter writer)
        {
            BalanceProgress progress = balancer.Progress ?? new(0, 0, 0, 0, 0);
            MetadataImage image = cluster.Image;
            Add("moves_running", "Reassignments of the balancer that are in progress.", progress.MovesRunning);
            Add("moves_left", "Steps of the balancer that are running or planned.", progress.MovesLeft);
            Add("bytes_left", "Bytes that the balancer's steps still have to copy.", progress.BytesLeft);
            Add("obstacles", "Partitions and disks for which the balancer cannot reach a goal.", progress.Obstacles);
            Add("lost_brokers", "Brokers that have been fenced for longer than balance.lost.after.ms.", progress.LostBrokers);
            Add("brokers_in_maintenance", "Brokers that are in maintenance.", image.Brokers.Keys.Count(image.IsInMaintenance));
            return ValueTask.CompletedTask;

            void Add(string name, string help, long value) => writer.Add(Metric.Gauge($"kafka_balancer_{name}", help), value);
        }
    }
}
