using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Copying.Lanes;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Restores;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Tools.CommandLine;
using static KafkaCompatBroker.Tools.Mirrors.RestoreOptions;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>The cluster of a restore, and what the options ask of it.</summary>
internal sealed class RestoreTarget(GivenOptions given, ClusterAccess cluster, CopyReport report)
{
    public MirrorTopics Mirrors { get; } = new(cluster, report);

    public RestoreTerms Terms { get; } = new(FilterOf(cluster), CopyOptions.Overrides(given))
    {
        Pattern = CopyOptions.Pattern(given),
        NewName = given.Value(As.Name),
        ReplicationFactor = CopyOptions.ReplicationFactor(given) ?? -1,
        SkipsGroups = given.Has(SkipGroups.Name),
        AddsGroups = given.Has(AddGroups.Name),
        AcceptsLoss = given.Has(AcceptLoss.Name),
        AcceptsIncomplete = given.Has(AcceptIncomplete.Name),
        AcceptsSchemas = given.Has(AcceptSchemas.Name),
        AcceptsReaders = given.Has(AcceptReaders.Name),
        IgnoresRoom = given.Has(Force.Name),
    };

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
        if (Terms.Pattern is null || (given.Has(Force.Name) && isForcedComplete)) report.Warn(text);
        else if (given.Has(Discard.Name) || given.Has(Force.Name)) report.Problem($"{text} Repeat this when they are back.");
        else throw new ToolFailure($"{text} Wait for them, or do without that with --force.");
    }

    public RestoreRun RunFrom(ILogSource source)
    {
        CopyPace pace = CopyOptions.Pace(given);
        return new(cluster, Terms, report, () => new LogCopier(source, new ClusterDestination(cluster), pace, report));
    }

    /// <summary>What a backup has was wanted when it was made, so nothing is left out by default.</summary>
    private static CopyFilter FilterOf(ClusterAccess cluster) =>
        new(PropertyArguments.Merge(cluster.Properties, cluster.Properties.ContainsKey("topics.exclude") ? [] : ["topics.exclude="]));
}
