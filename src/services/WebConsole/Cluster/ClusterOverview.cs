using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>A snapshot with what follows from earlier ones: rates and trends. Immutable.</summary>
internal sealed class ClusterOverview
{
    // Only the groups with the largest lag have a trend; each takes up to 2 KB.
    private const int GroupTrendsMax = 1_000;

    private const int TrendBytes = 2 * 1024;

    // Snapshots follow each other closely after a change, and one record in a few milliseconds is no high rate.
    private const int RateSpanMsMin = 2_000;

    private readonly ClusterSnapshot _ratesSince;
    private readonly Dictionary<string, Trend> _groups;

    // Of the partitions whose end was known in both snapshots.
    private readonly Dictionary<TopicPartition, double> _written = [];
    private readonly Dictionary<TopicPartition, double> _consumed = [];
    private readonly bool _hasConsumed;

    public ClusterOverview(ClusterSnapshot snapshot, ClusterOverview? earlier)
    {
        Snapshot = _ratesSince = snapshot;
        Traffic = earlier?.Traffic ?? Trend.Empty;
        if (earlier is not null && snapshot.AtMs - earlier._ratesSince.AtMs < RateSpanMsMin)
        {
            _ratesSince = earlier._ratesSince;
            _hasConsumed = earlier._hasConsumed;
            _written = earlier._written;
            _consumed = earlier._consumed;
        }
        else if (earlier is not null)
        {
            _hasConsumed = snapshot.HasAllGroups && earlier._ratesSince.HasAllGroups;
            Compare(earlier._ratesSince, (snapshot.AtMs - earlier._ratesSince.AtMs) / 1000.0);
            TopicPartition[] all = snapshot.Partitions.ToArray(static partition => partition.Key);
            Traffic = Traffic.With(snapshot.AtMs, WrittenTo(all.Where(IsOfUsers)), ConsumedOf(all));
        }

        Stock = (earlier?.Stock ?? Trend.Empty).With(
            snapshot.AtMs, snapshot.Partitions.Total(partition => snapshot.BytesOf(partition.Key)), snapshot.HasAllLags ? Lag : null);
        _groups = snapshot.Groups.Values.OrderByDescending(static summary => summary.Lag).Take(GroupTrendsMax)
            .ToDictionary(static summary => summary.Name, summary => Continue(earlier?.TrendOf(summary.Name) ?? Trend.Empty, summary));
    }

    public ClusterSnapshot Snapshot { get; }

    /// <summary>Records a second: written, and committed by groups.</summary>
    public Trend Traffic { get; }

    /// <summary>Bytes of all partitions, and the lag of all groups.</summary>
    public Trend Stock { get; }

    /// <summary>Of the groups whose lag is known.</summary>
    public long Lag => Snapshot.Groups.Values.Sum(static summary => summary.Lag ?? 0);

    /// <summary>Offset commits and the state of transactions are records too, but no consumer commits them.</summary>
    public static bool IsOfUsers(TopicPartition partition) => !TopicName.IsInternal(partition.Topic);

    /// <summary>The heap that it keeps alive.</summary>
    public long EstimateBytes() =>
        Snapshot.EstimateBytes() + (_ratesSince == Snapshot ? 0 : _ratesSince.EstimateBytes()) + (_groups.Count * TrendBytes);

    /// <summary>The sums of a group's end offsets and of its committed ones.</summary>
    public Trend TrendOf(string group) => _groups.GetValueOrDefault(group, Trend.Empty);

    /// <summary>Records a second; null unless two snapshots have the ends of all these partitions.</summary>
    public double? WrittenTo(IEnumerable<TopicPartition> partitions) =>
        partitions.Total(partition => _written.TryGetValue(partition, out double rate) ? rate : (double?)null);

    /// <summary>Records a second that groups commit; null unless two snapshots have all groups.</summary>
    public double? ConsumedOf(IEnumerable<TopicPartition> partitions) => _hasConsumed ? partitions.Sum(_consumed.GetValueOrDefault) : null;

    private Trend Continue(Trend trend, GroupSummary group) =>
        group.Positions.Count == 0 ? trend : trend.With(Snapshot.AtMs, group.Committed + group.Lag, group.Committed);

    private void Compare(ClusterSnapshot before, double seconds)
    {
        foreach ((TopicPartition partition, OffsetRange range) in Snapshot.Ranges)
        {
            if (before.Ranges.TryGetValue(partition, out OffsetRange? old))
            {
                _written[partition] = Math.Max(0, range.End - old.End) / seconds;
            }
        }

        var steps =
            from summary in Snapshot.Groups.Values
            from step in summary.Positions.Join(
                before.Groups.GetValueOrDefault(summary.Name)?.Positions ?? [],
                static at => at.Partition.Key, static at => at.Partition.Key,
                static (now, old) => (now.Partition.Key, Records: now.Committed - old.Committed ?? 0))
            where step.Records > 0
            select step;
        foreach ((TopicPartition partition, long records) in steps)
        {
            _consumed[partition] = _consumed.GetValueOrDefault(partition) + (records / seconds);
        }
    }
}
