using System.Text.Encodings.Web;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The routes that say whether a node is live, ready and safe to stop, also under the paths that Kubernetes and Strimzi use. Liveness and
/// readiness wait in no queue, so a busy node is not restarted for being slow to respond.
/// </summary>
/// <param name="showsNames">Whether a request may see the names of topics without authentication.</param>
internal sealed class HealthRoutes(
    NodeHealth health, IQuorumView quorum, QuorumEndpoints endpoints, StopCheck stop, Func<HttpRequest, bool> showsNames, TimeProvider time)
{
    private const string Json = "application/json";
    private const int PartitionsNamedMax = 10;

    // A rolling restart polls every few seconds, and a check reads each partition once.
    private const double ProcessorShare = 0.05;

    public HttpRoute[] CreateRoutes() =>
    [
        new("GET", "/health/live", Live),
        new("GET", "/livez", Live),
        new("GET", "/health/ready", _ => Ready(200)),
        new("GET", "/readyz", _ => Ready(200)),
        new("GET", "/healthz", _ => Ready(200)),
        new("GET", "/v1/ready", _ => Ready(204)),
        new("GET", "/v1/broker-state", _ => HttpResponse.Of(200, State(), Json)),
        new("GET", "/health/stoppable", new RequestQueue(concurrency: 4, ProcessorShare, time), (request, _) => StoppableAsync(request)),
    ];

    private async Task<HttpResponse> StoppableAsync(HttpRequest request)
    {
        bool acceptsUnavoidable = request.Query.Contains(("accept", "unavoidable"));
        if (await stop.FindHarmAsync(acceptsUnavoidable).WithoutHostPool() is not var (atRisk, reason))
        {
            return HttpResponse.Of(200, """{"status":"stoppable"}""", Json);
        }

        if (atRisk.Count > 0)
        {
            reason = $"{atRisk.Count} partitions would lose their leader or have fewer replicas in sync than min.insync.replicas";
        }

        // Scripts poll this route without a log-in, so it keeps the names to itself where metrics need one.
        if (!showsNames(request)) atRisk = [];

        // Topic names contain nothing that JSON would escape.
        IEnumerable<string> named = atRisk.Take(PartitionsNamedMax).Select(static partition => $"\"{partition}\"");
        return HttpResponse.Of(
            503, $$"""{"status":"not stoppable","reason":"{{reason}}","partitions":[{{string.Join(',', named)}}]}""", Json);
    }

    private HttpResponse Live(HttpRequest request) => health.WhyNotLive() is { } reason
        ? HttpResponse.Of(503, $$"""{"status":"not live","reason":"{{reason}}"}""", Json)
        : HttpResponse.Of(200, """{"status":"live"}""", Json);

    private string State() => health.Recovery is var (done, all)
        ? $$$"""{"brokerState":{{{(int)NodeState.Recovery}}},"recoveryState":{"remainingLogsToRecover":{{{all - done}}}}}"""
        : $$"""{"brokerState":{{(int)health.State}}}""";

    private HttpResponse Ready(int status)
    {
        string? reason = health.WhyNotReady(quorum);
        if (reason is null && status == 204) return new HttpResponse(status, Json, []);
        string[] faults = (endpoints.Faults?.FindCurrent() ?? []).ToArray(static fault => $"\"Cannot use {Escape(fault.Text)}\"");
        string causes = faults.Length == 0 ? "" : $$""","peers":[{{string.Join(',', faults)}}]""";
        if (quorum.Leadership.LeaderId < 0 || faults.Length > 0) causes += $",\"voters\":\"{Escape(endpoints.DescribeVoters())}\"";
        return reason is null ? HttpResponse.Of(status, $$"""{"status":"ready"{{causes}}}""", Json)
            : HttpResponse.Of(503, $$"""{"status":"not ready","reason":"{{reason}}"{{causes}}}""", Json);

        static string Escape(string text) => JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(text);
    }
}
