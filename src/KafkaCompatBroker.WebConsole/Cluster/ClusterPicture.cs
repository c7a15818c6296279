using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>A survey with what only the ones before it can tell: rates, trends, and since when something is wrong. Never changed.</summary>
internal sealed class ClusterPicture
{
    // Those with the largest lag; each takes up to 2 KB.
    private const int GroupTrendsMax = 1_000;

    // Surveys follow each other closely after a change, and one record in a few milliseconds is no high rate.
    private const int RateSpanMsMin = 2_000;

    private readonly Survey _ratesSince;
    private readonly Dictionary<string, Trend> _groups;
    private readonly Dictionary<TopicPartition, double> _written = [];
    private readonly Dictionary<TopicPartition, double> _consumed = [];
    private readonly bool _hasRates;

    public ClusterPicture(Survey survey, ClusterPicture? earlier)
    {
        Survey = _ratesSince = survey;
        Traffic = earlier?.Traffic ?? Trend.Empty;
        if (earlier is not null && survey.AtMs - earlier._ratesSince.AtMs < RateSpanMsMin)
        {
            (_ratesSince, _hasRates, _written, _consumed) = (earlier._ratesSince, earlier._hasRates, earlier._written, earlier._consumed);
        }
        else if (earlier is not null)
        {
            _hasRates = true;
            Compare(earlier._ratesSince, (survey.AtMs - earlier._ratesSince.AtMs) / 1000.0);
            Traffic = Traffic.With(survey.AtMs, _written.Values.Sum(), _consumed.Values.Sum());
        }

        Stock = (earlier?.Stock ?? Trend.Empty).With(
            survey.AtMs, survey.Partitions.Sum(one => survey.BytesOf(one.Key) ?? 0), survey.Groups.Values.Sum(static one => one.Lag ?? 0));
        _groups = survey.Groups.Values.OrderByDescending(static one => one.Lag).Take(GroupTrendsMax)
            .ToDictionary(static one => one.Name, one => Continue(earlier?.TrendOf(one.Name) ?? Trend.Empty, one));
        Problems =
        [
            .. ClusterProblem.FindAll(survey).Select(
                now => now with { SinceMs = earlier?.Problems.Find(old => old.Kind == now.Kind)?.SinceMs ?? now.SinceMs }),
        ];
    }

    public Survey Survey { get; }

    /// <summary>Records a second: written, and committed by groups.</summary>
    public Trend Traffic { get; }

    /// <summary>Bytes of all partitions, and the lag of all groups.</summary>
    public Trend Stock { get; }

    public List<ClusterProblem> Problems { get; }

    /// <summary>The sums of a group's end offsets and of its committed ones.</summary>
    public Trend TrendOf(string group) => _groups.GetValueOrDefault(group, Trend.Empty);

    /// <summary>Records a second; null before the second survey.</summary>
    public double? WrittenTo(IEnumerable<TopicPartition> partitions) => _hasRates ? partitions.Sum(_written.GetValueOrDefault) : null;

    /// <summary>Records a second that groups commit; null before the second survey.</summary>
    public double? ConsumedOf(IEnumerable<TopicPartition> partitions) => _hasRates ? partitions.Sum(_consumed.GetValueOrDefault) : null;

    private Trend Continue(Trend trend, GroupFacts group) =>
        group.Lag is { } lag ? trend.With(Survey.AtMs, group.Committed + lag, group.Committed) : trend;

    private void Compare(Survey before, double seconds)
    {
        foreach ((TopicPartition partition, OffsetRange range) in Survey.Ranges)
        {
            if (before.Ranges.TryGetValue(partition, out OffsetRange? old) && range.End > old.End)
                _written[partition] = (range.End - old.End) / seconds;
        }

        var steps =
            from one in Survey.Groups.Values
            from step in one.Positions.Join(
                before.Groups.GetValueOrDefault(one.Name)?.Positions ?? [], static at => at.Partition.Key, static at => at.Partition.Key,
                static (now, old) => (now.Partition.Key, Records: now.Committed - old.Committed))
            where step.Records > 0
            select step;
        foreach ((TopicPartition partition, long records) in steps)
            _consumed[partition] = _consumed.GetValueOrDefault(partition) + (records / seconds);
    }
}
