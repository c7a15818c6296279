using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Telemetry;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers;

/// <summary>This broker's client telemetry state, shared by both telemetry handlers. Thread-safe.</summary>
public sealed class TelemetryReception(ClusterView cluster, IClientMetricsReceiver receiver, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly TelemetryClients _clients = new();
    private volatile Subscriptions? _known;

    /// <summary>Whether any client metrics subscription exists.</summary>
    public bool IsWanted
    {
        get
        {
            MetadataImage image = cluster.Image;
            if (_known is not { } known || !ReferenceEquals(known.Source, image.Configs))
            {
                _known = known = new(image.Configs, TelemetryTerms.AreAny(image));
            }

            return known.AreAny;
        }
    }

    /// <summary>telemetry.max.bytes</summary>
    public int BytesMax => cluster.BrokerValues().Get(ServerDefinitions.TelemetryMaxBytes);

    public ErrorCode Subscribe(RequestContext context, Uuid instanceId, out TelemetryTerms terms)
    {
        lock (_lock) return _clients.Subscribe(cluster.Image, ClientOf(context, instanceId), time.MonotonicMs(), out terms);
    }

    public async ValueTask<ErrorCode> PushAsync(RequestContext context, PushTelemetryRequest push)
    {
        TelemetryClient client = ClientOf(context, push.ClientInstanceId);
        TelemetryTerms terms;
        lock (_lock)
        {
            if (_clients.Push(cluster.Image, client, push, BytesMax, time.MonotonicMs()) is not ErrorCode.None and var error)
            {
                return error;
            }

            terms = _clients.TermsOf(client.InstanceId);
        }

        // Decompressing and parsing up to a megabyte must not block the thread that serves other connections.
        if (terms.Metrics.Count > 0 && !push.Metrics.IsEmpty) await Workers.Run(() => Take(client, terms, push)).WithoutHostPool();
        return ErrorCode.None;
    }

    // A malformed payload is not reported to the client, because it would never push again.
    private void Take(TelemetryClient client, TelemetryTerms terms, PushTelemetryRequest push)
    {
        try
        {
            CompressionType codec = (CompressionType)push.CompressionType;
            ReadOnlySpan<byte> plain =
                codec == CompressionType.None ? push.Metrics.Span : CompressionCodecs.For(codec).Decompress(push.Metrics.Span, BytesMax);
            receiver.Take(client, terms.PushIntervalMs, PushedMetrics.Read(plain));
        }
        catch (Exception cause) when (cause is FormatException or RecordFormatException or DecompressionMemoryException)
        {
            receiver.Drop();
        }
    }

    private static TelemetryClient ClientOf(RequestContext context, Uuid instanceId) => new(
        instanceId,
        context.ClientId ?? "",
        context.Session.SoftwareName,
        context.Session.SoftwareVersion,
        context.ClientHost,
        context.RemoteAddress is IPEndPoint address ? $"{address.Port}" : "");

    // Recomputed once for each change of dynamic properties.
    private sealed record Subscriptions(object Source, bool AreAny);
}
