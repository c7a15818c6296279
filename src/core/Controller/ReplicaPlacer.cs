using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>A broker that may get replicas.</summary>
public sealed record PlacementBroker(int Id, string? Rack)
{
    public bool IsDown { get; init; }

    /// <summary>Whether it is drained, full or stalled. It then gets replicas only when too few others are left.</summary>
    public bool IsAvoided { get; init; }
}

/// <summary>
/// Chooses the brokers for the partitions of one topic; the same input always gives the same result. Brokers lead in turn. The second
/// replica, which succeeds a leader that stops, goes in turn to every broker outside the leader's rack. Each further replica goes to the
/// rack with the fewest.
/// </summary>
public sealed class ReplicaPlacer
{
    // 2^32 divided by the square of the golden ratio: its multiples spread the hashes of similar names evenly.
    private const uint Scatter = 0x61C88647;

    private readonly PlacementBroker[] _leaders;
    private readonly PlacementBroker[] _reserve;
    private readonly Dictionary<(int Position, int Id), int> _placed = [];
    private readonly Dictionary<int, (int Index, int Size)> _inUnequalRacks = [];
    private readonly int _seed;

    /// <param name="brokers">At least one must be up.</param>
    /// <param name="topic">Decides where the turns begin, so that topics do not all use the same brokers.</param>
    public ReplicaPlacer(IReadOnlyCollection<PlacementBroker> brokers, string topic)
    {
        bool areAllAvoided = brokers.All(static broker => broker.IsDown || broker.IsAvoided);
        _leaders = AlternateRacks(brokers.Where(broker => !broker.IsDown && (areAllAvoided || !broker.IsAvoided)));
        _reserve = AlternateRacks(brokers.Except(_leaders));
        _seed = JavaHash.Of(topic) & int.MaxValue;
        PlacementBroker[][] racks = _leaders.GroupBy(static broker => broker.Rack).ToArray(static rack => rack.ToArray());
        foreach (PlacementBroker[] rack in racks.Any(rack => rack.Length != racks[0].Length) ? racks : [])
        {
            for (int index = 0; index < rack.Length; index++) _inUnequalRacks[rack[index].Id] = (index, rack.Length);
        }
    }

    /// <summary>The replicas of the next partition, its preferred leader first and those that are down last.</summary>
    /// <param name="partition">Its index.</param>
    /// <param name="replicationFactor">At most the number of brokers.</param>
    /// <param name="minInSyncReplicas">After this many replicas, a further rack counts more than whether its broker is up.</param>
    public int[] Place(int partition, int replicationFactor, int minInSyncReplicas)
    {
        int turn = (_seed % 1024) + partition;
        PlacementBroker[] ring = Rotate(_leaders, turn);
        List<PlacementBroker> chosen = [ring[0]];
        int round = partition / ring.Length;
        List<PlacementBroker> candidates =
        [
            .. ForRound([.. ring.Where(broker => broker.Rack != ring[0].Rack)], round),
            .. ForRound([.. ring.Skip(1).Where(broker => broker.Rack == ring[0].Rack)], round),
            .. Rotate(_reserve, turn),
        ];
        for (int position = 1; position < replicationFactor; position++)
        {
            PlacementBroker next = candidates.MinBy(broker =>
                (CostOf(broker, chosen, minInSyncReplicas), position > 1 ? TurnInRack(broker, partition) : 0))!;

            // The successor follows from the round alone.
            if (position > 1) _placed[(position, next.Id)] = _placed.GetValueOrDefault((position, next.Id)) + 1;
            candidates.Remove(next);
            chosen.Add(next);
        }

        return chosen.OrderBy(static broker => broker.IsDown).ToArray(static broker => broker.Id);
    }

    /// <summary>Orders brokers so that those of each rack are at equal distances, also where racks differ in size.</summary>
    private static PlacementBroker[] AlternateRacks(IEnumerable<PlacementBroker> brokers) =>
        brokers.OrderBy(static broker => broker.Id).GroupBy(static broker => broker.Rack, StringComparer.Ordinal)
            .OrderBy(static rack => rack.Key, StringComparer.Ordinal)
            .SelectMany(static rack => rack.Select((broker, index) => (Broker: broker, At: (index + 0.5) / rack.Count())))
            .OrderBy(static entry => entry.At).ToArray(static entry => entry.Broker);

    private static PlacementBroker[] Rotate(PlacementBroker[] brokers, int steps) =>
        brokers.Length == 0 ? [] : [.. brokers.AsSpan(steps % brokers.Length), .. brokers.AsSpan(0, steps % brokers.Length)];

    // Within a round all leaders have their followers at the same distance, which keeps the numbers of replicas even.
    private PlacementBroker[] ForRound(PlacementBroker[] followers, int round) =>
        Rotate(followers, (int)((unchecked((uint)_seed * Scatter) * followers.LongLength) >> 32) + round);

    // Where racks differ in size, the order of the ring favours some brokers of a rack, which adds up over many small topics.
    private int TurnInRack(PlacementBroker broker, int partition) =>
        _inUnequalRacks.TryGetValue(broker.Id, out var rack) ? (rack.Index + (_seed % 1009) + partition) % rack.Size : 0;

    private (bool IsLastResort, bool IsAvoided, int InRack, bool IsDown, int Placed) CostOf(
        PlacementBroker broker, List<PlacementBroker> chosen, int minInSyncReplicas)
    {
        int inRack = 0;
        foreach (PlacementBroker other in chosen) inRack += other.Rack == broker.Rack ? 1 : 0;
        bool mayBeDown = inRack == 0 && chosen.Count >= minInSyncReplicas && broker is { IsAvoided: false, Rack: not null };
        return (broker.IsDown && !mayBeDown, broker.IsAvoided, inRack, broker.IsDown, _placed.GetValueOrDefault((chosen.Count, broker.Id)));
    }
}
