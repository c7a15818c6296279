using System.Diagnostics.Metrics;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Telemetry;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The last values that clients have pushed (KIP-714), for a page of their own and for the node's meter. A client is forgotten after three
/// of its intervals. Clients choose names and labels, so what they may take is bounded, and no name is one of the broker's. Thread-safe.
/// </summary>
internal sealed class ClientMetrics(Meter meter, TimeProvider time) : IClientMetricsReceiver
{
    private const string Prefix = "org.apache.kafka.";
    private const int IntervalsKept = 3;
    private const int ClientsMax = 1_000;
    private const int BytesMax = 32 * 1024 * 1024;

    // An instrument lasts as long as the node. The producer and the consumer of Java have some 200 names together.
    private const int InstrumentsMax = 300;

    private readonly Lock _gate = new();
    private readonly Dictionary<Uuid, Pusher> _clients = [];
    private readonly HashSet<string> _instruments = [];
    private long _bytes;
    private long _dropped;

    /// <summary>Replaces the values of the client's previous push.</summary>
    public void Take(TelemetryClient client, int intervalMs, List<PushedValue> values)
    {
        values = values.FindAll(static value => IsName(value.Name));
        if (values.Count == 0) return;

        List<PushedValue> news = [];
        lock (_gate)
        {
            Forget();
            Pusher? before = _clients.GetValueOrDefault(client.InstanceId);
            Pusher now = new(client, time.GetTimestamp(), TimeSpan.FromMilliseconds((long)IntervalsKept * intervalMs));
            values.ForEach(value => now.Add(value, before));
            long bytes = _bytes + now.Bytes - (before?.Bytes ?? 0);
            if (bytes > BytesMax || (before is null && _clients.Count == ClientsMax))
            {
                Drop();
                return;
            }

            _clients[client.InstanceId] = now;
            _bytes = bytes;
            news.AddRange(values.Where(value => _instruments.Count < InstrumentsMax && _instruments.Add(Plain(value.Name))));
        }

        news.ForEach(Publish);
    }

    /// <summary>Counts a push that is dropped.</summary>
    public void Drop() => Interlocked.Increment(ref _dropped);

    /// <summary>Writes the values under the names that OpenTelemetry's collector would give them for Prometheus.</summary>
    public Task WriteAsync(MetricsWriter writer)
    {
        Pusher[] clients = Current();
        writer.Add(Metric.Gauge("kafka_client_metrics_instances", "Clients whose metrics are shown here."), clients.Length);
        writer.Add(
            Metric.Counter("kafka_client_metrics_dropped_total", "Pushes that could not be read, or that there was no room for."),
            Interlocked.Read(ref _dropped));
        foreach (string name in clients.SelectMany(static client => client.ByName.Keys).Distinct().Order(StringComparer.Ordinal))
        {
            Metric? metric = null;
            foreach (Series series in clients.SelectMany(client => client.Of(name)))
            {
                metric ??= new(name, series.IsCounter ? MetricKind.Counter : MetricKind.Gauge, "Pushed by clients.");
                writer.Add(metric, series.Value, [.. series.Owner.Labels, .. series.Labels]);
            }
        }

        return Task.CompletedTask;
    }

    private static bool IsName(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && ObservationConfig.IsLabelName(Plain(name));

    private static string Plain(string name) => name.Replace('.', '_').Replace('-', '_');

    private void Publish(PushedValue first)
    {
        string name = Plain(first.Name);
        // Counters are gauges here, too: their series come and go with clients, which those of a counter instrument must not.
        meter.CreateObservableGauge(first.Name, Observe);

        IEnumerable<Measurement<double>> Observe()
        {
            foreach (Series series in Current().SelectMany(client => client.Of(name)))
            {
                (string Name, string Value)[] labels = [.. series.Owner.Labels, .. series.Labels];
                yield return new(
                    series.Value, Array.ConvertAll(labels, static label => KeyValuePair.Create(label.Name, (object?)label.Value)));
            }
        }
    }

    private Pusher[] Current()
    {
        lock (_gate)
        {
            Forget();
            return [.. _clients.Values];
        }
    }

    private void Forget()
    {
        long nowTicks = time.GetTimestamp();
        foreach ((Uuid id, Pusher client) in _clients)
        {
            if (time.GetElapsedTime(client.PushedTicks, nowTicks) > client.Kept && _clients.Remove(id)) _bytes -= client.Bytes;
        }
    }

    private sealed record Series(Pusher Owner, (string Name, string Value)[] Labels, double Value, bool IsCounter);

    /// <summary>One push of one client; it does not change once others see it.</summary>
    private sealed class Pusher(TelemetryClient client, long pushedTicks, TimeSpan kept)
    {
        // Roughly, for the objects around a series and around a label.
        private const int SeriesBytes = 300;
        private const int LabelBytes = 64;

        public long PushedTicks => pushedTicks;

        public TimeSpan Kept => kept;

        /// <summary>The labels that the broker sets; the client cannot override them.</summary>
        public (string Name, string Value)[] Labels { get; } =
        [
            ("client_id", client.ClientId), ("client_instance_id", client.InstanceId.ToString()),
            ("client_software_name", client.SoftwareName), ("client_software_version", client.SoftwareVersion),
        ];

        /// <summary>Its series by their name, then by their labels as one text.</summary>
        public Dictionary<string, Dictionary<string, Series>> ByName { get; } = [];

        /// <summary>What its series take, in memory or on a page.</summary>
        public long Bytes { get; private set; }

        public IEnumerable<Series> Of(string name) => ByName.GetValueOrDefault(name)?.Values ?? Enumerable.Empty<Series>();

        public void Add(PushedValue value, Pusher? before)
        {
            SortedList<string, string> own = new(StringComparer.Ordinal);
            foreach ((string given, string text) in value.Labels)
            {
                string label = Plain(given);
                if (text.Length > 0 && ObservationConfig.IsLabelName(label) && !Array.Exists(Labels, known => known.Name == label))
                {
                    own.TryAdd(label, text);
                }
            }

            string name = Plain(value.Name);
            string key = string.Join('\n', own);
            double sum = value.IsDelta ? before?.ByName.GetValueOrDefault(name)?.GetValueOrDefault(key)?.Value ?? 0 : 0;
            sum += value.IsCounter ? Math.Max(0, value.Value) : value.Value;
            if (!ByName.TryGetValue(name, out Dictionary<string, Series>? same)) ByName[name] = same = [];
            same[key] = new(this, [.. own.Select(static label => (label.Key, label.Value))], sum, value.IsCounter);
            Bytes += SeriesBytes + (own.Count * LabelBytes) + (sizeof(char) * (name.Length + (2 * key.Length)))
                + Labels.Sum(static label => label.Value.Length);
        }
    }
}
