using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Metrics;

/// <summary>Everything that a node measures. Pages, MBeans and the meter all read it here, one reader at a time.</summary>
internal sealed class NodeMetrics(ObservationConfig config, IReadOnlyList<IMetricsSource> sources, ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly HashSet<string> _loggedFolded = [];

    public ObservationConfig Config => config;

    /// <summary>Reads all sources into a writer.</summary>
    /// <param name="writer">Takes the values.</param>
    /// <param name="ofBroker">True leaves out what belongs to the controller of the node, false what belongs to its broker.</param>
    /// <param name="cancellation">Stops the measuring after the current source.</param>
    public async Task WriteAsync(MetricsWriter writer, bool? ofBroker = null, CancellationToken cancellation = default)
    {
        await _turn.EnterAsync(cancellation).WithoutHostPool();
        try
        {
            foreach (IMetricsSource source in sources)
            {
                cancellation.ThrowIfCancellationRequested();
                if (ofBroker is null || source.IsOfBroker is null || source.IsOfBroker == ofBroker)
                {
                    await source.WriteAsync(writer).WithoutHostPool();
                }
            }

            writer.AddFolded();
            if (string.Join(", ", writer.Folded.Where(_loggedFolded.Add)) is { Length: > 0 } news)
            {
                MetricsLog.MetricsFolded(logger, config.SeriesMax, news);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Measures some metrics and gives their samples.</summary>
    public async Task<List<MetricSample>> ReadAsync(Func<Metric, bool> wants, CancellationToken cancellation = default)
    {
        MetricSamples samples = new(config, wants);
        await WriteAsync(samples, null, cancellation).WithoutHostPool();
        return samples.Samples;
    }

    public void Dispose() => _turn.Dispose();
}
