using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>The log start offset of a partition, and the offset after its last committed batch.</summary>
public readonly record struct LogRange(long Start, long End)
{
    public bool IsEmpty => Start >= End;
}

/// <summary>A partition at a source.</summary>
/// <param name="Lane">Partitions with the same number are read together: those of one broker.</param>
/// <param name="Range">Its start and end.</param>
public sealed record SourceLog(int Lane, LogRange Range)
{
    /// <summary>In a source cluster: the epoch of its leader, which is the broker of the lane.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>In a source cluster: the id that the topic has now.</summary>
    public Uuid TopicId { get; init; }
}

/// <summary>What the destination has of a partition.</summary>
public sealed record CopiedLog(LogRange Range, BatchMark? LastBatch)
{
    /// <summary>The most bytes that one append may have.</summary>
    public int AppendBytesMax { get; init; } = int.MaxValue;

    /// <summary>Asks the destination for the transactions without a marker; null if it does not tell.</summary>
    public Func<OpenTransaction[]?> FindOpenTransactions { get; init; } = static () => [];
}

/// <summary>How a partition is copied.</summary>
public sealed record CopyRules
{
    public const long NoLimit = long.MaxValue;

    /// <summary>The offset at which the copy ends.</summary>
    public long Limit { get; init; } = NoLimit;

    /// <summary>A cluster gets marked producer ids and no unknown control batches. A backup gets the batches unchanged.</summary>
    public bool IsForCluster { get; init; }

    /// <summary>An append of several batches has at most this size.</summary>
    public long PieceBytesMax { get; init; } = long.MaxValue;

    public bool FollowsStart { get; init; } = true;

    /// <summary>A mirror that follows the log start would delete what the source has deleted, so it need not have copied that.</summary>
    public bool SkipsDeleted => FollowsStart && IsForCluster && Limit == NoLimit;
}

/// <summary>What a source returned for a partition. The default is nothing.</summary>
/// <param name="Batches">They may end inside a batch, and are changed in place.</param>
/// <param name="Range">The source's log at that time.</param>
/// <param name="IsGapToEnd">The source is known to have no batch from the fetched offset to its end.</param>
public readonly record struct Fetched(Memory<byte> Batches, LogRange Range, bool IsGapToEnd = false);

/// <summary>One append to the destination.</summary>
/// <param name="ExpectedEnd">Where the destination's log must end before.</param>
/// <param name="Batches">Whole batches; none if only the start moves.</param>
/// <param name="Range">The destination's log afterwards.</param>
public sealed record Piece(long ExpectedEnd, ReadOnlyMemory<byte> Batches, LogRange Range);
