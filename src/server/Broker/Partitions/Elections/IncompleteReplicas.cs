using KafkaCompatBroker.Broker.Partitions.DiskFaults;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Elections;

/// <summary>
/// Keeps <see cref="IncompleteLogs"/> in line with the metadata. A broker with such a log registers as after an unclean shutdown, so the
/// replica is in no ISR and not eligible. If no other replica is, the controller compares the logs before it elects one.
/// </summary>
internal sealed partial class IncompleteReplicas(int brokerId, LogStore logs, ILogger logger)
{
    // The ends at the start of this run, of the logs that are still incomplete.
    private readonly Dictionary<TopicPartition, long> _ends = [];
    private volatile LostOffsets[] _lost = [];

    /// <summary>What is missing in the logs that have become leaders all the same, in this run. Thread-safe.</summary>
    public IReadOnlyList<LostOffsets> Lost =>
    [
        .. from lost in _lost
           let end = logs.Incomplete.LoadedEnd(lost.Partition, lost.FirstOffset)
           where end <= lost.LastOffset
           select lost with { FirstOffset = end.GetValueOrDefault() },
    ];

    /// <summary>Logs what is missing, and adds the logs that no checkpoint remembers. For the first current image of a run.</summary>
    public void Confirm(MetadataImage image)
    {
        Update(image);
        foreach ((TopicPartition name, long formerEnd) in logs.Incomplete.FormerEnds)
        {
            long end = logs.Find(name)?.LogEndOffset ?? 0;
            _ends[name] = end;
            if (logs.Incomplete.LoadedEnd(name, end) is not { } loadedEnd || loadedEnd >= formerEnd) continue;
            if (PlacementOf(image, name)!.Replicas.Length > 1) Incomplete(logger, name, end, formerEnd);
            else OnlyReplicaIncomplete(logger, name, end, formerEnd);
        }

        // The replicas of a failed directory are offline, and are not created anew.
        if (logs.Directories.Any(static directory => directory.IsOffline)) return;
        List<TopicPartition> missing = [];
        foreach (TopicImage topic in image.TopicsByName.Values)
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                TopicPartition name = new(topic.Name, index);
                if (!IsCandidate(topic.Partitions[index]) || logs.Find(name) is not null) continue;
                if (logs.Incomplete.FormerEnds.ContainsKey(name) || HasNeverHadRecords(name, topic.Partitions[index])) continue;
                missing.Add(name);
                Missing(logger, name);
            }
        }

        logs.Incomplete.AddMissing(missing);
    }

    /// <summary>Removes the replicas that are in sync again, or are no longer on this broker.</summary>
    public void Update(MetadataImage image)
    {
        if (logs.Incomplete.IsEmpty) return;
        foreach ((TopicPartition name, long formerEnd) in logs.Incomplete.FormerEnds)
        {
            // A tiered log may go on after its remote segments.
            if (PlacementOf(image, name)?.Leader == brokerId && _ends.Remove(name, out long end) && end < formerEnd
                && logs.Find(name)?.Config.Tiering is null)
            {
                _lost = [.. _lost, new(name, end, formerEnd - 1)];
            }
        }

        logs.Incomplete.Remove(name => PlacementOf(image, name) is not { } placement || IsSettled(placement));
    }

    private bool IsSettled(PartitionImage placement) =>
        !placement.Replicas.Contains(brokerId) || (placement.Leader != PartitionImage.NoLeader && placement.Isr.Contains(brokerId));

    // The controller has accepted that the last run lost nothing, so the broker was killed before it made this log. That proof goes by
    // names: a directory of another topic id may have stood in for the log.
    private bool HasNeverHadRecords(TopicPartition name, PartitionImage placement) =>
        placement.EligibleLeaderReplicas.Contains(brokerId)
        && logs.Directories.All(directory => !directory.WasCleanShutdown && directory.Kept.Strays.All(stray => stray.Name != name));

    private static PartitionImage? PlacementOf(MetadataImage image, TopicPartition name) =>
        image.Topic(name.Topic)?.Partition(name.Partition);

    private bool IsCandidate(PartitionImage placement) =>
        ReplicaReports.IsLeaderless(placement)
        && (placement.Isr.Contains(brokerId) || placement.EligibleLeaderReplicas.Contains(brokerId)
            || placement.LastKnownElr.Contains(brokerId));

    [LoggerMessage(267, LogLevel.Warning,
        "The log of {Partition} has lost records: it ends at offset {EndOffset}, but had reached {FormerEndOffset}. It copies them from "
        + "the leader. If no replica is eligible to lead, the partition waits for the replicas that may have more; if one will not "
        + "return, run kafka-leader-election.sh --election-type unclean.")]
    private static partial void Incomplete(ILogger logger, TopicPartition partition, long endOffset, long formerEndOffset);

    [LoggerMessage(268, LogLevel.Error,
        "The log of {Partition} has lost records: it ends at offset {EndOffset}, but had reached {FormerEndOffset}. The partition has no "
        + "other replica, so new records get these offsets again, unless tiered storage has them.")]
    private static partial void OnlyReplicaIncomplete(ILogger logger, TopicPartition partition, long endOffset, long formerEndOffset);

    [LoggerMessage(269, LogLevel.Warning,
        "The log of {Partition} has lost records: it is missing, although this replica was in sync. Unless another replica is "
        + "eligible, the partition waits for the replicas that may have more; if one will not return, "
        + "run kafka-leader-election.sh --election-type unclean.")]
    private static partial void Missing(ILogger logger, TopicPartition partition);
}
