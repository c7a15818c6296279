using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>Creates the empty shard of a partition that this broker leads from <paramref name="leaderEpoch"/> on.</summary>
public delegate TShard ShardFactory<out TShard>(int partition, int leaderEpoch)
    where TShard : class, ICoordinatorShard;

/// <summary>
/// Runs an effect that a shard requested. Called inside the shard's mailbox once the records are committed; must not block.
/// </summary>
public delegate void ShardEffects(int partition, int leaderEpoch, ShardEffect effect);

/// <summary>The settings that differ between the group, transaction and share coordinators.</summary>
public sealed record CoordinatorOptions
{
    public required int BrokerId { get; init; }

    /// <summary>Which coordinator's records the log holds.</summary>
    public required CoordinatorLog Log { get; init; }

    /// <summary>Name of the internal topic.</summary>
    public required string Topic { get; init; }

    /// <summary>How batches are compressed.</summary>
    public CompressionType Codec { get; init; }

    /// <summary>How long a response may wait for its records to be committed, in milliseconds; read for each write.</summary>
    public Func<int> CommitTimeoutMs { get; init; } = () => 5_000;

    /// <summary>
    /// How long a batch stays open for the records of further steps, in milliseconds. 0 appends each step separately; -1 keeps the batch
    /// open for the work that is already in the mailbox.
    /// </summary>
    public int AppendLingerMs { get; init; }

    /// <summary>How much memory a shard keeps for its next batch, in bytes; read for each write.</summary>
    public Func<int> KeptBufferBytesMax { get; init; } = () => 1_048_588;

    /// <summary>How much of a log is read at a time when it is loaded, in bytes.</summary>
    public int LoadBufferBytes { get; init; } = 5 * 1024 * 1024;

    /// <summary>How many logs are loaded at a time.</summary>
    public int LoadsAtOnce { get; init; } = 1;

    /// <summary>
    /// Whether a shard stays loaded when this broker remains the leader in a new epoch. Must be false if its records carry the epoch, as
    /// transaction markers do.
    /// </summary>
    public bool OutlivesEpochs { get; init; }

    /// <summary>Where the memory of the loaded shards is counted.</summary>
    public CoordinatorBound? Bound { get; init; }

    /// <summary>Receives the effects of every shard.</summary>
    public ShardEffects Effects { get; init; } = static (_, _, _) => { };
}
