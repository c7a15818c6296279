using System.Diagnostics.Metrics;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace KafkaCompatBroker.Host.Export;

/// <summary>
/// Exports the node's metrics periodically. The SDK allocates memory for an instrument's maximum number of series up front and keeps it: 70
/// MB for the partition and group metrics. Those are gauges, which have no history, so each export creates a provider that is just large
/// enough for them. The few counters share one long-lived provider.
/// </summary>
internal sealed class MetricsExport : IDisposable
{
    private const int CounterSeriesMax = 300;

    // Room for series that appear between counting and sending; the SDK sums any beyond that.
    private const int SpareSeries = 16;

    private readonly OtlpExporterOptions _options;
    private readonly ResourceBuilder _resource;
    private readonly MetricReaderTemporalityPreference _temporality;
    private readonly HttpClient _http;
    private readonly MeterProvider _counters;
    private readonly ManualResetEventSlim _ended = new();
    private readonly Thread _thread;

    public MetricsExport(OtlpExporterOptions options, ResourceBuilder resource, OtlpSettings settings, ILogger logger)
    {
        _options = options;
        _temporality = settings.Temporality switch
        {
            "delta" => MetricReaderTemporalityPreference.Delta,
            "lowmemory" => MetricReaderTemporalityPreference.LowMemory,
            _ => MetricReaderTemporalityPreference.Cumulative,
        };
        _resource = resource;
        _http = options.HttpClientFactory();
        options.HttpClientFactory = () => _http;
        _counters = Provide(static instrument => IsGauge(instrument) ? null : CounterSeriesMax);
        _thread = new Thread(() => Run(settings.IntervalMs, logger)) { Name = "otlp-metrics", IsBackground = true };
        _thread.Start();
    }

    public void Dispose()
    {
        _ended.Set();
        _thread.Join();
        _counters.Dispose();
        _http.Dispose();
        _ended.Dispose();
    }

    private static bool IsGauge(Instrument instrument) => instrument is ObservableGauge<double>;

    private static Dictionary<Instrument, int> CountSeries()
    {
        var counts = new Dictionary<Instrument, int>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, listening) =>
        {
            if (IsGauge(instrument)) listening.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((gauge, _, _, _) => counts[gauge] = counts.GetValueOrDefault(gauge) + 1);
        listener.Start();
        listener.RecordObservableInstruments();
        return counts;
    }

    // The OpenTelemetry packages do not report their failures, so this loop logs them.
    private void Run(int intervalMs, ILogger logger)
    {
        const string Work = "export of metrics";
        var collector = $"{_options.Endpoint.Authority} by {_options.Protocol}";
        while (!_ended.Wait(intervalMs))
        {
            // The export is older than its node.
            var failing = Supervisor.Current.Failing;
            if (TrySend(out var cause))
            {
                failing?.Forget(Work);
            }
            else if (failing?.Note(Work, "", cause?.GetType().Name ?? "the OTLP collector does not accept them") == true)
            {
                HostLog.ExportFailed(logger, cause, collector);
            }
        }
    }

    private bool TrySend(out Exception? cause)
    {
        cause = null;
        try
        {
            var counts = CountSeries();
            using var gauges = Provide(instrument => counts.TryGetValue(instrument, out var count) ? count + SpareSeries : null);
            return gauges.Shutdown() & _counters.ForceFlush();
        }
        catch (AggregateException ofInstruments)
        {
            cause = ofInstruments.InnerException;
            return false;
        }
    }

    /// <summary>A provider that sends when it is flushed or shut down; instruments without a number of series are left out.</summary>
    private MeterProvider Provide(Func<Instrument, int?> seriesMaxOf) => Sdk.CreateMeterProviderBuilder()
        .SetResourceBuilder(_resource)
        .AddMeter(ObservationConfig.SourceName, "System.Runtime")
        .AddView(instrument => seriesMaxOf(instrument) is { } most ? new() { CardinalityLimit = most } : MetricStreamConfiguration.Drop)
        .AddReader(new BaseExportingMetricReader(new OtlpMetricExporter(_options)) { TemporalityPreference = _temporality })
        .Build();
}
