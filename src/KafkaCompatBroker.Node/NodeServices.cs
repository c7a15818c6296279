using KafkaCompatBroker.Metrics;

namespace KafkaCompatBroker.Node;

/// <summary>
/// The services of a broker, in the order in which they start. All are added while the node is composed, so that their metrics
/// are served during log recovery. They start later, when the logs are open.
/// </summary>
internal sealed class NodeServices
{
    private readonly List<NodeService> _services = [];
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Stops the services that have started, and the resources that they use.</summary>
    public StopOrder Stops { get; } = new();

    public IEnumerable<IMetricsSource> Metrics => _services.SelectMany(static service => service.Metrics);

    /// <summary>Completes with the cause when the node can no longer serve.</summary>
    public Task<Exception> Failure => _failure.Task;

    public void Add(params IEnumerable<NodeService> services) => _services.AddRange(services);

    public void Start()
    {
        foreach (NodeService service in _services)
        {
            Stops.Add(service.Name, _ => service.StopAsync());
            service.Start();
        }
    }

    public void Fail(Exception cause) => _failure.TrySetResult(cause);
}
