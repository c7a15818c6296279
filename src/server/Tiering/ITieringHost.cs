using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Tiering;

/// <summary>What tiered storage needs of its broker. Thread-safe.</summary>
public interface ITieringHost
{
    int BrokerId { get; }

    string ClusterId { get; }

    MetadataImage Image { get; }

    /// <summary>The broker's properties, including dynamic ones.</summary>
    ConfigValues Values { get; }

    /// <summary>The replicas of topics that are tiered or have remote.log.delete.on.disable=true.</summary>
    IEnumerable<IHostedReplica> TieredReplicas { get; }

    IHostedReplica? Find(TopicPartition name);

    /// <summary>Requests a topic. It appears in <see cref="Image"/> some time later.</summary>
    /// <exception cref="IOException">The controller refused it.</exception>
    Task CreateTopicAsync(CreateTopicsRequest.CreatableTopic topic);

    /// <summary>Reaches the other brokers.</summary>
    PartitionClient Peers { get; }

    Uuid NewSegmentId();
}

/// <summary>The role of a replica.</summary>
/// <param name="LeaderEpoch">The epoch in which it leads; -1 if it does not.</param>
/// <param name="IsHighWatermarkKnown">False while a new leader may not show everything that is committed.</param>
/// <param name="AwaitsRemoteEnd">Its log may end too early, so it serves nothing until <see cref="IHostedReplica.Resume"/>.</param>
public readonly record struct ReplicaRole(int LeaderEpoch, bool IsHighWatermarkKnown, bool AwaitsRemoteEnd)
{
    public bool IsLeader => LeaderEpoch >= 0;
}

/// <summary>A replica on this broker. Two objects for the same replica are equal.</summary>
public interface IHostedReplica
{
    /// <summary>It is replaced when the replica moves to another directory.</summary>
    PartitionLog Log { get; }

    ReplicaRole Role { get; }

    /// <summary>Appends as a producer with acks=all does.</summary>
    Task<ErrorCode> AppendAsync(ReadOnlyMemory<byte> batch);

    /// <summary>Moves the log start offset of a leader, as DeleteRecords does. It may wait for the disk.</summary>
    ErrorCode DeleteRecordsBefore(long offset);

    /// <summary>Changes the log and starts to serve, if the replica still waits in that epoch. It may wait for the disk.</summary>
    bool Resume(int leaderEpoch, Action<PartitionLog> restore);
}
