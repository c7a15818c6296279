using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>The uniform assignment for homogeneous subscriptions: every member gets the same number of partitions, or one more.</summary>
internal static class UniformShares
{
    public static IReadOnlyDictionary<string, PartitionsByTopic> Assign(AssignorMember[] members, Func<Uuid, int> partitionCount)
    {
        if (members.Length == 0) return new Dictionary<string, PartitionsByTopic>();
        Uuid[] topics = [.. members[0].Topics.Order()];
        Dictionary<Uuid, bool[]> taken = topics.ToDictionary(static topic => topic, topic => new bool[partitionCount(topic)]);
        List<(Uuid Topic, int Partition)>[] kept = members.ToArray(member => Valid(member, taken));
        int total = taken.Values.Sum(static partitions => partitions.Length);
        (int share, int extra) = Math.DivRem(total, members.Length);

        // The extra partitions go first to members that already have more than the even share, which moves the fewest partitions.
        int[] quota = new int[members.Length];
        Array.Fill(quota, share);
        for (int i = 0; i < members.Length && extra > 0; i++)
        {
            if (kept[i].Count > share)
            {
                quota[i] = share + 1;
                extra--;
            }
        }

        for (int i = 0; i < members.Length && extra > 0; i++)
        {
            if (quota[i] == share)
            {
                quota[i] = share + 1;
                extra--;
            }
        }

        for (int i = 0; i < members.Length; i++)
        {
            while (kept[i].Count > quota[i])
            {
                (Uuid topic, int partition) = kept[i][^1];
                taken[topic][partition] = false;
                kept[i].RemoveAt(kept[i].Count - 1);
            }
        }

        using IEnumerator<(Uuid Topic, int Partition)> free = Free(topics, taken).GetEnumerator();
        Dictionary<string, PartitionsByTopic> result = new(StringComparer.Ordinal);
        for (int i = 0; i < members.Length; i++)
        {
            while (kept[i].Count < quota[i] && free.MoveNext()) kept[i].Add(free.Current);
            result.Add(members[i].MemberId, PartitionsByTopic.Of(kept[i]));
        }

        return result;
    }

    /// <summary>The partitions of a member's previous target that are still valid; marks them as taken.</summary>
    private static List<(Uuid Topic, int Partition)> Valid(AssignorMember member, Dictionary<Uuid, bool[]> taken)
    {
        List<(Uuid, int)> valid = [];
        foreach ((Uuid topic, int[] partitions) in member.Target.Topics)
        {
            if (!taken.TryGetValue(topic, out bool[]? isTaken)) continue;
            foreach (int partition in partitions)
            {
                if (partition >= isTaken.Length || isTaken[partition]) continue;
                isTaken[partition] = true;
                valid.Add((topic, partition));
            }
        }

        return valid;
    }

    private static IEnumerable<(Uuid Topic, int Partition)> Free(Uuid[] topics, Dictionary<Uuid, bool[]> taken)
    {
        foreach (Uuid topic in topics)
        {
            for (int partition = 0; partition < taken[topic].Length; partition++)
            {
                if (!taken[topic][partition]) yield return (topic, partition);
            }
        }
    }
}
