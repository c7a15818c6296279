using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>
/// Waits for the markers that the offsets of a point depend on. A commit makes its offsets visible before all its markers are written, and
/// a copy without such a marker would abort the results and keep the offsets. No offset depends on an undecided transaction.
/// </summary>
internal sealed class MarkerWait(ICluster source, CopyReport report)
{
    private const int PauseMs = 100;

    // Longer than a coordinator needs to fail over.
    private const int MarkerTimeoutMs = 30_000;

    // The first open offset of each partition that has been waited for in vain, without a sign of a commit.
    private readonly Dictionary<TopicPartition, long> _givenUp = [];

    /// <param name="logs">Gets a problem for each partition that lacks the marker of a commit.</param>
    /// <param name="ends">The ends, read after the offsets of the groups.</param>
    public void Run(LogOffsets logs, Dictionary<TopicPartition, long> ends)
    {
        long beganMs = report.NowMs;
        Dictionary<TopicPartition, long> open = logs.FindUnstable(ends);
        while (open.Count > 0 && !MayGoOn(open, ends, logs, isLate: report.NowMs - beganMs >= MarkerTimeoutMs))
        {
            report.Pause(PauseMs);
            open = logs.FindUnstable(open.Keys.ToDictionary(static key => key, key => ends[key]));
        }
    }

    private bool MayGoOn(Dictionary<TopicPartition, long> open, Dictionary<TopicPartition, long> ends, LogOffsets logs, bool isLate)
    {
        ILookup<TopicPartition, long> producers = source.Topics.FindOpenTransactions(open.Keys).Values.SelectMany(static each => each)
            .Where(each => each.Offset < ends[each.Partition]).ToLookup(static each => each.Partition, static each => each.ProducerId);
        Dictionary<long, bool> isCommitting = source.Topics.FindCommitting([.. producers.SelectMany(static ids => ids).Distinct()]);
        foreach ((TopicPartition partition, long first) in open)
        {
            bool lacksMarker = producers[partition].Any(id => isCommitting.GetValueOrDefault(id));
            bool isKnown = producers.Contains(partition) && producers[partition].All(isCommitting.ContainsKey);
            if (!lacksMarker && (isKnown || _givenUp.GetValueOrDefault(partition, -1) == first)) continue;
            if (!isLate) return false;
            if (lacksMarker) logs.Unreadable[partition] = "A transaction is committed, but its coordinator has not written the marker.";
            else _givenUp[partition] = first;
        }

        return true;
    }
}
