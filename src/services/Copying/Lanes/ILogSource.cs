using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Mirroring.Batches;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>Reads open partitions of one lane once, at their cursors. A partition that cannot be read is interrupted or failed.</summary>
/// <param name="copies">The partitions. Those that come first get room first.</param>
/// <param name="frame">The memory for the batches.</param>
public delegate Dictionary<PartitionCopy, Fetched> LaneReader(IReadOnlyList<PartitionCopy> copies, PooledFrame frame);

/// <summary>A cluster, a backup, the kept logs of deleted topics, or stray logs.</summary>
public interface ILogSource
{
    /// <summary>How many lanes are to be expected. They share the memory.</summary>
    int Lanes { get; }

    /// <summary>A partition without a result has been interrupted or failed.</summary>
    Dictionary<PartitionCopy, SourceLog> Locate(IReadOnlyList<PartitionCopy> copies);

    /// <param name="bytesMax">The limit of a read, which has at least one batch or object.</param>
    LaneReader OpenLane(int lane, int bytesMax);
}

/// <summary>A cluster or a backup. Calls for different partitions may overlap.</summary>
public interface ILogDestination
{
    /// <summary>What it has. A partition without a result has been interrupted or failed.</summary>
    Dictionary<PartitionCopy, CopiedLog> Open(IReadOnlyList<PartitionCopy> copies);

    /// <summary>Reads the batch that ends at an offset.</summary>
    byte[] ReadLastBatch(PartitionCopy copy, long end);

    /// <summary>Ends when every piece is durable, or its partition has been interrupted or failed.</summary>
    Task AppendAsync(IReadOnlyList<(PartitionCopy Copy, Piece Piece)> pieces);

    /// <summary>Begins a new copy of a partition whose source no longer continues it, if that destroys nothing.</summary>
    bool TryRestart(PartitionCopy copy, string reason);
}
