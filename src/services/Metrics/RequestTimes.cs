using System.Globalization;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Counts of requests and of the errors in their responses, and where their time went, under the names of Apache Kafka's RequestMetrics.
/// Percentiles cover the last five to ten minutes.
/// </summary>
internal sealed class RequestTimes(RequestMetrics requests) : IMetricsSource
{
    private static readonly BeanType Beans = new("kafka.network", "RequestMetrics");
    private static readonly Metric Requests = Beans.Meter("RequestsPerSec", "Requests that were completed.");
    private static readonly Metric Errors = Beans.Meter("ErrorsPerSec", "Error codes in responses, including those of single partitions.");
    private static readonly Metric Durations =
        new("kafka_request_duration_seconds", MetricKind.Histogram, "Time from the arrival of a request until its response was sent.");

    private static readonly (RequestStage Stage, string Name, string Help)[] Stages =
    [
        (RequestStage.Total, "TotalTimeMs", "took from its arrival until its response was sent"),
        (RequestStage.Queue, "RequestQueueTimeMs", "waited before it was handled"),
        (RequestStage.Local, "LocalTimeMs", "spent in its handler before any wait"),
        (RequestStage.Remote, "RemoteTimeMs", "waited for replicas, records or another node"),
        (RequestStage.Throttle, "ThrottleTimeMs", "was throttled by a quota"),
        (RequestStage.ResponseQueue, "ResponseQueueTimeMs", "waited for earlier responses on its connection"),
        (RequestStage.ResponseSend, "ResponseSendTimeMs", "spent sending its response"),
    ];

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        (string Name, IReadOnlyList<ApiMeasures> Rows)[] all = [.. requests.Measured];
        foreach ((string request, IReadOnlyList<ApiMeasures> rows) in all) AddVersions(writer, request, rows);
        foreach ((string request, IReadOnlyList<ApiMeasures> rows) in all) AddErrors(writer, request, rows);
        foreach ((RequestStage stage, string name, string help) in Stages)
        {
            AddStage(writer, Beans.Gauge(name, $"Milliseconds that a request {help}."), stage, all);
        }

        foreach ((_, IReadOnlyList<ApiMeasures> rows) in all)
        {
            if (rows is [var row]) AddBuckets(writer, row);
        }

        return ValueTask.CompletedTask;
    }

    // The highest version is reported from the start, so that a panel shows 0 instead of nothing.
    private static void AddVersions(MetricsWriter writer, string request, IReadOnlyList<ApiMeasures> rows)
    {
        long[][] counts = rows.ToArray(static row => row.ByVersion);
        for (int version = 0; version < counts[0].Length; version++)
        {
            long count = counts.Sum(byVersion => byVersion[version]);
            if (count > 0 || version == counts[0].Length - 1)
            {
                writer.Add(Requests, count, ("request", request), ("version", $"{version}"));
            }
        }
    }

    private static void AddErrors(MetricsWriter writer, string request, IReadOnlyList<ApiMeasures> rows)
    {
        Dictionary<ErrorCode, long> sums = [];
        foreach (ApiMeasures row in rows)
        {
            foreach ((ErrorCode error, long count) in row.Errors) sums[error] = sums.GetValueOrDefault(error) + count;
        }

        foreach ((ErrorCode error, long count) in sums)
        {
            writer.Add(Errors, count, ("request", request), ("error", error.WireName()));
        }
    }

    private static void AddStage(MetricsWriter writer, Metric metric, RequestStage stage, (string, IReadOnlyList<ApiMeasures>)[] all)
    {
        long span = RecentDurations.CurrentSpan;
        foreach ((string request, IReadOnlyList<ApiMeasures> rows) in all)
        {
            writer.AddPercentiles(
                metric, RecentDurations.Percentiles(rows.Select(row => row[stage]), span, MetricsWriter.Shares), ("request", request));
        }

        Metric count = metric.CountOf("Requests that were completed.");
        foreach ((string request, IReadOnlyList<ApiMeasures> rows) in all)
        {
            writer.Add(count, rows.Sum(static row => row.ByVersion.Sum()), ("request", request));
        }
    }

    private static void AddBuckets(MetricsWriter writer, ApiMeasures row)
    {
        long count = 0;
        for (int bucket = 0; bucket < DurationBuckets.BoundsSeconds.Length; bucket++)
        {
            double bound = DurationBuckets.BoundsSeconds[bucket];
            count += row.Totals[bucket];
            writer.AddPart(
                Durations, "_bucket", count, ("request", row.Name),
                ("le", double.IsFinite(bound) ? bound.ToString(CultureInfo.InvariantCulture) : "+Inf"));
        }

        writer.AddPart(Durations, "_sum", row.Totals.SumSeconds, ("request", row.Name));
        writer.AddPart(Durations, "_count", count, ("request", row.Name));
    }
}
