using System.Diagnostics;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The node's state, its network and its log, under the names of Apache Kafka's KafkaServer, SocketServer and KafkaRequestHandlerPool.
/// </summary>
internal sealed class ServerMetrics(NodeHealth health, NetworkServer network, LeveledLoggers loggers, TimeProvider time) : IMetricsSource
{
    private static readonly BeanType Sockets = new("kafka.server", "socket-server-metrics") { ConfluentSpelling = "socketservermetrics" };
    private static readonly BeanType SocketServer = new("kafka.network", "SocketServer");
    private static readonly BeanType Acceptor = new("kafka.network", "Acceptor");
    private static readonly BeanType Channel = new("kafka.network", "RequestChannel");
    private static readonly BeanType Handlers = new("kafka.server", "KafkaRequestHandlerPool");

    private readonly RecentRates _rates = new(time);

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        writer.Add(
            BeanType.Server.Gauge("BrokerState", "1 starting, 2 recovering, 3 running, 6 about to shut down, 7 shutting down."),
            (int)health.State);
        AddListeners(writer);
        AddSoftware(writer);
        AddThreads(writer);
        Metric events = Metric.Counter("kafka_log_events_total", "Warnings and errors that were logged.");
        foreach ((string logger, long warnings, long errors) in loggers.CountEvents())
        {
            writer.Add(events, warnings, ("level", "WARN"), ("logger", logger));
            writer.Add(events, errors, ("level", "ERROR"), ("logger", logger));
        }

        return ValueTask.CompletedTask;
    }

    private void AddListeners(MetricsWriter writer)
    {
        IReadOnlyList<(string Listener, long Opened, long Closed)> counts = network.CountConnections();
        WatchedListener[] listeners =
        [
            .. from same in network.Listeners.GroupBy(static listener => listener.Name)
               let count = counts.FirstOrDefault(counted => counted.Listener == same.Key)
               select new WatchedListener(same.Key, count.Opened, count.Closed, same.Max(static loop => loop.BlockedMs)),
        ];
        Add(Sockets.Attribute("connection-count", "Open connections."), static listener => Math.Max(0, listener.Opened - listener.Closed));
        Add(Sockets.Attribute("connection-creation-total", "Connections that were opened."), static listener => listener.Opened);
        Add(Sockets.Attribute("connection-close-total", "Connections that were closed."), static listener => listener.Closed);
        Add(Sockets.Attribute("connection-creation-rate", "Connections opened per second."),
            listener => _rates.PerSecond($"{listener.Name} opened", listener.Opened));
        Add(Sockets.Attribute("connection-close-rate", "Connections closed per second."),
            listener => _rates.PerSecond($"{listener.Name} closed", listener.Closed));
        Add(Acceptor.Gauge("AcceptorBlockedPercent", "Share of the time in which a limit kept new connections waiting, 0 to 1."),
            listener => Math.Min(1, _rates.PerSecond($"{listener.Name} blocked", listener.BlockedMs) / 1000));

        void Add(Metric metric, Func<WatchedListener, double> read)
        {
            foreach (WatchedListener listener in listeners) writer.Add(metric, read(listener), ("listener", listener.Name));
        }
    }

    private void AddSoftware(MetricsWriter writer)
    {
        Metric metric = Sockets.Attribute("connections", "Open connections by the client's software.");
        IEnumerable<ClientSession> sessions = network.Connections.Select(static connection => connection.State).OfType<ClientSession>();
        foreach (((string name, string version), int count)
            in sessions.CountBy(static client => (client.SoftwareName, client.SoftwareVersion)))
        {
            writer.Add(metric, count, ("client_software_name", name), ("client_software_version", version));
        }
    }

    private void AddThreads(MetricsWriter writer)
    {
        writer.Add(
            Channel.Gauge("RequestQueueSize", "Ready connections that network threads have not served yet."),
            network.Threads.Sum(static thread => thread.Waiting));
        writer.Add(
            Channel.Gauge("ResponseQueueSize", "Connections with responses that their peers have not read yet."),
            network.Connections.Count(static connection => connection.UnsentBytes > 0));
        if (writer.Config.HasJvmNames)
        {
            writer.Add(Metric.Gauge("jvm_threads_deadlocked", "Network threads that have hung for 30 seconds."), health.HungThreads);
        }

        if (network.BusyTicks is not { Count: > 0 } threads) return;

        double idle = Math.Max(0, 1 - (_rates.PerSecond("busy", threads.Sum()) / Stopwatch.Frequency / threads.Count));
        writer.Add(SocketServer.Gauge("NetworkProcessorAvgIdlePercent", "Fraction of time that network threads are idle, 0 to 1."), idle);
        Metric handlers = Handlers.Gauge("RequestHandlerAvgIdlePercent", "Idle share of the network threads, which handle requests.");
        writer.Add(handlers with { Attribute = "OneMinuteRate", ConfluentName = $"{handlers.ConfluentName}_oneminuterate" }, idle);
    }

    private sealed record WatchedListener(string Name, long Opened, long Closed, long BlockedMs);
}
