using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Mirrors.Clusters;
using KafkaCompatBroker.Tools.Mirrors.Copying;
using static KafkaCompatBroker.Tools.Mirrors.RestoreOptions;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>What the options of a restore mean, whatever its source: which topics are wanted, and how a point is restored.</summary>
internal sealed class RestoreTerms(ToolContext context, GivenOptions given, ClusterAccess cluster, CopyReport report)
{
    public MirrorTopics Mirrors { get; } = new(cluster, report);

    public TopicPattern? Pattern { get; } = CopyOptions.Pattern(given);

    public string? NewName { get; } = given.Value(As.Name);

    /// <summary>What a backup has was wanted when it was made, so nothing is left out by default.</summary>
    public CopyFilter Filter { get; } = new(PropertyArguments.Merge(
        cluster.Properties, cluster.Properties.ContainsKey("topics.exclude") ? [] : ["topics.exclude="]));

    /// <summary>A dot in a pattern stands for any character, but with --as the one name is meant.</summary>
    public bool IsWanted(string name) => Filter.HasTopic(name)
        && (NewName is null ? Pattern?.Matches(name) != false : name == given.Value(CopyOptions.Topics.Name));

    /// <exception cref="ToolFailure">--topics has matched nothing.</exception>
    public void RequireTopics(string[] found)
    {
        if (Pattern is null) return;
        string listing = "kafka-broker restore "
            + (given.Has(Deleted.Name) ? "--deleted" : given.Has(Stray.Name) ? "--stray" : "--dry-run without --topics");
        if (found.Length == 0) throw new ToolFailure($"There is no topic {Pattern} to restore. {listing} lists them.");
        foreach (string name in Pattern.Unmatched(found)) report.Problem($"There is no topic {name} to restore. {listing} lists them.");
    }

    /// <summary>A sentence that names the brokers that are down; none if all run.</summary>
    public string[] FindBrokersDown()
    {
        string down =
            string.Join(", ", from each in cluster.Admin.Describe(withFenced: true).Brokers where each.IsFenced select each.BrokerId);
        return down == "" ? [] : [$"These brokers are down, and may keep records and offsets: {down}."];
    }

    /// <summary>Refuses to restore while brokers or disks are absent, unless the user forces it.</summary>
    /// <param name="absences">A sentence for each kind of absence.</param>
    /// <param name="isForcedComplete">Whether a forced command counts as a success.</param>
    public void RequireAll(IReadOnlyList<string> absences, bool isForcedComplete)
    {
        if (absences.Count == 0) return;
        string text = string.Join(' ', absences);
        if (Pattern is null || (given.Has(Force.Name) && isForcedComplete)) report.Warn(text);
        else if (given.Has(Discard.Name) || given.Has(Force.Name)) report.Problem($"{text} Repeat this when they are back.");
        else throw new ToolFailure($"{text} Wait for them, or do without that with --force.");
    }

    public void Restore(Point point, ILogSource source, RestoreOrigin origin)
    {
        TopicProperties properties = new(Filter, CopyOptions.Overrides(given)) { IsSameCluster = point.ClusterId == cluster.Id };
        PointGroup[] groups = given.Has(SkipGroups.Name) ? [] : [.. point.Groups.Where(group => Filter.HasGroup(group.Id))];
        RestorePlan plan = new(cluster, Mirrors, report, properties, origin) { NewName = NewName, IsWhole = Pattern is null };
        RestoredTopic[] topics = plan.Create(point);
        if (!report.IsDryRun) new RestoreRun(context, cluster, Mirrors, report).Run(topics, groups, source, CopyOptions.Pace(given));
    }
}
