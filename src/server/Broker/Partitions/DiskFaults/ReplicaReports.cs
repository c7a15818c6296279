using KafkaCompatBroker.Broker.Partitions.Elections;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Disks;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>Observes this broker's directories and logs for <see cref="DiskFaultRequests"/>. Any thread.</summary>
internal sealed class ReplicaReports(PartitionHost host, LogStore logs)
{
    private const int ReportedEpochsMax = 16;

    /// <summary>Whether the controller may need this broker's log to elect a leader.</summary>
    public static bool IsLeaderless(PartitionImage partition) => partition is { Leader: PartitionImage.NoLeader, Replicas.Length: > 1 };

    /// <summary>What a report is made of. It does not wait for a disk.</summary>
    public DiskObservations Observe(MetadataImage image)
    {
        HashSet<DiskActivity> refusing = [];
        foreach (TopicIdPartition id in host.Withdrawals.WithFault(ReplicaFaults.DiskFull))
        {
            if (Find(id.TopicId, id.Partition) is { } partition) refusing.Add(partition.Log.Disk);
        }

        return new(
            logs.Directories.Where(directory => !directory.IsOffline && host.DataDirectories.Contains(directory.Path))
                .ToArray(directory => (directory.Path, directory.Id, ConditionOf(directory, refusing.Contains(directory.Disk)))),
            host.Withdrawals.WithFault(ReplicaFaults.Damaged),
            LeaderlessLogs(image))
        {
            MissedTombstones = host.Withdrawals.WithFault(ReplicaFaults.MissedTombstones),
            HigherEpochs = host.Ahead.Epochs(image),
            UsedProducerId = host.Ahead.ProducerId(image),
        };
    }

    /// <summary>The directory that the metadata should have for a replica; null if it has no log, or its directory has no id.</summary>
    public Uuid? DirectoryOf(TopicIdPartition id)
    {
        if (host.Withdrawals.ShouldLeaveIsr(id)) return Uuid.LostDirectory;
        Uuid directory = Find(id.TopicId, id.Partition) is { } replica ? logs.DirectoryOf(replica.Log).Id : Uuid.Zero;
        return directory == Uuid.Zero ? null : directory;
    }

    /// <summary>Clears the faults of replicas whose disks are healthy again. It queries the free space of the file systems.</summary>
    public void ClearEndedFaults()
    {
        ClearWhere(ReplicaFaults.DiskStalled, static directory => !directory.Disk.IsStalled);
        ClearWhere(ReplicaFaults.DiskFull, directory => !directory.Disk.IsStalled && logs.HasRoom(directory));
    }

    private void ClearWhere(ReplicaFaults fault, Predicate<LogDirectory> isHealthy)
    {
        Dictionary<LogDirectory, bool> judged = [];
        foreach (TopicIdPartition id in host.Withdrawals.WithFault(fault))
        {
            // A replica whose log could not be created keeps its fault until it has one.
            if (Find(id.TopicId, id.Partition) is not { } partition) continue;
            LogDirectory directory = logs.DirectoryOf(partition.Log);
            if (!judged.ContainsKey(directory)) judged[directory] = isHealthy(directory);
            if (judged[directory]) host.Withdrawals.Clear(id, fault);
        }
    }

    private static DirectoryCondition ConditionOf(LogDirectory directory, bool hasRefusedRecords)
    {
        if (directory.Disk.IsStalled) return DirectoryCondition.Stalled;
        if (hasRefusedRecords || directory.Reserve.IsReached) return DirectoryCondition.Full;
        return directory.Disk.IsHanging ? DirectoryCondition.Hanging : DirectoryCondition.Healthy;
    }

    private ReportReplicasRequest.LogData[] LeaderlessLogs(MetadataImage image)
    {
        List<ReportReplicasRequest.LogData> found = [];
        foreach (TopicImage topic in image.TopicsByName.Values.Where(static topic => topic.Partitions.Any(IsLeaderless))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage placement = topic.Partitions[index];
                if (!IsLeaderless(placement) || Find(topic.Id, index) is not { Log: { IsOffline: false } log }) continue;
                long end = log.LogEndOffset;
                found.Add(new()
                {
                    TopicId = topic.Id,
                    PartitionIndex = index,
                    LeaderEpoch = placement.LeaderEpoch,
                    LastRecordEpoch = end > log.LogStartOffset ? log.EpochOf(end - 1) : -1,
                    EndOffset = end,
                    IsIncomplete = end < logs.Incomplete.FormerEnds.GetValueOrDefault(log.TopicPartition),
                    AheadOf = FencedReplicas.Behind(logs, image, new(topic.Id, index), placement, end),

                    // Without a checkpoint, the high watermark is the log start offset and says nothing.
                    HighWatermark = log.HighWatermark > log.LogStartOffset ? log.HighWatermark : -1,
                    LastEpochs = LastEpochs(log, end),
                });
            }
        }

        return [.. found];
    }

    // They matter only if one begins in the part that is not committed, so a report of very many partitions stays small.
    private static ReportReplicasRequest.EpochStartData[] LastEpochs(PartitionLog log, long end)
    {
        List<ReportReplicasRequest.EpochStartData> starts = [];
        foreach ((int epoch, long offset) in log.Epochs)
        {
            if (offset < log.HighWatermark) starts.Clear();
            if (offset < end) starts.Add(new() { Epoch = epoch, StartOffset = offset });
        }

        return starts is [.., var last] && last.StartOffset >= log.HighWatermark ? [.. starts.TakeLast(ReportedEpochsMax)] : [];
    }

    private Partition? Find(Uuid topicId, int index)
    {
        host.Find(topicId, index, out Partition? partition);
        return partition;
    }
}
