using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Threading.Buffers;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The services of a node. They start by phase, and within a phase in the order in which they were added. All are added while the node is
/// composed, so that their metrics and routes are served during log recovery.
/// </summary>
internal sealed class NodeServices
{
    private readonly List<(StartPhase Phase, NodeService Service)> _services = [];
    private readonly Completion<Exception> _failure = new();

    /// <param name="log">Logs an unexpected failure of the named work, which the node survives.</param>
    public NodeServices(Action<string, Exception> log, TimeProvider time)
    {
        Supervisor = new(cause => _failure.TrySetResult(cause), log, time);
        Stops = new(Supervisor);
    }

    public Supervisor Supervisor { get; }

    /// <summary>Stops the services that have started, and the resources that they use.</summary>
    public StopOrder Stops { get; }

    public IEnumerable<IMetricsSource> Metrics => _services.SelectMany(static entry => entry.Service.Metrics);

    /// <summary>Completes with the cause when the node can no longer serve.</summary>
    public Task<Exception> Failure => _failure.Task;

    public void StopOnFailure(Func<Task> stop, ILogger logger, int nodeId) => Failure.Then(() =>
    {
        // A part that runs out of memory while it stops keeps its ports and files. If the node itself fills the heap, no wait helps.
        BufferPool.WaitForRoom(TimeSpan.FromSeconds(10));
        if (Supervisor.Failure is { } cause) SupervisorLog.NodeFailed(logger, cause, nodeId);
        stop().IgnoreFailure();
    });

    public void Add(StartPhase phase, params IEnumerable<NodeService> services) =>
        _services.AddRange(services.Select(service => (phase, service)));

    public IEnumerable<HttpRoute> CreateRoutes() => _services.SelectMany(static entry => entry.Service.CreateRoutes());

    public void Start(StartPhase phase)
    {
        foreach ((_, NodeService service) in _services.Where(entry => entry.Phase == phase))
        {
            Stops.Add(service.Name, _ => service.StopAsync());
            service.Start();
        }
    }

    /// <summary>
    /// Stops the node. If a disk or the stored metadata is the cause, its memory is intact, so it hands its leaderships over and closes
    /// the healthy logs. After any other cause it stops as if it had been killed.
    /// </summary>
    public void Fail(Exception cause)
    {
        bool isForeseen = cause is IOException or UnauthorizedAccessException or TimeoutException or QuorumException or FormatException
            or WireFormatException or RecordFormatException;
        if (isForeseen) _failure.TrySetResult(cause);
        else Supervisor.Fail(cause);
    }
}
