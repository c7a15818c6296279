using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Configs;
using Ongoing = KafkaCompatBroker.Protocol.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Sets replication throttles for a reassignment, and removes them when it has completed.</summary>
internal sealed class Throttles(ToolContext context, ClusterClient client)
{
    private const string LeaderRate = "leader.replication.throttled.rate";
    private const string FollowerRate = "follower.replication.throttled.rate";
    private const string DirectoryRate = "replica.alter.log.dirs.io.max.bytes.per.second";
    private const string LeaderReplicas = "leader.replication.throttled.replicas";
    private const string FollowerReplicas = "follower.replication.throttled.replicas";

    /// <summary>Throttles inter-broker replication for ongoing and new reassignments.</summary>
    public void LimitMoves(
        long rate, IReadOnlyDictionary<TopicPartition, Ongoing> ongoing, IEnumerable<KeyValuePair<TopicPartition, int[]>> wanted,
        IReadOnlyDictionary<TopicPartition, int[]> present)
    {
        Dictionary<TopicPartition, (int[] From, int[] To)> moves = ongoing.ToDictionary(
            static reassignment => reassignment.Key, static reassignment =>
                (reassignment.Value.Replicas.Except(reassignment.Value.AddingReplicas).ToArray(), reassignment.Value.AddingReplicas));
        foreach ((TopicPartition partition, int[] replicas) in wanted)
        {
            int[] from = moves.TryGetValue(partition, out (int[] From, int[] To) known) ? known.From : present[partition];
            moves[partition] = (from, [.. replicas.Except(from)]);
        }

        foreach (
            IGrouping<string, KeyValuePair<TopicPartition, (int[] From, int[] To)>> topic in moves.GroupBy(static move => move.Key.Topic))
        {
            Alter(ConfigEntities.Topics, topic.Key, [
                (LeaderReplicas, Places(topic.SelectMany(static move => move.Value.From.Select(id => $"{move.Key.Partition}:{id}")))),
                (FollowerReplicas, Places(topic.SelectMany(static move => move.Value.To.Select(id => $"{move.Key.Partition}:{id}")))),
            ]);
        }

        foreach (int broker in moves.Values.SelectMany(static move => move.From.Concat(move.To)).Distinct().Order())
        {
            Alter(ConfigEntities.Brokers, $"{broker}", [(LeaderRate, $"{rate}"), (FollowerRate, $"{rate}")]);
        }

        context.Out.WriteLine($"The inter-broker throttle limit was set to {rate} B/s");
    }

    public void LimitDirectories(long rate, IEnumerable<int> brokers)
    {
        foreach (int broker in brokers.Distinct().Order()) Alter(ConfigEntities.Brokers, $"{broker}", [(DirectoryRate, $"{rate}")]);
        context.Out.WriteLine($"The replica-alter-dir throttle limit was set to {rate} B/s");
    }

    public void Clear(IEnumerable<int> brokers, IEnumerable<string> topics)
    {
        int[] ids = [.. brokers.Distinct().Order()];
        context.Out.WriteLine($"Clearing broker-level throttles on broker{(ids.Length == 1 ? "" : "s")} {string.Join(',', ids)}");
        foreach (int broker in ids)
        {
            Alter(ConfigEntities.Brokers, $"{broker}", [(LeaderRate, null), (FollowerRate, null), (DirectoryRate, null)]);
        }

        string[] names = [.. topics.Distinct().Order(StringComparer.Ordinal)];
        context.Out.WriteLine($"Clearing topic-level throttles on topic{(names.Length == 1 ? "" : "s")} {string.Join(',', names)}");
        foreach (string topic in names) Alter(ConfigEntities.Topics, topic, [(LeaderReplicas, null), (FollowerReplicas, null)]);
    }

    private static string Places(IEnumerable<string> places) => string.Join(',', places.Distinct().Order(StringComparer.Ordinal));

    private void Alter(string type, string name, (string, string?)[] configs) => ResourceConfigs.Change(client, type, name, configs);
}
