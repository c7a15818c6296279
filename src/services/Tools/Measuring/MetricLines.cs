using KafkaCompatBroker.Client;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>--print-metrics: what this client measures, under the names of Apache Kafka's clients. Rates cover the whole run.</summary>
internal sealed class MetricLines
{
    private readonly SortedDictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly ToolContext _context;
    private readonly string _clientId;
    private readonly double _seconds;

    public MetricLines(ToolContext context, string clientId, long startWallClockMs, long elapsedMs)
    {
        _context = context;
        _clientId = clientId;
        _seconds = Math.Max(1, elapsedMs) / 1000.0;
        _values[Name("app-info", "commit-id")] = Toolbox.KafkaCommit;
        _values[Name("app-info", "start-time-ms")] = $"{startWallClockMs}";
        _values[Name("app-info", "version")] = Toolbox.KafkaVersion;
    }

    public void PrintProducer(ProduceStatistics sent, string topic)
    {
        const string Group = "producer-metrics";
        const string TopicGroup = "producer-topic-metrics";
        AddSamples(Group, "batch-size", sent.BatchBytes);
        AddSamples(Group, "produce-throttle-time", sent.ThrottleMs);
        AddSamples(Group, "record-queue-time", sent.QueueMs);
        AddSamples(Group, "record-size", sent.RecordBytes);
        AddSamples(Group, "request-latency", sent.RequestLatencyMs);
        AddSamples(Group, "request-size", sent.RequestBytes);
        Add(Group, "compression-rate-avg", sent.CompressionRate.Average);
        Add(Group, "records-per-request-avg", sent.RecordsPerRequest.Average);
        AddMeter(Group, "batch-split", sent.SplitBatches);
        AddMeter(Group, "outgoing-byte", sent.RequestBytes.Sum);
        AddMeter(Group, "request", sent.RequestBytes.Count);
        AddMeter(Group, "response", sent.RequestLatencyMs.Count);
        AddMeter(TopicGroup, "byte", sent.BatchBytes.Sum, topic);
        Add(TopicGroup, "compression-rate", sent.CompressionRate.Average, topic);
        foreach ((string group, string? tag) in new[] { (Group, null), (TopicGroup, (string?)topic) })
        {
            AddMeter(group, "record-error", sent.FailedRecords, tag);
            AddMeter(group, "record-retry", sent.RetriedRecords, tag);
            AddMeter(group, "record-send", sent.RecordsPerRequest.Sum, tag);
        }

        Print();
    }

    /// <param name="group">The metric group of a consumer or of a share consumer.</param>
    /// <param name="fetched">Its fetches.</param>
    /// <param name="consumed">The records that it took from them.</param>
    /// <param name="topic">The only topic; null for a pattern.</param>
    public void PrintConsumer(string group, FetchStatistics fetched, Tally consumed, string? topic)
    {
        AddSamples(group, "fetch-latency", fetched.LatencyMs);
        AddSamples(group, "fetch-throttle-time", fetched.ThrottleMs);
        AddMeter(group, "fetch", fetched.LatencyMs.Count);
        if (fetched.LagRecords.Count > 0) Add(group, "records-lag-max", fetched.LagRecords.Max);
        foreach (string? tag in new[] { null, topic })
        {
            AddSamples(group, "fetch-size", fetched.Bytes, tag);
            AddMeter(group, "bytes-consumed", consumed.Bytes, tag);
            AddMeter(group, "records-consumed", consumed.Records, tag);
            Add(group, "records-per-request-avg", (double)consumed.Records / fetched.LatencyMs.Count, tag);
        }

        Print();
    }

    private string Name(string group, string name, string? topic = null) =>
        $"{group}:{name}:{{client-id={_clientId}{(topic is null ? "" : $", topic={topic}")}}}";

    private void Add(string group, string name, double value, string? topic = null) => _values[Name(group, name, topic)] = $"{value:F3}";

    private void AddSamples(string group, string name, Samples samples, string? topic = null)
    {
        Add(group, $"{name}-avg", samples.Average, topic);
        Add(group, $"{name}-max", samples.Max, topic);
    }

    private void AddMeter(string group, string name, double total, string? topic = null)
    {
        Add(group, $"{name}-rate", total / _seconds, topic);
        Add(group, $"{name}-total", total, topic);
    }

    private void Print()
    {
        TextTable table = new(Column.Names("Metric Name"), new("  Value", 0));
        foreach ((string name, string value) in _values) table.Add(name, $": {value}");
        table.WriteAfterEmptyLine(_context);
    }
}
