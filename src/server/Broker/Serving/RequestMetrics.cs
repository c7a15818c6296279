using System.Diagnostics.Metrics;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Network.Limits;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Counts and times requests. Every request is counted; for a frequent API the times are sampled, so that reading the clock has no
/// measurable cost. The broker's meter exposes the same counts.
/// </summary>
public sealed class RequestMetrics
{
    // A prime, so that sampling does not align with the request patterns of clients.
    private const int RequestsPerTiming = 7;
    private const int TimedAlwaysInSpan = 1_000;

    // Follower fetches have their own row, after those of all APIs.
    private static readonly int FollowerRow = ApiTable.SlotCount;

    private readonly ApiMeasures?[] _rows = new ApiMeasures?[FollowerRow + 1];
    private readonly int[] _timed = new int[FollowerRow + 1];
    private readonly GuardedCounter _failures;
    private long _span;

    internal RequestMetrics(Meter meter, RequestTrace? trace)
    {
        Trace = trace;
        _failures = new(meter.CreateCounter<long>("broker.request.failures"));
        meter.CreateObservableCounter("broker.requests", CountRequests);
        // Dashboards query these even before the first such request.
        foreach (int row in (int[])[(int)ApiKey.Produce, (int)ApiKey.Fetch, (int)ApiKey.Metadata, (int)ApiKey.OffsetCommit, FollowerRow])
        {
            Row(row);
        }
    }

    /// <summary>
    /// The metrics by Apache Kafka's request names. Consumer and follower fetches are listed both separately and combined.
    /// </summary>
    internal IEnumerable<(string Name, IReadOnlyList<ApiMeasures> Rows)> Measured
    {
        get
        {
            ApiMeasures consumers = Row((int)ApiKey.Fetch);
            ApiMeasures followers = Row(FollowerRow);
            yield return ("Fetch", [consumers, followers]);
            foreach (ApiMeasures row in _rows.OfType<ApiMeasures>()) yield return (row.Name, [row]);
        }
    }

    /// <summary>Traces individual requests; null if tracing is not available.</summary>
    internal RequestTrace? Trace { get; }

    internal static KeyValuePair<string, object?> Tag(ApiKey key) => new("api", key.ToString());

    /// <summary>Starts timing a request; returns null if it is not sampled.</summary>
    /// <param name="key">Its API.</param>
    /// <param name="arrivedTicks">When its bytes arrived; 0 if unknown.</param>
    internal RequestTiming? Begin(ApiKey key, long arrivedTicks)
    {
        if (Trace is { IsOn: true }) return new(arrivedTicks, 1, Trace);

        // Threads may race and get the same number; sampling need not be exact.
        ref int timed = ref _timed[ApiTable.SlotOf(key)];
        int number = ++timed;
        if (number <= TimedAlwaysInSpan) return new(arrivedTicks, 1, null);
        if (number < TimedAlwaysInSpan + RequestsPerTiming) return null;
        timed = TimedAlwaysInSpan;
        if (RecentDurations.CurrentSpan is var span && span != _span)
        {
            _span = span;
            Array.Clear(_timed);
        }

        return new(arrivedTicks, RequestsPerTiming, null);
    }

    /// <summary>Counts a completed request, with or without a response.</summary>
    /// <returns>The metrics row of the request.</returns>
    internal ApiMeasures Count(RequestContext context, IMessage? response)
    {
        ApiMeasures row = Row(context.IsOfFollower ? FollowerRow : ApiTable.SlotOf(context.ApiKey));
        row.Count(context.ApiVersion, response);
        return row;
    }

    internal void Failed(KeyValuePair<string, object?> api, string cause) =>
        _failures.Add(1, api, new KeyValuePair<string, object?>("cause", cause));

    private ApiMeasures Row(int row) => _rows[row] ?? Create(row);

    private ApiMeasures Create(int row)
    {
        ApiKey key = row == FollowerRow ? ApiKey.Fetch : ApiTable.KeyAt(row);
        string name = row == FollowerRow ? "FetchFollower" : key == ApiKey.Fetch ? "FetchConsumer" : key.ToString();
        ApiMeasures made = new(name, ApiTable.Find(key)!.HighestVersion);
        return Interlocked.CompareExchange(ref _rows[row], made, null) ?? made;
    }

    private IEnumerable<Measurement<long>> CountRequests() => _rows.OfType<ApiMeasures>().Select(
        static row => new Measurement<long>(row.ByVersion.Sum(), new KeyValuePair<string, object?>("api", row.Name)));
}
