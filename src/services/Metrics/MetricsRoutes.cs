using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.Metrics;

/// <summary>The routes that serve a node's metrics in the text format of Prometheus.</summary>
internal sealed class MetricsRoutes(NodeMetrics metrics, ClientMetrics clients, TimeProvider time)
{
    // Enough to scrape a node with tens of thousands of partitions every few seconds.
    private const double ProcessorShare = 0.25;

    private readonly RequestQueue _queue = new(concurrency: 1, ProcessorShare, time);

    public HttpRoute[] CreateRoutes() =>
    [
        new("GET", "/metrics", _queue, (request, cancellation) => WriteNodeAsync(request, MetricNaming.Usual, cancellation)),
        new("GET", "/metrics/confluent", _queue, (request, cancellation) => WriteNodeAsync(request, MetricNaming.Confluent, cancellation)),
        new("GET", "/metrics/clients", _queue, (request, _) =>
            MetricsText.RespondAsync(request, metrics.Config, MetricNaming.Usual, clients.WriteAsync)),
    ];

    private Task<HttpResponse> WriteNodeAsync(HttpRequest request, MetricNaming naming, CancellationToken cancellation)
    {
        bool? ofBroker = request.Query.Contains(("collect", "broker")) ? true
            : request.Query.Contains(("collect", "controller")) ? false : null;
        return MetricsText.RespondAsync(request, metrics.Config, naming, writer => metrics.WriteAsync(writer, ofBroker, cancellation));
    }
}
