using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Telemetry;

/// <summary>
/// Tracks telemetry clients (KIP-714): the subscription that each was sent, and when it may send its next request. This is bounded soft
/// state; an evicted client gets its subscription again. One caller at a time.
/// </summary>
public sealed class TelemetryClients
{
    private const int ClientsMax = 16_384;
    private const long RememberedMsLeast = 60_000;

    private readonly Dictionary<Uuid, Known> _clients = [];
    private readonly Queue<Uuid> _byAge = new();

    /// <summary>Codecs that a push may use, the best first.</summary>
    public static IReadOnlyList<CompressionType> AcceptedCodecs { get; } =
        [CompressionType.Zstd, CompressionType.Lz4, CompressionType.Gzip, CompressionType.Snappy];

    /// <summary>
    /// Handles GetTelemetrySubscriptions. Returns THROTTLING_QUOTA_EXCEEDED when the client repeats the request within its push interval
    /// without an error that requires it.
    /// </summary>
    public ErrorCode Subscribe(MetadataImage image, TelemetryClient client, long nowMs, out TelemetryTerms terms)
    {
        Known known = Find(image, client, nowMs);
        terms = known.Terms;
        bool mustResubscribe = known.LastError is ErrorCode.UnknownSubscriptionId or ErrorCode.UnsupportedCompressionType;
        if (!mustResubscribe && nowMs - Math.Max(known.SubscribedMs, known.PushedMs) < terms.PushIntervalMs)
        {
            return ErrorCode.ThrottlingQuotaExceeded;
        }

        known.SubscribedMs = nowMs;
        known.LastError = ErrorCode.None;
        return ErrorCode.None;
    }

    /// <summary>
    /// Validates a PushTelemetry request. Errors: INVALID_REQUEST without a usable id or after the terminating push,
    /// THROTTLING_QUOTA_EXCEEDED when it is too early, UNKNOWN_SUBSCRIPTION_ID when the subscription has changed,
    /// UNSUPPORTED_COMPRESSION_TYPE, TELEMETRY_TOO_LARGE.
    /// </summary>
    /// <param name="image">Where the subscriptions are.</param>
    /// <param name="push">The request.</param>
    /// <param name="bytesMax">telemetry.max.bytes</param>
    /// <param name="nowMs">The monotonic time.</param>
    public ErrorCode Push(MetadataImage image, TelemetryClient client, PushTelemetryRequest push, int bytesMax, long nowMs)
    {
        if (client.InstanceId == Uuid.Zero || client.InstanceId == Uuid.One) return ErrorCode.InvalidRequest;
        Known known = Find(image, client, nowMs);
        known.LastError = Check(known, push, bytesMax, nowMs);
        known.IsTerminating = push.Terminating;
        return known.LastError;
    }

    /// <summary>The subscription of a client that has just sent a telemetry request.</summary>
    public TelemetryTerms TermsOf(Uuid instanceId) => _clients[instanceId].Terms;

    private static ErrorCode Check(Known known, PushTelemetryRequest push, int bytesMax, long nowMs)
    {
        if (known.IsTerminating) return ErrorCode.InvalidRequest;
        // A client may push right after fetching its subscription, because it adds its own jitter.
        bool isInTime = known.SubscribedMs > known.PushedMs || nowMs - known.PushedMs >= known.Terms.PushIntervalMs;
        if (isInTime) known.PushedMs = nowMs;
        else if (!push.Terminating) return ErrorCode.ThrottlingQuotaExceeded;
        if (push.SubscriptionId != known.Terms.SubscriptionId) return ErrorCode.UnknownSubscriptionId;
        var codec = (CompressionType)push.CompressionType;
        if (codec != CompressionType.None && !AcceptedCodecs.Contains(codec)) return ErrorCode.UnsupportedCompressionType;
        return push.Metrics.Length > bytesMax ? ErrorCode.TelemetryTooLarge : ErrorCode.None;
    }

    private Known Find(MetadataImage image, TelemetryClient client, long nowMs)
    {
        if (_clients.TryGetValue(client.InstanceId, out Known? known))
        {
            bool isRemembered = nowMs - known.SeenMs < Math.Max(RememberedMsLeast, 3L * known.Terms.PushIntervalMs);
            known.SeenMs = nowMs;
            if (isRemembered && ReferenceEquals(known.Source, image.Configs)) return known;
            TelemetryTerms terms = TelemetryTerms.Of(image, client);
            known.Source = image.Configs;
            if (isRemembered && terms.SubscriptionId == known.Terms.SubscriptionId) return known;
            known.Renew(terms);
            return known;
        }

        if (_byAge.Count == ClientsMax) _clients.Remove(_byAge.Dequeue());
        _byAge.Enqueue(client.InstanceId);
        return _clients[client.InstanceId] = new Known(TelemetryTerms.Of(image, client), image.Configs) { SeenMs = nowMs };
    }

    private sealed class Known(TelemetryTerms terms, object source)
    {
        // Not 0, which the monotonic clock has only just passed on a machine that has just started.
        private const long Never = long.MinValue / 2;

        public TelemetryTerms Terms { get; private set; } = terms;

        public object Source { get; set; } = source;

        public long SeenMs { get; set; }

        public long SubscribedMs { get; set; } = Never;

        public long PushedMs { get; set; } = Never;

        public bool IsTerminating { get; set; }

        /// <summary>The result of its last push.</summary>
        public ErrorCode LastError { get; set; }

        public void Renew(TelemetryTerms terms)
        {
            Terms = terms;
            SubscribedMs = Never;
            PushedMs = Never;
            IsTerminating = false;
        }
    }
}
