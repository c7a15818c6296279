using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Mirrors;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>
/// The one comparison of a source or a point with a destination, for promote, restore and mirror verify. A topic that has been stopped
/// belongs to the destination's users, so only its records are compared.
/// </summary>
internal sealed class Comparison(ComparedSource source, ICluster destination, CopyReport report)
{
    private const int PauseMs = 250;

    /// <summary>Whether every record is read.</summary>
    public bool ReadsRecords { get; init; }

    /// <summary>How long a loss may last before it counts. Brokers learn of a change a moment after its response.</summary>
    public int SettleMs { get; init; } = 1_000;

    /// <summary>Reports every difference, and returns the losses.</summary>
    public Difference[] Run(IReadOnlyList<CopiedTopic> topics)
    {
        if (topics.Count == 0) return [];
        long deadlineMs = report.NowMs + SettleMs;
        CopiedTopic[] copying = [.. topics.Where(static topic => !topic.Note.IsStopped)];
        LogComparison logs;
        List<Difference> found;
        for (; ; report.Pause(PauseMs))
        {
            logs = new(source, destination, report);
            found = [.. logs.CompareRanges(topics), .. CompareRest(copying)];
            if (!found.Exists(static each => each.IsLoss) || report.NowMs >= deadlineMs) break;
        }

        found.AddRange(topics.SelectMany(topic => logs.CompareRecords(topic, ReadsRecords || MirrorStatus.Parse(topic.Note).WasCompacted)));
        report.ShowProgress(null);
        if (copying.Length > 0) found.AddRange(SchemaComparison.Run(source, destination, copying, report));
        Difference.Report(found, report);
        return [.. found.Where(static each => each.IsLoss)];
    }

    private IEnumerable<Difference> CompareRest(CopiedTopic[] topics)
    {
        if (topics.Length == 0) return [];
        Dictionary<string, DescribedProperties> properties = destination.Settings.Describe(
            ConfigResourceType.Topic, topics.Select(static topic => topic.Note.Name), TopicProperties.IsNeededAsDefault);
        return
        [
            .. topics.SelectMany(topic => PropertyComparison.Run(topic, properties[topic.Note.Name])),
            .. GroupComparison.Run(source, destination, [.. topics.Select(static topic => topic.Note.Name)], report),
            .. source.Rights is { } rights ? AclComparison.Run(rights, destination, topics, source.Filter) : [],
        ];
    }
}
