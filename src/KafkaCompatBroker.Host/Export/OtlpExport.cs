using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace KafkaCompatBroker.Host.Export;

/// <summary>
/// Exports a node's metrics, logs and request traces to a collector with the OpenTelemetry packages, outside the node's threads.
/// </summary>
internal sealed class OtlpExport : IDisposable
{
    // A broker handles far more requests than a collector should receive spans for.
    private const double TraceSampleRatio = 0.01;

    private const string RetryVariable = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";

    // An unreachable collector must not delay shutdown.
    private static readonly TimeSpan FinalFlushTimeout = TimeSpan.FromSeconds(2);

    private readonly List<IDisposable> _providers = [];

    public OtlpExport(OtlpSettings settings, BrokerConfig config, ConsoleLog log)
    {
        // The packages read all other settings from the environment themselves.
        foreach (var (name, value) in settings.OfProperties) Environment.SetEnvironmentVariable(name, value);
        if (settings[RetryVariable] is null) Environment.SetEnvironmentVariable(RetryVariable, "in_memory");
        var resource = Describe(config);
        var logger = log.CreateLogger("kafka.server.KafkaRaftServer");
        Add("metrics", settings.Metrics, metrics => new MetricsExport(Configure(new(), metrics), resource, settings, logger));
        Add("traces", settings.Traces, traces =>
        {
            var tracing = Sdk.CreateTracerProviderBuilder().SetResourceBuilder(resource).AddSource(ObservationConfig.SourceName);
            if (settings["OTEL_TRACES_SAMPLER"] is null) tracing.SetSampler(new TraceIdRatioBasedSampler(TraceSampleRatio));
            return tracing.AddOtlpExporter(options => Configure(options, traces)).Build();
        });
        Add("logs", settings.Logs, logs =>
            log.Copy = LoggerFactory.Create(logging => logging.SetMinimumLevel(LogLevel.Trace).AddOpenTelemetry(options =>
            {
                options.IncludeFormattedMessage = true;
                options.SetResourceBuilder(resource).AddOtlpExporter(exporter => Configure(exporter, logs));
            })));

        void Add(string signal, OtlpTarget? target, Func<OtlpTarget, IDisposable> create)
        {
            if (target is null) return;
            SetVariables(target);
            try
            {
                _providers.Add(create(target));
            }
            catch (Exception cause) when (cause is not OutOfMemoryException)
            {
                // The packages throw many types for the variables that they read themselves. None of those may stop a node.
                HostLog.ExportRefused(logger, signal, cause.Message.ReplaceLineEndings(" "));
            }
        }
    }

    public void Dispose() => Task.WaitAll(
        _providers.ToArray(static provider => Task.Factory.StartNew(provider.Dispose, TaskCreationOptions.LongRunning)),
        FinalFlushTimeout);

    private static ResourceBuilder Describe(BrokerConfig config)
    {
        var clusterId = DirectoryState.Read(config.MetadataDirectory).Meta?.ClusterId;
        var attributes = new Dictionary<string, object>
        {
            ["host.name"] = Environment.MachineName,
            ["process.pid"] = Environment.ProcessId,
            ["kafka.node.id"] = config.NodeId,
        };
        if (clusterId is not null) attributes["kafka.cluster.id"] = clusterId;
        var version = typeof(OtlpExport).Assembly.GetName().Version?.ToString(3);
        return ResourceBuilder.CreateEmpty()
            .AddService("kafka", serviceVersion: version, serviceInstanceId: $"{clusterId}/{config.NodeId}")
            .AddAttributes(attributes)
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
    }

    // An exporter reads only the variables for all signals, when it is created, and has no other way to take a certificate.
    private static void SetVariables(OtlpTarget target)
    {
        foreach (var (name, value) in target.Variables) Environment.SetEnvironmentVariable(name, value);
    }

    private static OtlpExporterOptions Configure(OtlpExporterOptions options, OtlpTarget target)
    {
        options.Protocol = target.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
        options.Endpoint = target.Endpoint;
        options.Headers = target.Headers;
        options.UserAgentProductIdentifier = HttpClients.UserAgent;
        return options;
    }
}
