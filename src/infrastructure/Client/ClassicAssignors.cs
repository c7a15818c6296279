using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>The partition assignors of the classic group protocol, by their protocol names. The group leader runs them.</summary>
public static class ClassicAssignors
{
    public const string Range = "range";
    public const string RoundRobin = "roundrobin";
    public const string Sticky = "sticky";
    public const string CooperativeSticky = "cooperative-sticky";

    /// <summary>The partitions assigned to each member, in member order.</summary>
    public static List<TopicPartition>[] Assign(string assignor, ClassicSubscription[] members, IEnumerable<TopicPartition> partitions)
    {
        List<TopicPartition>[] shares = members.ToArray(static _ => new List<TopicPartition>());
        bool isSticky = assignor is Sticky or CooperativeSticky;
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(static partition => partition.Topic))
        {
            int[] readers = Readers(members, topic.Key);
            if (assignor == Range)
            {
                IEnumerable<int> owners = topic.Select((_, i) => readers[i % readers.Length]).Order();
                foreach ((TopicPartition partition, int owner) in topic.Zip(owners)) shares[owner].Add(partition);
                continue;
            }

            foreach (TopicPartition partition in topic)
            {
                int chosen = readers.MinBy(reader => isSticky && members[reader].Former.Contains(partition) ? -1 : shares[reader].Count);
                shares[chosen].Add(partition);
            }
        }

        if (isSticky) Balance(members, shares);
        if (assignor != CooperativeSticky) return shares;

        // A partition that another member still owns is not assigned in this rebalance.
        HashSet<TopicPartition> owned = [.. members.SelectMany(static subscription => subscription.Owned)];
        return shares.ToArray(
            (share, i) => share.FindAll(partition => !owned.Contains(partition) || members[i].Owned.Contains(partition)));
    }

    private static int[] Readers(ClassicSubscription[] members, string topic) =>
        [.. Enumerable.Range(0, members.Length).Where(i => members[i].Topics.Contains(topic))];

    private static void Balance(ClassicSubscription[] members, List<TopicPartition>[] shares)
    {
        for (bool hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            foreach ((ClassicSubscription member, List<TopicPartition> share) in members.Zip(shares))
            {
                foreach (TopicPartition partition in share.OrderBy(partition => member.Former.Contains(partition)).ToList())
                {
                    List<TopicPartition> smallest = shares[Readers(members, partition.Topic).MinBy(reader => shares[reader].Count)];
                    if (share.Count - smallest.Count < 2) continue;
                    share.Remove(partition);
                    smallest.Add(partition);
                    hasMoved = true;
                }
            }
        }
    }
}
