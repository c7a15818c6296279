using System.Collections;
using System.Globalization;

namespace KafkaCompatBroker.Host.Export;

/// <summary>Where one kind of signal goes.</summary>
/// <param name="Endpoint">The whole address.</param>
/// <param name="IsGrpc">Whether the protocol is grpc, not http/protobuf.</param>
/// <param name="Headers">key=value, ...; null for none.</param>
internal sealed record OtlpTarget(Uri Endpoint, bool IsGrpc, string? Headers);

/// <summary>
/// OpenTelemetry's settings: the OTEL_* variables, and the equivalent Java-style properties (otel.exporter.otlp.endpoint), which take
/// precedence. This class does not reference the OpenTelemetry packages, so a node that exports nothing does not load them.
/// </summary>
internal sealed class OtlpSettings
{
    private const int GrpcPort = 4317;

    private readonly IDictionary _environment;

    public OtlpSettings(IReadOnlyDictionary<string, string> properties, IDictionary environment)
    {
        _environment = environment;
        foreach (var (name, value) in properties)
        {
            if (name.StartsWith("otel.", StringComparison.Ordinal))
            {
                OfProperties[name.ToUpperInvariant().Replace('.', '_').Replace('-', '_')] = value;
            }
        }

        if (!string.Equals(this["OTEL_SDK_DISABLED"], "true", StringComparison.OrdinalIgnoreCase))
        {
            Metrics = TargetOf("METRICS");
            Logs = TargetOf("LOGS");
            Traces = TargetOf("TRACES");
        }
    }

    /// <summary>The properties, under the names of the variables.</summary>
    public Dictionary<string, string> OfProperties { get; } = [];

    public OtlpTarget? Metrics { get; }

    public OtlpTarget? Logs { get; }

    public OtlpTarget? Traces { get; }

    /// <summary>Why a signal is not exported. The node still starts, because the variables may be meant for another program.</summary>
    public string? Problem { get; private set; }

    public bool IsOn => (Metrics ?? Logs ?? Traces) is not null;

    public int IntervalMs =>
        int.TryParse(this["OTEL_METRIC_EXPORT_INTERVAL"], CultureInfo.InvariantCulture, out var given) && given > 0 ? given : 60_000;

    /// <summary>Null when it is not set, or empty.</summary>
    public string? this[string variable] =>
        (OfProperties.GetValueOrDefault(variable) ?? _environment[variable] as string)?.Trim() is { Length: > 0 } value ? value : null;

    private OtlpTarget? Refuse(string problem)
    {
        Problem = problem;
        return null;
    }

    private OtlpTarget? TargetOf(string signal)
    {
        if (Of("ENDPOINT") is not { } address || this[$"OTEL_{signal}_EXPORTER"]?.Contains("otlp", StringComparison.Ordinal) == false)
        {
            return null;
        }

        if (!Uri.TryCreate(address, UriKind.Absolute, out var endpoint) || endpoint.Scheme is not ("http" or "https"))
        {
            return Refuse($"{address} is no address like http://collector:4318");
        }

        var protocol = Of("PROTOCOL");
        if (protocol is not (null or "grpc" or "http/protobuf")) return Refuse($"{protocol} is neither grpc nor http/protobuf");

        var isGrpc = protocol is null ? endpoint.Port == GrpcPort : protocol == "grpc";
        var isWhole = isGrpc || this[$"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT"] is not null;
        return new(isWhole ? endpoint : new($"{address.TrimEnd('/')}/v1/{signal.ToLowerInvariant()}"), isGrpc, Of("HEADERS"));

        string? Of(string what) => this[$"OTEL_EXPORTER_OTLP_{signal}_{what}"] ?? this[$"OTEL_EXPORTER_OTLP_{what}"];
    }
}
