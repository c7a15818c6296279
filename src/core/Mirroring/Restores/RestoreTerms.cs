using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>What the options of a restore mean, whatever its source.</summary>
/// <param name="Filter">Chooses topics, groups, properties and ACLs.</param>
/// <param name="Overrides">The values of --config.</param>
public sealed record RestoreTerms(CopyFilter Filter, IReadOnlyDictionary<string, string> Overrides)
{
    public ITopicSelection? Pattern { get; init; }

    public string? NewName { get; init; }

    /// <summary>Of the topics; -1 for that of the source.</summary>
    public short ReplicationFactor { get; init; } = -1;

    public bool SkipsGroups { get; init; }

    /// <summary>Whether topics that have already been restored get the offsets that their groups lack.</summary>
    public bool AddsGroups { get; init; }

    public bool AcceptsLoss { get; init; }

    public bool AcceptsIncomplete { get; init; }

    /// <summary>Whether topics are restored although their schema ids mean other schemas here.</summary>
    public bool AcceptsSchemas { get; init; }

    /// <summary>Whether the copy of --as may have readers that the original does not have.</summary>
    public bool AcceptsReaders { get; init; }

    public bool IgnoresRoom { get; init; }

    /// <summary>A dot in a pattern stands for any character, but with --as the one name is meant.</summary>
    public bool IsWanted(string name) =>
        Filter.HasTopic(name) && (NewName is null ? Pattern?.Matches(name) != false : name == Pattern?.ToString());

    public TopicProperties PropertiesOf(Point point, ICluster cluster) => new(Filter, Overrides)
    {
        IsSameCluster = point.ClusterId == cluster.Id,
        KeepsTiering = point.Topics.Any(static topic => TopicProperties.IsTiered(topic.Properties))
            && (bool.TryParse(cluster.Mirrors.ReadBrokerProperty("remote.log.storage.system.enable"), out bool hasTiering)
                ? hasTiering : point.ClusterId == cluster.Id),
    };

    /// <param name="found">The wanted topics that the source has.</param>
    /// <param name="listing">The options of restore that list all topics.</param>
    /// <param name="report">Gets the names that match nothing.</param>
    /// <exception cref="CommandFailure">--topics has matched nothing.</exception>
    public void RequireTopics(string[] found, string listing, CopyReport report)
    {
        if (Pattern is null) return;
        string wayOut = $"kafka-broker restore {listing} lists them.";
        if (found.Length == 0) throw new CommandFailure($"There is no topic {Pattern} to restore. {wayOut}");
        Pattern.WarnOfUnmatched(found, report);
        foreach (string name in Pattern.Unmatched(found)) report.Problem($"There is no topic {name} to restore. {wayOut}");
    }
}
