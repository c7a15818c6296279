using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Builds this broker's ReportReplicas requests; <see cref="ReplicaReporter"/> sends them. No method waits for a disk. One thread at a
/// time.
/// </summary>
internal sealed class ReplicaReports(PartitionHost host, LogStore logs, TimeProvider time)
{
    private readonly Dictionary<LogDirectory, DirectoryProbation> _probations = [];

    // The metadata may be on the stalled disk, so it need not show the note of an earlier report.
    private bool _mayHaveNote;

    /// <summary>Whether the controller may need this broker's log to elect a leader.</summary>
    public static bool IsLeaderless(PartitionImage partition) => partition is { Leader: PartitionImage.NoLeader, Replicas.Length: > 1 };

    /// <summary>The request that is due now; null if there is nothing to report.</summary>
    public ReportReplicasRequest? Next(long brokerEpoch)
    {
        MetadataImage image = host.Image;
        ReportReplicasRequest request = new()
        {
            BrokerId = host.BrokerId,
            BrokerEpoch = brokerEpoch,

            // A single broker has nobody to hand over to, and its full disk no room for notes.
            Directories = image.Brokers.Count > 1 ? UnhealthyDirectories() : [],
            DamagedLeaders = host.Withdrawals.WithFault(ReplicaFaults.Damaged).ToArray(
                static id => new ReportReplicasRequest.PartitionData { TopicId = id.TopicId, PartitionIndex = id.Partition }),
            LeaderlessLogs = LeaderlessLogs(image),
        };
        _mayHaveNote |= request.Directories.Length > 0;
        bool isDue = _mayHaveNote || OwnNotes.Of(image).ContainsKey(DiskNotes.NameOf(host.BrokerId))
            || request.DamagedLeaders.Length > 0 || request.LeaderlessLogs.Length > 0;
        return isDue ? request : null;
    }

    /// <summary>The controller has applied a request.</summary>
    public void Accepted(ReportReplicasRequest request) => _mayHaveNote = request.Directories.Length > 0;

    private ReportReplicasRequest.DirectoryData[] UnhealthyDirectories()
    {
        HashSet<DiskActivity> refusing = [];
        foreach (TopicIdPartition id in host.Withdrawals.WithFault(ReplicaFaults.DiskFull))
        {
            if (Find(id.TopicId, id.Partition) is { } partition) refusing.Add(partition.Log.Disk);
        }

        List<ReportReplicasRequest.DirectoryData> unhealthy = [];
        long nowMs = time.MonotonicMs();
        foreach (LogDirectory directory in logs.Directories)
        {
            if (directory.IsOffline || !host.DataDirectories.Contains(directory.Path)) continue;
            if (!_probations.TryGetValue(directory, out DirectoryProbation? probation)) _probations[directory] = probation = new();
            DirectoryCondition condition = probation.Update(Observe(directory, refusing.Contains(directory.Disk)), nowMs);
            if (condition != DirectoryCondition.Healthy) unhealthy.Add(new() { Id = directory.Id, Condition = (sbyte)condition });
        }

        return [.. unhealthy];
    }

    private static DirectoryCondition Observe(LogDirectory directory, bool hasRefusedRecords)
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
                });
            }
        }

        return [.. found];
    }

    private Partition? Find(Uuid topicId, int index)
    {
        host.Find(topicId, index, out Partition? partition);
        return partition;
    }
}
