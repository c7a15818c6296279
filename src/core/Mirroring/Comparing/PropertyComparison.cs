using System.Globalization;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>Compares the effective properties of a topic and its copy.</summary>
internal static class PropertyComparison
{
    // With a lower value the copy deletes or refuses records that the source keeps, or acknowledges them with fewer replicas.
    private static readonly string[] Protections =
        ["retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms", "min.insync.replicas", "max.message.bytes"];

    /// <param name="ours">The copy's own properties, and its defaults of <see cref="TopicProperties.IsNeededAsDefault"/>.</param>
    public static IEnumerable<Difference> Run(CopiedTopic topic, DescribedProperties ours)
    {
        string copy = topic.Note.Name;
        if (topic.Source.Properties.Count == 0) yield break;
        if (ours.Problem is { } problem)
        {
            yield return new(IsLoss: false, $"{copy}: the properties cannot be compared. {problem}", copy);
            yield break;
        }

        // Only the point of a cluster has its defaults. Kept logs do not tell them.
        bool hasDefaults = (MirrorSourceKind)topic.Note.SourceKind is MirrorSourceKind.Cluster or MirrorSourceKind.Backup;
        foreach (string name in topic.Source.Properties.Keys.Union(hasDefaults ? ours.Properties.Keys : []).Order(StringComparer.Ordinal))
        {
            if (ConfigDefinitions.Topic.Find(name)?.Default is not { } standard) continue;
            string there = topic.Source.Properties.GetValueOrDefault(name, standard);
            string here = ours.Properties.GetValueOrDefault(name, standard);
            string wanted = SourceValues.Nearest(name, there) ?? there;
            if (Items(here).SetEquals(Items(wanted)) || topic.Rules.IsOverridden(name)) continue;
            bool isWeaker = name == "cleanup.policy" || (Protections.Contains(name) && Number(here) < Number(wanted));

            // The default is only a guess at a value that the source does not show.
            bool isLoss = isWeaker && topic.Rules.IsCopied(name) && topic.Source.Properties.ContainsKey(name);
            bool isUsual = !isWeaker && Protections.Contains(name) && topic.Rules.IsCopied(name);
            yield return new(isLoss, $"{name} is {here} here, and {there} at the source", copy) { Subject = copy, IsUsual = isUsual };
        }
    }

    private static HashSet<string> Items(string value) => [.. value.Split(',', StringSplitOptions.TrimEntries)];

    // A negative retention has no limit.
    private static long? Number(string value) =>
        !long.TryParse(value, CultureInfo.InvariantCulture, out long number) ? null : number < 0 ? long.MaxValue : number;
}
