using KafkaCompatBroker.Broker.Quorum;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>The pages of a node: its metrics, and whether it lives and serves under the paths that people use elsewhere.</summary>
internal sealed class NodePages(NodeHealth health, IQuorumView quorum, NodeMetrics metrics, ClientMetrics clients, StopCheck stop)
    : IHttpPages
{
    /// <summary>Answered by a site of its own.</summary>
    public const string ClusterPath = "/metrics/cluster";

    private const string Json = "application/json";
    private const string StoppablePath = "/health/stoppable";
    private const string ConfluentPath = "/metrics/confluent";
    private const string ClientsPath = "/metrics/clients";
    private const int PartitionsNamedMax = 10;

    /// <summary>The answer that can be given at once; null for the pages of <see cref="MakeAsync"/>.</summary>
    public HttpAnswer? Find(HttpRequest request) => request.Path switch
    {
        "/metrics" or ConfluentPath or ClientsPath or StoppablePath => null,
        "/" => HttpAnswer.Of(
            200,
            $"/metrics\n{ConfluentPath}\n{ClusterPath}\n{ClientsPath}\n/health/live\n/health/ready\n{StoppablePath}\n/v1/broker-state\n"),
        "/health/live" or "/livez" => Live(),
        "/health/ready" or "/readyz" or "/healthz" => Ready(200),
        "/v1/ready" => Ready(204),
        "/v1/broker-state" => HttpAnswer.Of(200, State(), Json),
        _ => HttpAnswer.Of(404, "There is no such page.\n"),
    };

    /// <summary>Makes a page that takes time.</summary>
    public Task<HttpAnswer> MakeAsync(HttpRequest request)
    {
        string[] parameters = request.Query.Split('&');
        bool? ofBroker = parameters.Contains("collect=broker") ? true : parameters.Contains("collect=controller") ? false : null;
        return request.Path switch
        {
            StoppablePath => MayStopAsync(parameters.Contains("accept=unavoidable")),
            ClientsPath => WriteAsync(request, MetricNaming.Usual, clients.WriteAsync),
            ConfluentPath => WriteAsync(request, MetricNaming.Confluent, text => metrics.WriteAsync(text, ofBroker)),
            _ => WriteAsync(request, MetricNaming.Usual, text => metrics.WriteAsync(text, ofBroker)),
        };
    }

    private Task<HttpAnswer> WriteAsync(HttpRequest request, MetricNaming naming, Func<MetricsWriter, Task> write) =>
        MetricsText.AnswerAsync(request, metrics.Config, naming, write);

    private async Task<HttpAnswer> MayStopAsync(bool acceptsUnavoidable)
    {
        IReadOnlyList<TopicPartition> hurt = stop.FindHurt(acceptsUnavoidable);
        string? reason = hurt.Count > 0
            ? $"{hurt.Count} partitions would lose their leader or have fewer replicas in sync than min.insync.replicas"
            : await stop.WhyQuorumNeedsItAsync(acceptsUnavoidable).ConfigureAwait(false);
        if (reason is null)
            return HttpAnswer.Of(200, """{"status":"stoppable"}""", Json);

        // Names of topics have nothing that JSON would escape.
        IEnumerable<string> named = hurt.OrderBy(static one => one.Topic, StringComparer.Ordinal).ThenBy(static one => one.Partition)
            .Take(PartitionsNamedMax).Select(static one => $"\"{one}\"");
        return HttpAnswer.Of(
            503, $$"""{"status":"not stoppable","reason":"{{reason}}","partitions":[{{string.Join(',', named)}}]}""", Json);
    }

    private HttpAnswer Live() => health.WhyNotLive() is { } reason
        ? HttpAnswer.Of(503, $$"""{"status":"not live","reason":"{{reason}}"}""", Json) : HttpAnswer.Of(200, """{"status":"live"}""", Json);

    private string State() => health.Recovery is var (done, all)
        ? $$$"""{"brokerState":{{{(int)NodeState.Recovery}}},"recoveryState":{"remainingLogsToRecover":{{{all - done}}}}}"""
        : $$"""{"brokerState":{{(int)health.State}}}""";

    private HttpAnswer Ready(int status) => health.WhyNotReady(quorum) is { } reason
        ? HttpAnswer.Of(503, $$"""{"status":"not ready","reason":"{{reason}}"}""", Json)
        : status == 204 ? new HttpAnswer(status, Json, []) : HttpAnswer.Of(status, """{"status":"ready"}""", Json);
}
