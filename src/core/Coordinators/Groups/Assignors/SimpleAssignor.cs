using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>
/// Assigns each partition to one member, as evenly as the subscriptions allow, then gives a partition to each member that has none, so that
/// no member is idle. Finally it evens out the number of members per partition. Members keep their partitions where the balance allows.
/// </summary>
public sealed class SimpleAssignor : IShareAssignor
{
    /// <summary>The name in properties and descriptions.</summary>
    public const string AssignorName = "simple";

    /// <inheritdoc/>
    public string Name => AssignorName;

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, PartitionsByTopic> Assign(ShareAssignorGroup group)
    {
        Share[] shares = group.Members.OrderBy(static member => member.MemberId, StringComparer.Ordinal).ToArray(static member =>
            new Share(member));
        Dictionary<Uuid, Share[]> subscribers = shares.SelectMany(static share => share.Member.Topics).Distinct()
            .ToDictionary(static topic => topic, topic => shares.Where(share => share.Member.Topics.Contains(topic)).ToArray());
        Dictionary<(Uuid Topic, int Partition), int> owners = [];
        // Topics with few subscribers first: their partitions have the least choice.
        foreach ((Uuid topic, Share[] members) in subscribers.OrderBy(static entry => entry.Value.Length).ThenBy(static entry => entry.Key))
        {
            foreach (int partition in group.Partitions(topic)) owners.Add((topic, partition), 0);
        }

        Keep(shares, owners);
        foreach ((Uuid Topic, int Partition) partition in owners.Where(static entry => entry.Value == 0).ToArray(static entry => entry.Key))
        {
            Give(subscribers[partition.Topic].MinBy(share => (share.Partitions.Count, !share.Had(partition)))!, partition, owners);
        }

        foreach (Share idle in shares.Where(static share => share.Partitions.Count == 0))
        {
            (Uuid Topic, int Partition)[] offered = [.. owners.Keys.Where(partition => idle.Member.Topics.Contains(partition.Topic))];
            if (offered.Length == 0) continue;
            Give(idle, offered.MinBy(partition => (owners[partition], idle.Had(partition) ? 0 : 1)), owners);
        }

        int sharing = (shares.Length + owners.Count - 1) / Math.Max(owners.Count, 1);
        foreach (((Uuid Topic, int Partition) partition, int count) in owners.Where(entry => entry.Value < sharing).ToArray())
        {
            foreach (Share more in subscribers[partition.Topic].Where(share => !share.Partitions.Contains(partition))
                .OrderBy(share => (share.Partitions.Count, !share.Had(partition))).Take(sharing - count))
            {
                Give(more, partition, owners);
            }
        }

        return shares.ToDictionary(static share => share.Member.MemberId, static share => PartitionsByTopic.Of(share.Partitions));
    }

    /// <summary>
    /// Members keep their partitions up to an even share. The remainder of the division goes to the members that have the most.
    /// </summary>
    private static void Keep(Share[] shares, Dictionary<(Uuid Topic, int Partition), int> owners)
    {
        (int even, int more) = Math.DivRem(owners.Count, Math.Max(shares.Length, 1));
        foreach (Share share in shares.OrderByDescending(static share => share.Member.Target.Count))
        {
            int most = even + (more > 0 ? 1 : 0);
            foreach ((Uuid Topic, int Partition) partition in AlternateTopics(share.Member.Target))
            {
                if (share.Partitions.Count < most && share.Member.Topics.Contains(partition.Topic)
                    && owners.TryGetValue(partition, out int count) && count == 0)
                {
                    Give(share, partition, owners);
                }
            }

            if (share.Partitions.Count > even) more--;
        }
    }

    // Topics differ in their load, so a member with too many partitions gives up some of each.
    private static IEnumerable<(Uuid Topic, int Partition)> AlternateTopics(PartitionsByTopic target) => target.Topics
        .SelectMany(static topic => topic.Partitions.Select(
            (partition, index) => (Partition: (topic.Topic, partition), At: (index + 0.5) / topic.Partitions.Length)))
        .OrderBy(static entry => entry.At).Select(static entry => entry.Partition);

    private static void Give(Share share, (Uuid Topic, int Partition) partition, Dictionary<(Uuid Topic, int Partition), int> owners)
    {
        share.Partitions.Add(partition);
        owners[partition]++;
    }

    private sealed record Share(AssignorMember Member)
    {
        public List<(Uuid Topic, int Partition)> Partitions { get; } = [];

        public bool Had((Uuid Topic, int Partition) partition) => Member.Target.Contains(partition.Topic, partition.Partition);
    }
}
