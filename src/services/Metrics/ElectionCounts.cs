using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metrics;

/// <summary>Counts leader elections from the metadata log. Written on the publisher's thread, read on any.</summary>
internal sealed class ElectionCounts
{
    private long _all;
    private long _unclean;

    /// <summary>How often a partition got another leader.</summary>
    public long All => Interlocked.Read(ref _all);

    /// <summary>Leaders that were not in sync when they were chosen.</summary>
    public long Unclean => Interlocked.Read(ref _unclean);

    /// <summary>Counts from now on.</summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe((before, after, changes) =>
    {
        foreach (Uuid id in changes.ChangedTopics)
        {
            if (before.Topic(id) is { } old && after.Topic(id) is { } topic) Count(old, topic);
        }
    });

    /// <summary>Whether a partition got a leader that may lack records.</summary>
    public static bool IsUnclean(PartitionImage before, PartitionImage after) =>
        after.LeaderEpoch != before.LeaderEpoch && after.Leader != PartitionImage.NoLeader && after.Leader != before.Leader
        && after.LeaderRecoveryState != 0 && !before.Isr.Contains(after.Leader) && !before.EligibleLeaderReplicas.Contains(after.Leader);

    private void Count(TopicImage before, TopicImage after)
    {
        for (int index = 0; index < before.Partitions.Length && index < after.Partitions.Length; index++)
        {
            PartitionImage old = before.Partitions[index];
            PartitionImage now = after.Partitions[index];
            if (now.Leader != old.Leader && now.Leader != PartitionImage.NoLeader) Interlocked.Increment(ref _all);
            if (IsUnclean(old, now)) Interlocked.Increment(ref _unclean);
        }
    }
}
