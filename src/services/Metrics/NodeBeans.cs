using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>An MBean at one moment.</summary>
/// <param name="Name">With its keys in Apache Kafka's order.</param>
internal sealed record Bean(string Name)
{
    public BeanPattern Keys { get; } = new(Name);

    /// <summary>Each a long, a double or a string, as its type is in Java.</summary>
    public Dictionary<string, object> Attributes { get; } = [];
}

/// <summary>
/// The metrics of a node as the MBeans of Apache Kafka. No timer keeps the moving rates of counts: they move when they are read, so the
/// first reading gives the mean since the start. Thread-safe.
/// </summary>
internal sealed class NodeBeans(NodeMetrics metrics, TimeProvider time)
{
    private static readonly (string Name, int Seconds)[] Rates =
        [("OneMinuteRate", 60), ("FiveMinuteRate", 300), ("FifteenMinuteRate", 900)];

    private static readonly string[] Rated = ["PerSec", "RateAndTimeMs"];
    private static readonly string[] Events = ["messages", "bytes", "shrinks", "expands", "elections", "evictions"];
    private static readonly TimeSpan ForgottenAfter = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Reading> _last = [];
    private readonly long _startedTicks = time.GetTimestamp();

    /// <summary>At least those that match one of the patterns.</summary>
    public async Task<IReadOnlyCollection<Bean>> ReadAsync(IReadOnlyList<BeanPattern> patterns, CancellationToken cancellation)
    {
        Dictionary<string, bool> wanted = [];
        List<MetricSample> samples = await metrics.ReadAsync(Wants, cancellation).WithoutHostPool();
        Dictionary<string, Bean> beans = [];
        lock (_gate)
        {
            foreach ((string name, Reading reading) in _last)
            {
                if (time.GetElapsedTime(reading.Ticks) > ForgottenAfter) _last.Remove(name);
            }

            samples.ForEach(sample => Add(beans, sample));
        }

        return beans.Values;

        bool Wants(Metric metric) => metric.Bean is { } name
            && (wanted.TryGetValue(name, out bool known) ? known : wanted[name] = MayBeWanted(new(name)));

        bool MayBeWanted(BeanPattern name) => patterns.Any(pattern => pattern.MayMatch(name));
    }

    private void Add(Dictionary<string, Bean> beans, MetricSample sample)
    {
        string name = sample.Metric.Bean!;
        string attribute = sample.Metric.Attribute;
        object value = attribute is "Value" or "Count" && double.IsInteger(sample.Value) ? (object)(long)sample.Value : sample.Value;
        foreach ((string label, string text) in sample.Labels)
        {
            // Exporters make labels of percentiles, and of attributes that are texts.
            if (label == "quantile")
            {
                attribute = $"{text["0.".Length..]}thPercentile";
                value = sample.Value;
            }
            else if (label.Replace('_', '-') == attribute)
            {
                value = text;
            }
            else if (text.Length > 0)
            {
                name += $",{label}={BeanPattern.Quote(text)}";
            }
        }

        if (!beans.TryGetValue(name, out Bean? bean)) beans[name] = bean = new(name);
        bean.Attributes[attribute] = value;
        if (attribute == "Count" && Array.Exists(Rated, end => sample.Metric.Bean!.EndsWith(end, StringComparison.Ordinal)))
        {
            AddRates(bean, sample.Value);
        }
    }

    private void AddRates(Bean bean, double count)
    {
        long nowTicks = time.GetTimestamp();
        double mean = count / Seconds(_startedTicks);
        double[] rates = [mean, mean, mean];
        if (_last.GetValueOrDefault(bean.Name) is { } last && last.Count <= count)
        {
            double seconds = Seconds(last.Ticks);
            for (int index = 0; index < rates.Length; index++)
            {
                rates[index] = double.Lerp((count - last.Count) / seconds, last.Rates[index], Math.Exp(-seconds / Rates[index].Seconds));
            }
        }

        _last[bean.Name] = new(nowTicks, count, rates);
        string meter = bean.Name.Split(',')[1];
        string events = Array.Find(Events, word => meter.Contains(word, StringComparison.OrdinalIgnoreCase)) ?? "requests";
        bean.Attributes["MeanRate"] = mean;
        bean.Attributes["RateUnit"] = "SECONDS";
        bean.Attributes["EventType"] = events;
        for (int index = 0; index < rates.Length; index++) bean.Attributes[Rates[index].Name] = rates[index];

        double Seconds(long sinceTicks) => Math.Max(0.001, time.GetElapsedTime(sinceTicks, nowTicks).TotalSeconds);
    }

    private sealed record Reading(long Ticks, double Count, double[] Rates);
}
