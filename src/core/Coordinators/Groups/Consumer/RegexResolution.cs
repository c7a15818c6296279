using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>Finds the topics that match the regular expressions of a group.</summary>
internal static class RegexResolution
{
    /// <summary>Requests the resolution of the group's current regular expressions; false when it has none.</summary>
    public static bool TryRequest(ConsumerGroupContext context, ShardStep step, string groupId, Func<string, bool>? maySee)
    {
        if (context.Find(groupId) is not { Counts.Regexes.Count: > 0 } group) return false;
        step.AddEffect(new TopicResolution(groupId, [.. group.Counts.Regexes.Keys.Order(StringComparer.Ordinal)], context.Table.Image)
        {
            MaySee = maySee,
        });
        return true;
    }

    /// <summary>Records what was found for expressions that the group still has.</summary>
    public static void Take(
        ConsumerGroupContext context, ShardStep step, TopicResolution resolution, IReadOnlyDictionary<string, IReadOnlySet<string>> found)
    {
        context.CancelResolution(resolution.GroupId);
        if (context.Find(resolution.GroupId) is not { } group) return;
        HashSet<string> topics = new(group.Counts.Names.Keys, StringComparer.Ordinal);
        bool hasChanged = false;
        foreach (string regex in resolution.Patterns.Where(group.Counts.Regexes.ContainsKey))
        {
            ResolvedRegex resolved = new(found[regex], resolution.Image.Offset, step.WallClockMs);

            // A first resolution counts even if it finds nothing: the member that chose the expression may have released partitions.
            // That cannot be if the group has none, and Kafka 4.4.0 then keeps the epoch too.
            hasChanged |= group.Resolved.TryGetValue(regex, out ResolvedRegex? old) ? !resolved.Topics.SetEquals(old.Topics)
                : resolved.Topics.Count > 0 || topics.Count > 0 || group.Targets.Values.Any(static target => target.Count > 0);
            topics.UnionWith(resolved.Topics);
            step.Write(ConsumerGroupRecords.Regex(group.GroupId, regex, resolved));
        }

        long hash = context.Hashes.OfGroup(topics, context.Table.Image);
        if (!hasChanged && hash == group.MetadataHash) return;
        step.Write(ConsumerGroupRecords.Epoch(group.GroupId, group.Epoch + 1, hash));
    }
}
