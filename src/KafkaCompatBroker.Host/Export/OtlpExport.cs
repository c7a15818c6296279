using System.Diagnostics.Metrics;
using KafkaCompatBroker.Broker;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Storage.Checkpoints;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace KafkaCompatBroker.Host.Export;

/// <summary>Sends a node's metrics, log and requests to a collector, through OpenTelemetry's packages and on their threads.</summary>
internal sealed class OtlpExport : IDisposable
{
    // A broker answers far more requests than a collector wants to hear of.
    private const double TracedShare = 0.01;

    // The SDK takes the memory for all series of an instrument at once.
    private const int NarrowSeriesMax = 500;
    private const int ClientSeriesMax = 1_000;
    private const string OfClients = "org.apache.kafka.";

    // A collector that is away must not hold up the end of the node.
    private static readonly TimeSpan LastSendTime = TimeSpan.FromSeconds(2);

    private readonly List<IDisposable> _providers = [];

    public OtlpExport(OtlpSettings settings, BrokerConfig config, ConsoleLog log)
    {
        // The packages read all other settings themselves, from there.
        foreach (var (name, value) in settings.OfProperties)
            Environment.SetEnvironmentVariable(name, value);
        var resource = Describe(config);
        if (settings.Metrics is { } metrics)
        {
            var logger = log.CreateLogger("kafka.server.KafkaRaftServer");
            foreach (var isPassing in (bool[])[false, true])
            {
                var reader = new PeriodicExportingMetricReader(new WatchedExporter(Aim(new(), metrics), logger), settings.IntervalMs);
                _providers.Add(Measure(resource, reader, isPassing, config.Observation.SeriesMax));
            }
        }

        if (settings.Traces is { } traces)
        {
            var tracing = Sdk.CreateTracerProviderBuilder().SetResourceBuilder(resource).AddSource(ObservationConfig.SourceName);
            if (settings["OTEL_TRACES_SAMPLER"] is null)
                tracing.SetSampler(new TraceIdRatioBasedSampler(TracedShare));
            _providers.Add(tracing.AddOtlpExporter(options => Aim(options, traces)).Build());
        }

        if (settings.Logs is { } logs)
        {
            log.Copy = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Trace).AddOpenTelemetry(options =>
            {
                options.IncludeFormattedMessage = true;
                options.SetResourceBuilder(resource).AddOtlpExporter(exporter => Aim(exporter, logs));
            }));
            _providers.Add(log.Copy);
        }
    }

    public void Dispose() => Task.WaitAll(
        [.. _providers.Select(static provider => Task.Factory.StartNew(provider.Dispose, TaskCreationOptions.LongRunning))], LastSendTime);

    // Topics, groups and clients come and go, and only a reader of deltas gives the place of a series back. A gauge is the same to both
    // kinds of reader; the node's counters are few and stay cumulative, which every store takes.
    private static MeterProvider Measure(ResourceBuilder resource, MetricReader reader, bool isPassing, int seriesMax)
    {
        reader.TemporalityPreference = isPassing ? MetricReaderTemporalityPreference.Delta : MetricReaderTemporalityPreference.Cumulative;
        return Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(ObservationConfig.SourceName, "System.Runtime")
            .AddView(instrument => Passes(instrument) == isPassing
                ? new MetricStreamConfiguration { CardinalityLimit = SeriesMaxOf(instrument.Name, seriesMax) }
                : MetricStreamConfiguration.Drop)
            .AddReader(reader)
            .Build();
    }

    private static bool Passes(Instrument instrument) =>
        instrument is ObservableGauge<double> || instrument.Name.StartsWith(OfClients, StringComparison.Ordinal);

    private static int SeriesMaxOf(string instrument, int seriesMax) => instrument.Split('.') switch
    {
        ["kafka", "partition", "count" or "offline" or "underReplicated" or "underMinIsr"] => 1,
        ["kafka", "partition" or "topic" or "consumer_group", ..] => Math.Max(seriesMax, NarrowSeriesMax),
        _ => instrument.StartsWith(OfClients, StringComparison.Ordinal) ? ClientSeriesMax : NarrowSeriesMax,
    };

    private static ResourceBuilder Describe(BrokerConfig config)
    {
        var clusterId = config.LogDirectories.Select(static directory => Path.Combine(directory, "meta.properties")).Where(File.Exists)
            .Select(static file => JavaProperties.ReadFile(file).GetValueOrDefault("cluster.id")).FirstOrDefault();
        var attributes = new Dictionary<string, object>
        {
            ["host.name"] = Environment.MachineName,
            ["process.pid"] = Environment.ProcessId,
            ["kafka.node.id"] = config.NodeId,
        };
        if (clusterId is not null)
            attributes["kafka.cluster.id"] = clusterId;
        var version = typeof(OtlpExport).Assembly.GetName().Version?.ToString(3);
        return ResourceBuilder.CreateEmpty()
            .AddService("kafka", serviceVersion: version, serviceInstanceId: $"{clusterId}/{config.NodeId}")
            .AddAttributes(attributes)
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
    }

    private static OtlpExporterOptions Aim(OtlpExporterOptions options, OtlpTarget target)
    {
        options.Protocol = target.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
        (options.Endpoint, options.Headers) = (target.Endpoint, target.Headers);
        return options;
    }

    /// <summary>Says in the log when sending begins to fail; the packages keep that to themselves.</summary>
    private sealed class WatchedExporter(OtlpExporterOptions options, ILogger logger) : OtlpMetricExporter(options)
    {
        private readonly string _collector = $"{options.Endpoint.Authority} by {options.Protocol}";
        private ExportResult _last = ExportResult.Success;

        public override ExportResult Export(in Batch<Metric> metrics)
        {
            var result = base.Export(metrics);
            if (result == ExportResult.Failure && _last == ExportResult.Success)
                HostLog.ExportFailed(logger, _collector);
            return _last = result;
        }
    }
}
