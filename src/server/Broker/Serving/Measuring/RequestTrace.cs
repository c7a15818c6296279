using System.Diagnostics;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>
/// Reports each completed request as a tracing span and in Kafka's request logger: slow requests at INFO, others at DEBUG. Thread-safe.
/// </summary>
/// <param name="spans">The node's source of spans.</param>
/// <param name="slow">The threshold for a slow request; null for none.</param>
/// <param name="time">Provides the end time of a span.</param>
/// <param name="logger">kafka.request.logger</param>
internal sealed class RequestTrace(ActivitySource spans, TimeSpan? slow, TimeProvider time, ILogger logger)
{
    private static readonly (RequestStage Stage, string Tag)[] Stages =
    [
        (RequestStage.Queue, "kafka.request.queue_ms"), (RequestStage.Local, "kafka.request.local_ms"),
        (RequestStage.Remote, "kafka.request.remote_ms"), (RequestStage.Throttle, "kafka.request.throttle_ms"),
        (RequestStage.ResponseQueue, "kafka.response.queue_ms"), (RequestStage.ResponseSend, "kafka.response.send_ms"),
    ];

    /// <summary>Whether any tracing is enabled; every request is timed then.</summary>
    public bool IsOn => slow is not null || spans.HasListeners() || logger.IsEnabled(LogLevel.Debug);

    public void Report(RequestContext request, RequestTiming timing)
    {
        TimeSpan total = timing[RequestStage.Total];
        using Activity? span = spans.HasListeners() ? Begin(request, timing) : null;
        // These requests wait by design, so their remote time does not make them slow.
        bool isMeantToWait = request.ApiKey is ApiKey.Fetch or ApiKey.ShareFetch or ApiKey.JoinGroup or ApiKey.SyncGroup;
        LogLevel level = (isMeantToWait ? total - timing[RequestStage.Remote] : total) >= slow ? LogLevel.Information : LogLevel.Debug;
        if (!logger.IsEnabled(level)) return;

#pragma warning disable CA1873 // Guarded above, by a level that the analyzer cannot follow.
        BrokerLog.RequestCompleted(
            logger, level, request.ApiKey, request.ApiVersion, request.CorrelationId, request.ClientId, request.ConnectionId,
            request.ClientHost, request.ListenerName, timing.Error.WireName(), Ms(total), Ms(timing[RequestStage.Queue]),
            Ms(timing[RequestStage.Local]), Ms(timing[RequestStage.Remote]), Ms(timing[RequestStage.ResponseQueue]),
            Ms(timing[RequestStage.ResponseSend]));
#pragma warning restore CA1873
    }

    private static double Ms(TimeSpan duration) => Math.Round(duration.TotalMilliseconds, 3);

    private Activity? Begin(RequestContext request, RequestTiming timing)
    {
        // In a host's process the thread may have inherited the activity that started the broker.
        Activity.Current = null;
        DateTimeOffset now = time.GetUtcNow();
        string name = request.ApiKey.ToString();
        Activity? span = spans.StartActivity(
            name, ActivityKind.Server, default(ActivityContext), startTime: now - timing[RequestStage.Total]);
        if (span is not { IsAllDataRequested: true }) return span;

        span.SetEndTime(now.UtcDateTime)
            .SetTag("rpc.system", "kafka")
            .SetTag("rpc.method", name)
            .SetTag("kafka.api.version", (int)request.ApiVersion)
            .SetTag("kafka.correlation_id", request.CorrelationId)
            .SetTag("kafka.listener", request.ListenerName)
            .SetTag("messaging.client.id", request.ClientId)
            .SetTag("client.address", request.ClientHost)
            .SetTag("user.name", request.Principal.Name);
        foreach ((RequestStage stage, string tag) in Stages) span.SetTag(tag, Ms(timing[stage]));
        if (timing.Error != ErrorCode.None) span.SetTag("error.type", timing.Error.WireName()).SetStatus(ActivityStatusCode.Error);
        return span;
    }
}
