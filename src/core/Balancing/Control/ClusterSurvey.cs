using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>What one pass over all partitions finds.</summary>
internal sealed class ClusterSurvey
{
    public ClusterSurvey(BalanceView view)
    {
        HashSet<PartitionImage> own = new(view.Running.Select(static move => move.Partition!), ReferenceEqualityComparer.Instance);
        Dictionary<int, NodeCounts> nodes = view.Image.Brokers.Keys.ToDictionary(static id => id, static _ => new NodeCounts());
        foreach (TopicImage topic in view.Image.TopicsByName.Values)
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (partition.IsReassigning && !own.Contains(partition)) ReassignedByOthers.Add(topic.Name);
                if (partition.Leader != partition.Replicas[0]
                    || (view.Notes.Nodes.Count > 0 && view.Image.IsInMaintenance(partition.Leader)))
                {
                    MisplacedLeaders.Add((topic, index));
                }

                foreach (int id in partition.Replicas)
                {
                    NodeCounts counts = nodes.TryGetValue(id, out NodeCounts? known) ? known : nodes[id] = new NodeCounts();
                    counts.Replicas++;
                    counts.Leaders += partition.Leader == id ? 1 : 0;
                    if (partition.Isr.Contains(id) || partition.AddingReplicas.Contains(id)) continue;
                    var directory = partition.Directories.ElementAtOrDefault(Array.IndexOf(partition.Replicas, id));
                    counts.OutOfSync++;
                    counts.Offline += directory.IsReserved || view.Image.HasDirectory(id, directory) ? 0 : 1;
                }
            }
        }

        Nodes = new SortedDictionary<int, NodeCounts>(nodes);
    }

    /// <summary>Every broker that is registered or has a replica.</summary>
    public SortedDictionary<int, NodeCounts> Nodes { get; }

    /// <summary>The topics that have a reassignment which the balancer did not start.</summary>
    public SortedSet<string> ReassignedByOthers { get; } = new(StringComparer.Ordinal);

    /// <summary>Partitions that are not led by their preferred replica, or are led by a broker in maintenance.</summary>
    public List<(TopicImage Topic, int Index)> MisplacedLeaders { get; } = [];

    public sealed class NodeCounts
    {
        public int Replicas { get; set; }

        public int Leaders { get; set; }

        /// <summary>Replicas that are neither in the ISR nor being added.</summary>
        public int OutOfSync { get; set; }

        /// <summary>Those of them that cannot catch up, because their log directory is offline.</summary>
        public int Offline { get; set; }
    }
}
