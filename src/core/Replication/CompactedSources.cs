using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// Compares what each replica has of a damaged range of a compacted log. Offsets prove nothing there, but sizes do: a replica with fewer
/// bytes has removed records that this one had, perhaps a tombstone or a marker on which older records here depend. One with more bytes
/// has records that this one had removed. Pure.
/// </summary>
/// <param name="sizeBytes">The size of the damaged batches.</param>
public sealed class CompactedSources(long sizeBytes)
{
    private readonly Dictionary<int, long> _surplusBytes = [];

    /// <summary>The brokers for which it is unknown what they have, each with its error.</summary>
    public List<(int BrokerId, ErrorCode Error)> Unavailable { get; } = [];

    /// <summary>Whether a replica has the batches as they were here.</summary>
    public bool HasEqual => _surplusBytes.ContainsValue(0);

    /// <summary>Whether some replicas have the whole range, and all of those have compacted it further.</summary>
    public bool AreAllSmaller => _surplusBytes.Count > 0 && _surplusBytes.Values.Max() < 0;

    /// <summary>Notes the outcome of a repair that had one source, when it is done or has no source left.</summary>
    public void Note(int brokerId, RangeRepair repair)
    {
        if (repair.IsDone) _surplusBytes[brokerId] = repair.SizeBytes - sizeBytes;
        Unavailable.AddRange(repair.Unavailable);
    }

    /// <summary>The sources, best first: equal, larger, smaller, each the nearest first; then those that lack a part.</summary>
    public int[] Order(IEnumerable<int> sources) => [.. sources.OrderBy(Rank)];

    private (int Kind, long DistanceBytes) Rank(int source)
        => _surplusBytes.TryGetValue(source, out long surplus) ? (surplus < 0 ? 1 : 0, Math.Abs(surplus)) : (2, 0);
}
