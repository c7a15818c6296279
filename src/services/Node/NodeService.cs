using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metrics;

namespace KafkaCompatBroker.Node;

/// <summary>One part of a node, as the composition sees it.</summary>
/// <param name="Name">For the log line if stopping it fails.</param>
/// <param name="Start">Runs once, after the services before it have started.</param>
/// <param name="StopAsync">Runs before the services before it stop, and also if Start has thrown.</param>
internal sealed record NodeService(string Name, Action Start, Func<Task> StopAsync)
{
    public IReadOnlyList<IMetricsSource> Metrics { get; init; } = [];

    /// <summary>Creates the service's routes on the node's HTTP port. It is not called if the node serves no HTTP.</summary>
    public Func<IEnumerable<HttpRoute>> CreateRoutes { get; init; } = static () => [];

    /// <summary>A service that only has metrics or routes.</summary>
    public static NodeService Passive(string name) => Of(name, static () => { }, static () => { });

    /// <summary>A service that stops without waiting for anything.</summary>
    public static NodeService Of(string name, Action start, Action stop) => new(name, start, () =>
    {
        stop();
        return Task.CompletedTask;
    });
}
