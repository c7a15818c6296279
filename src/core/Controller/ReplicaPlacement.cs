using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>Decides which brokers may get the replicas of new partitions, and builds their records.</summary>
internal static class ReplicaPlacement
{
    /// <summary>Replica lists for partitions <paramref name="first"/> and up.</summary>
    /// <param name="isAutomatic">Nobody has chosen the factor, so a broker that is shutting down must not make it fail.</param>
    public static CommandError? Place(
        MetadataImage image, string topic, int first, int count, short replicationFactor, int minInSyncReplicas, out int[][] replicas,
        bool isAutomatic = false)
    {
        replicas = [];
        BrokerImage[] usable = [.. image.Brokers.Values.Where(static broker => !broker.HasOnlyCordonedDirs)];
        int staying = usable.Count(broker => isAutomatic || !IsLeaving(broker));
        if (PlacementLimits.CheckFactor(replicationFactor, staying) is { } lack) return Refuse(replicationFactor, lack);
        if (!usable.Any(static broker => broker.IsActive))
        {
            return Refuse(replicationFactor, "All brokers are currently fenced or have all their log directories cordoned.");
        }

        PlacementBroker[] brokers = usable.ToArray(broker =>
            new PlacementBroker(broker.Id, broker.Rack) { IsDown = !broker.IsActive, IsAvoided = IsAvoided(image, broker.Id) });
        ReplicaPlacer placer = new(brokers, topic);
        replicas = Enumerable.Range(first, count).ToArray(index => placer.Place(index, replicationFactor, minInSyncReplicas));
        return null;
    }

    /// <summary>Checks a replica list that an operator gave.</summary>
    /// <param name="replicationFactor">Length that earlier lists had; null for the first.</param>
    public static CommandError? CheckManual(MetadataImage image, IReadOnlyList<int> brokers, int? replicationFactor)
    {
        const ErrorCode Invalid = ErrorCode.InvalidReplicaAssignment;
        if (brokers.Count == 0) return new CommandError(Invalid, "The manual partition assignment includes an empty replica list.");
        int[] sorted = [.. brokers.Order()];
        for (int index = 0; index < sorted.Length; index++)
        {
            if (index > 0 && sorted[index] == sorted[index - 1])
            {
                return new CommandError(Invalid, $"The manual partition assignment includes the broker {sorted[index]} more than once.");
            }

            if (!image.Brokers.TryGetValue(sorted[index], out BrokerImage? broker))
            {
                return new CommandError(
                    Invalid, $"The manual partition assignment includes broker {sorted[index]}, but no such broker is registered.");
            }

            if (broker.HasOnlyCordonedDirs)
            {
                return new CommandError(
                    Invalid,
                    $"The manual partition assignment includes broker {sorted[index]}, but all its log directories are cordoned.");
            }
        }

        return replicationFactor is { } earlier && earlier != brokers.Count
            ? new CommandError(Invalid,
                $"The manual partition assignment includes a partition with {brokers.Count} replica(s), but this is not consistent with "
                + $"previous partitions, which have {earlier} replica(s).")
            : null;
    }

    /// <summary>The record of a new partition, or why it cannot be: none of its replicas is up.</summary>
    public static CommandError? Build(MetadataImage image, Uuid topicId, int index, int[] replicas, out PartitionRecord record)
    {
        int[] isr = [.. replicas.Where(image.IsActive)];
        record = new PartitionRecord
        {
            PartitionId = index,
            TopicId = topicId,
            Replicas = replicas,
            Directories = RecordVersions.KeepsDirectories(image.MetadataVersion)
                ? replicas.ToArray(id => DefaultDirectoryOf(image, id)) : [],
            Isr = isr,
            Leader = isr.Length > 0 ? isr.FirstOrDefault(id => !image.IsInMaintenance(id), isr[0]) : PartitionImage.NoLeader,
            LeaderEpoch = 0,
            PartitionEpoch = 0,
        };
        return isr.Length > 0
            ? null
            : new CommandError(ErrorCode.InvalidReplicaAssignment,
                $"All brokers specified in the manual partition assignment for partition {index} are fenced or in controlled shutdown.");
    }

    /// <summary>
    /// Keeps a broker with a full or stalled directory from leading a new partition, and from holding up its producers. It may not even
    /// learn of the partition, because its metadata log may be on that disk.
    /// </summary>
    public static void AvoidFaultyBrokers(MetadataImage image, PartitionRecord record, int minInSyncReplicas)
    {
        if (!Array.Exists(record.Isr, id => image.ConditionOf(id).IsFaulty())) return;
        int[] writing = Array.FindAll(record.Isr, id => image.ConditionOf(id).IsWriting());
        if (writing.Length == 0) return;
        record.Leader = writing.FirstOrDefault(id => !image.IsInMaintenance(id), writing[0]);
        if (writing.Length >= EarlyLeave.OthersRequired(minInSyncReplicas))
        {
            record.Isr = Array.FindAll(record.Isr, id => !image.ConditionOf(id).IsFaulty());
        }
    }

    /// <summary>The only log directory of a broker, or the id for "not assigned yet".</summary>
    public static Uuid DefaultDirectoryOf(MetadataImage image, int brokerId)
    {
        if (!image.Brokers.TryGetValue(brokerId, out BrokerImage? broker)) return Uuid.UnassignedDirectory;
        if (broker.LogDirs.IsEmpty) return Uuid.MigratingDirectory;
        Uuid[] open = [.. broker.LogDirs.Where(dir => broker.CordonedLogDirs.IsDefault || !broker.CordonedLogDirs.Contains(dir))];
        return open.Length == 1 ? open[0] : Uuid.UnassignedDirectory;
    }

    private static CommandError Refuse(short replicationFactor, string reason) =>
        new(ErrorCode.InvalidReplicationFactor, $"Unable to replicate the partition {replicationFactor} time(s): {reason}");

    private static bool IsAvoided(MetadataImage image, int brokerId) => image.IsAvoided(brokerId) || image.ConditionOf(brokerId).IsFaulty();

    // Kafka counts a fenced broker towards the replication factor, but not one that is still in controlled shutdown.
    private static bool IsLeaving(BrokerImage broker) => broker is { IsInControlledShutdown: true, IsFenced: false };
}
