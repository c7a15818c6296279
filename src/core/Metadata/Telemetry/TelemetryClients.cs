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
    public ErrorCode Subscribe(MetadataImage image, TelemetryClient client, long wallClockMs, out TelemetryTerms terms)
    {
        Known known = Find(image, client, wallClockMs);
        terms = known.Terms;
        bool mustResubscribe = known.LastError is ErrorCode.UnknownSubscriptionId or ErrorCode.UnsupportedCompressionType;
        if (!mustResubscribe && Math.Abs(wallClockMs - Math.Max(known.SubscribedMs, known.PushedMs)) < terms.PushIntervalMs)
        {
            return ErrorCode.ThrottlingQuotaExceeded;
        }

        known.SubscribedMs = wallClockMs;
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
    /// <param name="wallClockMs">Now, ms since the epoch.</param>
    public ErrorCode Push(MetadataImage image, TelemetryClient client, PushTelemetryRequest push, int bytesMax, long wallClockMs)
    {
        if (client.InstanceId == Uuid.Zero || client.InstanceId == Uuid.One) return ErrorCode.InvalidRequest;
        Known known = Find(image, client, wallClockMs);
        known.LastError = Check(known, push, bytesMax, wallClockMs);
        known.IsTerminating = push.Terminating;
        return known.LastError;
    }

    /// <summary>The subscription of a client that has just sent a telemetry request.</summary>
    public TelemetryTerms TermsOf(Uuid instanceId) => _clients[instanceId].Terms;

    private static ErrorCode Check(Known known, PushTelemetryRequest push, int bytesMax, long wallClockMs)
    {
        if (known.IsTerminating) return ErrorCode.InvalidRequest;
        // A client may push right after fetching its subscription, because it adds its own jitter.
        bool isInTime = known.SubscribedMs > known.PushedMs || Math.Abs(wallClockMs - known.PushedMs) >= known.Terms.PushIntervalMs;
        if (isInTime) known.PushedMs = wallClockMs;
        else if (!push.Terminating) return ErrorCode.ThrottlingQuotaExceeded;
        if (push.SubscriptionId != known.Terms.SubscriptionId) return ErrorCode.UnknownSubscriptionId;
        var codec = (CompressionType)push.CompressionType;
        if (codec != CompressionType.None && !AcceptedCodecs.Contains(codec)) return ErrorCode.UnsupportedCompressionType;
        return push.Metrics.Length > bytesMax ? ErrorCode.TelemetryTooLarge : ErrorCode.None;
    }

    private Known Find(MetadataImage image, TelemetryClient client, long wallClockMs)
    {
        if (_clients.TryGetValue(client.InstanceId, out Known? known))
        {
            bool isRemembered = wallClockMs - known.SeenMs < Math.Max(RememberedMsLeast, 3L * known.Terms.PushIntervalMs);
            known.SeenMs = wallClockMs;
            if (isRemembered && ReferenceEquals(known.Source, image.Configs)) return known;
            TelemetryTerms terms = TelemetryTerms.Of(image, client);
            known.Source = image.Configs;
            if (isRemembered && terms.SubscriptionId == known.Terms.SubscriptionId) return known;
            known.Renew(terms);
            return known;
        }

        if (_byAge.Count == ClientsMax) _clients.Remove(_byAge.Dequeue());
        _byAge.Enqueue(client.InstanceId);
        return _clients[client.InstanceId] = new Known(TelemetryTerms.Of(image, client), image.Configs) { SeenMs = wallClockMs };
    }

    private sealed class Known(TelemetryTerms terms, object source)
    {
        public TelemetryTerms Terms { get; private set; } = terms;

        public object Source { get; set; } = source;

        public long SeenMs { get; set; }

        public long SubscribedMs { get; set; }

        public long PushedMs { get; set; }

        public bool IsTerminating { get; set; }

        /// <summary>The result of its last push.</summary>
        public ErrorCode LastError { get; set; }

        public void Renew(TelemetryTerms terms)
        {
            Terms = terms;
            SubscribedMs = 0;
            PushedMs = 0;
            IsTerminating = false;
        }
    }
}
