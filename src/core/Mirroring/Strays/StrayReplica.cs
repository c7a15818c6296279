using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Strays;

/// <summary>One stray log on one broker.</summary>
/// <param name="Id">The ID in the name of its directory.</param>
/// <param name="Name">The partition.</param>
/// <param name="TopicId">Zero if the directory has none.</param>
/// <param name="Range">Its offsets.</param>
/// <param name="LastEpoch">The leader epoch of its last batch; -1 without one.</param>
public sealed record StrayReplica(int Broker, string Id, TopicPartition Name, Uuid TopicId, LogRange Range, int LastEpoch)
{
    public string Path { get; init; } = "";

    public long Bytes { get; init; }

    /// <summary>Whether it has only the end of a log, which a truncation took.</summary>
    public bool IsTruncatedEnd { get; init; }

    /// <summary>When it expires; null if it does not.</summary>
    public long? DeadlineMs { get; init; }

    /// <summary>Why it cannot be read; null if it can.</summary>
    public string? Failure { get; init; }

    public string Location => $"{Path} on broker {Broker}";
}

/// <summary>What one read of stray logs gave. Without batches, damage and a failure, there is no batch from that offset on.</summary>
/// <param name="Batches">Whole and intact batches.</param>
public readonly record struct StrayRead(Memory<byte> Batches)
{
    /// <summary>If the batches at the offset are damaged: the offset at which intact ones go on.</summary>
    public long? DamageEnd { get; init; }

    /// <summary>Why nothing could be read this time.</summary>
    public string? Failure { get; init; }
}

/// <summary>Reads a stray log from the first batch that ends at or after an offset.</summary>
public delegate StrayRead StrayFetch(StrayReplica stray, long offset);
