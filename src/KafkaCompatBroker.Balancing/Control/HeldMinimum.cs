using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>
/// A leader requires min.insync.replicas, but not more than the partition has replicas, and that count includes a replica that is still
/// being added. Adding a second replica under a minimum of 2 would so fail every write with acks=all until it has caught up. The topic's
/// minimum is therefore held at the value that was in force, and restored afterwards.
/// </summary>
internal static class HeldMinimum
{
    private const string Property = "min.insync.replicas";

    public static void Hold(BalanceView view, ConfigEdits edits, TopicImage topic, List<IMessage> records)
    {
        (string name, ConfigResource resource) = (BalanceNotes.Of(BalanceNotes.Minimum, topic.Id), ConfigResource.Topic(topic.Name));
        if (!MayChange(topic)) return;
        string? original = edits[name]?.Split(';') is [var held, var before] && held == edits[resource, Property]
            ? before : edits[resource, Property];
        edits[resource, Property] = $"{topic.Partitions.Min(static partition => partition.Replicas.Length)}";
        edits[name] = $"{edits[resource, Property]};{original}";
        ClearElr(view, topic, records);
    }

    /// <summary>
    /// Restores the minimum of every topic that no longer needs it held. A value that an operator has set meanwhile stays.
    /// </summary>
    public static void Release(BalanceView view, ConfigEdits edits, IReadOnlySet<string> movingTopics, List<IMessage> records)
    {
        foreach ((string id, string note) in view.NotesOf(BalanceNotes.Minimum))
        {
            TopicImage? topic = view.TopicOf(id);
            if (topic is not null && (movingTopics.Contains(topic.Name) || !MayChange(topic))) continue;
            edits[BalanceNotes.Minimum + id] = null;
            if (topic is not null && note.Split(';') is [var held, var before] && held == edits[ConfigResource.Topic(topic.Name), Property])
            {
                edits[ConfigResource.Topic(topic.Name), Property] = before.Length == 0 ? null : before;
                ClearElr(view, topic, records);
            }
        }
    }

    // A change of the minimum clears the eligible leader replicas (KIP-966), which a partition without a leader depends on.
    private static bool MayChange(TopicImage topic) =>
        topic.Partitions.All(static partition => partition.Leader != PartitionImage.NoLeader);

    private static void ClearElr(BalanceView view, TopicImage topic, List<IMessage> records)
    {
        if (view.Image.HasEligibleLeaderReplicas) records.Add(new ClearElrRecord { TopicName = topic.Name });
    }
}
