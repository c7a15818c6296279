using System.Diagnostics.Metrics;
using KafkaCompatBroker.Broker.Serving.Measuring;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving;

/// <summary>
/// Counts requests and measures how long they take. All are counted; of an API that is asked often the times of one request stand for
/// several, so that clocks cost nothing that can be seen. The broker's meter shows the same counts.
/// </summary>
public sealed class RequestMetrics
{
    // A prime: clients repeat themselves in round numbers.
    private const int RequestsPerTiming = 7;
    private const int TimedAlwaysInSpan = 1_000;

    // Fetches of followers have a line of their own, behind those of all APIs.
    private static readonly int FollowerRow = ApiTable.All.Max(static api => (int)api.Key) + 1;

    private readonly ApiMeasures?[] _rows = new ApiMeasures?[FollowerRow + 1];
    private readonly int[] _timed = new int[FollowerRow + 1];
    private readonly Counter<long> _failures;
    private long _span;

    public RequestMetrics(Meter meter)
    {
        _failures = meter.CreateCounter<long>("broker.request.failures");
        meter.CreateObservableCounter("broker.requests", CountRequests);
        // Dashboards ask for these even where nobody has.
        foreach (int row in (int[])[(int)ApiKey.Produce, (int)ApiKey.Fetch, (int)ApiKey.Metadata, (int)ApiKey.OffsetCommit, FollowerRow])
            Row(row);
    }

    /// <summary>
    /// The requests so far, by the names that Apache Kafka has for them. Fetches of consumers and of followers come apart and together.
    /// </summary>
    internal IEnumerable<(string Name, IReadOnlyList<ApiMeasures> Rows)> Measured
    {
        get
        {
            ApiMeasures consumers = Row((int)ApiKey.Fetch);
            ApiMeasures followers = Row(FollowerRow);
            yield return ("Fetch", [consumers, followers]);
            foreach (ApiMeasures row in _rows.OfType<ApiMeasures>())
                yield return (row.Name, [row]);
        }
    }

    /// <summary>Tells of single requests; null where nobody can ask for that.</summary>
    internal RequestTrace? Trace { get; init; }

    internal static KeyValuePair<string, object?> Tag(ApiKey key) => new("api", key.ToString());

    /// <summary>Begins to measure a request, unless another stands for it.</summary>
    /// <param name="key">Its API.</param>
    /// <param name="arrivedTicks">Since when its bytes were there; 0 when that is not known.</param>
    internal RequestTiming? Begin(ApiKey key, long arrivedTicks)
    {
        if (Trace is { IsOn: true })
            return new(arrivedTicks, 1, Trace);

        // Threads may take the same number: it need not be exact.
        int number = ++_timed[(int)key];
        if (number <= TimedAlwaysInSpan)
            return new(arrivedTicks, 1, null);
        if (number < TimedAlwaysInSpan + RequestsPerTiming)
            return null;
        _timed[(int)key] = TimedAlwaysInSpan;
        if (RecentDurations.CurrentSpan is var span && span != _span)
        {
            _span = span;
            Array.Clear(_timed);
        }

        return new(arrivedTicks, RequestsPerTiming, null);
    }

    /// <summary>Counts an answer, or that a request needs none.</summary>
    /// <returns>The line that the request belongs to.</returns>
    internal ApiMeasures Count(RequestContext context, IMessage? response)
    {
        ApiMeasures row = Row(context.IsOfFollower ? FollowerRow : (int)context.ApiKey);
        row.Count(context.ApiVersion, response);
        return row;
    }

    internal void Failed(KeyValuePair<string, object?> api, string cause) =>
        _failures.Add(1, api, new KeyValuePair<string, object?>("cause", cause));

    private ApiMeasures Row(int row) => _rows[row] ?? Create(row);

    private ApiMeasures Create(int row)
    {
        ApiKey key = row == FollowerRow ? ApiKey.Fetch : (ApiKey)row;
        string name = row == FollowerRow ? "FetchFollower" : key == ApiKey.Fetch ? "FetchConsumer" : key.ToString();
        ApiMeasures made = new(name, ApiTable.Find(key)!.HighestVersion);
        return Interlocked.CompareExchange(ref _rows[row], made, null) ?? made;
    }

    private IEnumerable<Measurement<long>> CountRequests() => _rows.OfType<ApiMeasures>().Select(
        static row => new Measurement<long>(row.ByVersion.Sum(), new KeyValuePair<string, object?>("api", row.Name)));
}
