using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>
/// Throttles the balancer's moves with Kafka's properties (KIP-73). Notes record what the balancer has added, and only that is removed.
/// </summary>
internal static class MoveThrottles
{
    public static readonly string[] Lists = ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];

    private static readonly string[] Rates = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];

    /// <summary>Adds the entries of a move that are missing, and writes its note.</summary>
    public static void Add(ConfigEdits edits, OwnMove own)
    {
        Move move = own.Move;
        string[][] added = [.. own.Throttled];
        int[][] brokers = move.To == Move.NoBroker ? [[], []] : [[.. own.Partition!.Replicas.Where(id => id != move.To)], [move.To]];
        for (int side = 0; side < Lists.Length; side++)
        {
            string[] listed = ConfigText.SplitList(edits[ConfigResource.Topic(move.Topic), Lists[side]] ?? "");
            string[] missing = [.. brokers[side].Select(id => $"{move.Partition}:{id}").Except(listed)];
            string list = string.Join(',', listed.Concat(missing));
            if (listed is ["*"] || missing.Length == 0 || list.Length > OwnNotes.ValueLengthMax) continue;
            edits[ConfigResource.Topic(move.Topic), Lists[side]] = list;
            added[side] = [.. added[side].Union(missing)];
        }

        edits[own.NoteName] = (own with { Throttled = added }).Note;
    }

    /// <summary>Removes the entries of a move, and its note.</summary>
    public static void Remove(ConfigEdits edits, OwnMove own)
    {
        edits[own.NoteName] = null;
        for (int side = 0; side < Lists.Length; side++)
        {
            ConfigResource topic = ConfigResource.Topic(own.Topic.Name);
            string[] listed = ConfigText.SplitList(edits[topic, Lists[side]] ?? "");
            string[] kept = [.. listed.Where(entry => !own.Throttled[side].Contains(entry))];
            if (kept.Length < listed.Length) edits[topic, Lists[side]] = kept.Length == 0 ? null : string.Join(',', kept);
        }
    }

    /// <summary>Sets the cluster's default rate, or with null removes it. A default that an operator has set stays.</summary>
    public static void SetRate(ConfigEdits edits, long? bytesPerSecond)
    {
        foreach (string property in Rates)
        {
            bool isOperators = edits[ConfigResource.AllBrokers, property] is { } value && value != edits[BalanceNotes.Rate + property];
            edits[BalanceNotes.Rate + property] = isOperators || bytesPerSecond is null ? null : $"{bytesPerSecond}";
            if (!isOperators) edits[ConfigResource.AllBrokers, property] = edits[BalanceNotes.Rate + property];
        }
    }

    /// <summary>kafka-reassign-partitions.sh sets its rate for each broker that takes part.</summary>
    public static bool HasBrokerRate(MetadataImage image) =>
        image.Brokers.Keys.Any(id => Rates.Any(image.ConfigsOf(ConfigResource.Broker(id)).ContainsKey));

    /// <summary>The rate at which a broker receives replicas.</summary>
    public static long RateOf(MetadataImage image, int brokerId, long otherwise) => long.TryParse(
        image.ConfigsOf(ConfigResource.Broker(brokerId)).GetValueOrDefault(Rates[1])
        ?? image.ConfigsOf(ConfigResource.AllBrokers).GetValueOrDefault(Rates[1]), out long rate) ? Math.Max(rate, 1) : otherwise;
}
