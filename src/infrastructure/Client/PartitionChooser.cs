using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>How a producer chooses partitions.</summary>
public enum Partitioning
{
    /// <summary>By the hash of the key; records without a key stick to one partition for about a batch.</summary>
    ByKey,

    /// <summary>By the hash of the key; a record without a key goes where the empty key does.</summary>
    AlwaysByKey,

    /// <summary>All records stick, as if they had no key.</summary>
    IgnoreKeys,

    /// <summary>Each record goes to the next partition that has a leader.</summary>
    RoundRobin,
}

/// <summary>Chooses the partitions of one topic.</summary>
internal sealed class PartitionChooser(SenderSettings settings)
{
    private Partitioner? _partitioner;
    private int _partitionCount;
    private int[] _candidates = [];
    private int _turn = settings.Partitioning == Partitioning.RoundRobin ? 0 : Random.Shared.Next();
    private long _stickyBytes;

    /// <summary>Where the next record goes unless its key decides.</summary>
    public int Current { get; private set; }

    public int PartitionOf(ReadOnlyMemory<byte>? key)
    {
        if (settings.Partitioning == Partitioning.AlwaysByKey) key ??= ReadOnlyMemory<byte>.Empty;
        if (key is not { } bytes || settings.Partitioning is Partitioning.IgnoreKeys or Partitioning.RoundRobin) return Current;
        if (_partitionCount == 1) return 0;
        Partitioner partitioner = _partitioner ??= settings.FindPartitioner();

        // The default of librdkafka takes an empty key for none.
        bool isKeyless = bytes.IsEmpty && partitioner == Partitioner.Crc32 && settings.Partitioning == Partitioning.ByKey;
        return isKeyless ? Current : partitioner.PartitionOf(bytes.Span, _partitionCount);
    }

    /// <param name="leaders">The leader of each partition; -1 for none.</param>
    /// <param name="brokers">The brokers with their racks.</param>
    public void Update(int[] leaders, MetadataResponse.MetadataResponseBroker[] brokers)
    {
        bool isFirst = _partitionCount == 0;
        _partitionCount = leaders.Length;
        int[] all = [.. Enumerable.Range(0, leaders.Length)];
        int[] available = Array.FindAll(all, partition => leaders[partition] >= 0);
        HashSet<int> near = [.. brokers.Where(node => node.Rack is not null && node.Rack == settings.Rack).Select(node => node.NodeId)];
        int[] inRack = Array.FindAll(available, partition => near.Contains(leaders[partition]));
        _candidates = inRack.Length > 0 ? inRack : available.Length > 0 ? available : all;
        if (isFirst || !_candidates.Contains(Current)) Advance();
    }

    public void RecordAdded()
    {
        if (settings.Partitioning == Partitioning.RoundRobin) Advance();
    }

    /// <summary>A few records without keys stay in one partition, and so in order, however slowly they come.</summary>
    /// <param name="bytes">What was sent to <see cref="Current"/>.</param>
    public void BatchSent(long bytes)
    {
        _stickyBytes += bytes;
        if (settings.Partitioning != Partitioning.RoundRobin && _stickyBytes > settings.BatchBytes / 2) Advance();
    }

    private void Advance()
    {
        _turn %= _candidates.Length;
        Current = _candidates[_turn++];
        _stickyBytes = 0;
    }
}
