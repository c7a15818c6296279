using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using Assignment = KafkaCompatBroker.Protocol.Messages.AssignReplicasToDirsRequest;

namespace KafkaCompatBroker.Replication;

/// <summary>What a broker sees of its log directories and replicas at one moment.</summary>
/// <param name="Directories">The directories that are online and hold replicas.</param>
/// <param name="Damaged">The replicas that have corrupt batches.</param>
/// <param name="Logs">The logs that the controller may need to know of.</param>
public sealed record DiskObservations(
    (string Path, Uuid Id, DirectoryCondition Condition)[] Directories, TopicIdPartition[] Damaged, ReportReplicasRequest.LogData[] Logs)
{
    /// <summary>The leader epochs that logs have used ahead of the metadata.</summary>
    public ReportReplicasRequest.EpochData[] HigherEpochs { get; init; } = [];

    /// <summary>The highest producer id in the logs, if the metadata has not handed it out; otherwise -1.</summary>
    public long UsedProducerId { get; init; } = -1;

    /// <summary>The replicas that may have missed tombstones.</summary>
    public TopicIdPartition[] MissedTombstones { get; init; } = [];
}

/// <summary>
/// Turns what a broker observes of its disks into requests to the controller. ReportReplicas names the faults, and only our own controller
/// knows it. AssignReplicasToDirs (KIP-858) names the directory of each replica; a replica that withdraws is in the directory LOST, which
/// Apache Kafka's controller understands too. Nothing is persisted: a restart compares all replicas with the metadata. Pure and not
/// thread-safe; times are milliseconds of a monotonic clock.
/// </summary>
/// <param name="directoryOf">The directory that the metadata should have for a replica; null if the replica has none.</param>
public sealed class DiskFaultRequests(int brokerId, Func<TopicIdPartition, Uuid?> directoryOf)
{
    private const int AssignmentsMax = 2_000;

    private readonly Dictionary<string, DirectoryProbation> _probations = [];
    private readonly HashSet<TopicIdPartition> _unassigned = [];

    // The metadata may be on the stalled disk, so it need not show the note of an earlier report.
    private bool _mayHaveNote;

    /// <summary>Whether any replica waits for <see cref="TakeAssignment"/>.</summary>
    public bool HasAssignments => _unassigned.Count > 0;

    /// <summary>The report that is due now; null if there is nothing to report.</summary>
    public ReportReplicasRequest? NextReport(DiskObservations observed, MetadataImage image, long brokerEpoch, long nowMs)
    {
        List<ReportReplicasRequest.DirectoryData> unhealthy = [];

        // A single broker has nobody to hand over to, and its full disk no room for notes.
        foreach ((string path, Uuid id, DirectoryCondition now) in image.Brokers.Count > 1 ? observed.Directories : [])
        {
            if (!_probations.TryGetValue(path, out DirectoryProbation? probation)) _probations[path] = probation = new();
            DirectoryCondition condition = probation.Update(now, nowMs);
            if (condition != DirectoryCondition.Healthy) unhealthy.Add(new() { Id = id, Condition = (sbyte)condition });
        }

        _mayHaveNote |= unhealthy.Count + observed.MissedTombstones.Length > 0;
        bool hasNote = _mayHaveNote || OwnNotes.Of(image).ContainsKey(DiskNotes.NameOf(brokerId));
        return !hasNote && observed is { Damaged: [], Logs: [], HigherEpochs: [], UsedProducerId: < 0 } ? null : new()
        {
            BrokerId = brokerId,
            BrokerEpoch = brokerEpoch,
            Directories = [.. unhealthy],
            DamagedLeaders = observed.Damaged.ToArray(
                static id => new ReportReplicasRequest.PartitionData { TopicId = id.TopicId, PartitionIndex = id.Partition }),
            MissedTombstones = observed.MissedTombstones.ToArray(
                static id => new ReportReplicasRequest.ReplicaData { TopicId = id.TopicId, PartitionIndex = id.Partition }),
            LeaderlessLogs = observed.Logs,
            HigherEpochs = observed.HigherEpochs,
            UsedProducerId = observed.UsedProducerId,
        };
    }

    /// <summary>The controller has applied a report.</summary>
    public void ReportAccepted(ReportReplicasRequest report) =>
        _mayHaveNote = report.Directories.Length + report.MissedTombstones.Length > 0;

    /// <summary>The replicas of some topics that need an assignment after a change of the metadata. It uses no mutable state.</summary>
    public List<TopicIdPartition> FindMisplaced(MetadataImage before, MetadataImage image, IEnumerable<Uuid> changedTopics)
    {
        List<TopicIdPartition> misplaced = [];
        if (!RecordVersions.KeepsDirectories(image.MetadataVersion)) return misplaced;

        IEnumerable<Uuid> topics = RecordVersions.KeepsDirectories(before.MetadataVersion) ? changedTopics : image.TopicsById.Keys;
        foreach (TopicImage topic in topics.Select(image.Topic).OfType<TopicImage>())
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (!partition.Replicas.Contains(brokerId) || directoryOf(new(topic.Id, index)) is not { } directory) continue;

                // A leader of Apache Kafka may take a withdrawn replica back into the ISR. And Apache Kafka's controller elects a
                // returning replica only after a second request.
                bool mustRepeat = directory == Uuid.LostDirectory
                    ? partition.Isr.Contains(brokerId)
                    : partition.Leader == PartitionImage.NoLeader
                        && RecordedDirectory(before.Topic(topic.Id)?.Partition(index)) == Uuid.LostDirectory;
                if (mustRepeat || RecordedDirectory(partition) != directory) misplaced.Add(new(topic.Id, index));
            }
        }

        return misplaced;
    }

    /// <summary>Adds replicas to the next assignments. Their directories are looked up only then, so the newest decision counts.</summary>
    public void Assign(IEnumerable<TopicIdPartition> replicas) => _unassigned.UnionWith(replicas);

    /// <summary>The next request; null if none of the replicas that it would name has a directory.</summary>
    public Assignment? TakeAssignment(long brokerEpoch)
    {
        TopicIdPartition[] batch = [.. _unassigned.Take(AssignmentsMax)];
        _unassigned.ExceptWith(batch);
        Assignment.DirectoryData[] directories = batch.GroupBy(directoryOf).Where(static group => group.Key is not null)
            .ToArray(static directory => new Assignment.DirectoryData
            {
                Id = directory.Key!.Value,
                Topics = directory.GroupBy(static id => id.TopicId).ToArray(static topic => new Assignment.TopicData
                {
                    TopicId = topic.Key,
                    Partitions = topic.ToArray(static id => new Assignment.PartitionData { PartitionIndex = id.Partition }),
                }),
            });
        return directories.Length == 0 ? null : new() { BrokerId = brokerId, BrokerEpoch = brokerEpoch, Directories = directories };
    }

    /// <summary>
    /// A request has failed as a whole, so its replicas are assigned again. One that the controller refuses by itself is not: a later
    /// image shows that this broker does not have it.
    /// </summary>
    public void AssignmentFailed(Assignment request)
    {
        foreach (Assignment.TopicData topic in request.Directories.SelectMany(static directory => directory.Topics))
        {
            Assign(topic.Partitions.Select(partition => new TopicIdPartition(topic.TopicId, partition.PartitionIndex)));
        }
    }

    private Uuid? RecordedDirectory(PartitionImage? partition) =>
        partition is not null && Array.IndexOf(partition.Replicas, brokerId) is >= 0 and var at && at < partition.Directories.Length
            ? partition.Directories[at] : null;
}
