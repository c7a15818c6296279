using KafkaCompatBroker.Controller;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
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
        string name = BalanceNotes.Of(BalanceNotes.Minimum, topic.Id);
        ConfigResource resource = ConfigResource.Topic(topic.Name);
        if (!MayChange(topic)) return;
        string? current = edits[resource, Property];
        string? original = view.Notes.Minimums.GetValueOrDefault(topic.Id) is { } earlier && earlier.Held == current
            ? earlier.Before : current;
        MinimumNote note = new($"{topic.Partitions.Min(static partition => partition.Replicas.Length)}", original);
        edits[resource, Property] = note.Held;
        edits[name] = note.ToString();
        records.AddRange(EligibleLeaders.AfterChangedMinimum(view.Image, topic));
    }

    /// <summary>
    /// Restores the minimum of every topic that no longer needs it held. A value that an operator has set meanwhile stays.
    /// </summary>
    public static void Release(BalanceView view, ConfigEdits edits, IReadOnlySet<string> movingTopics, List<IMessage> records)
    {
        foreach ((Uuid id, MinimumNote note) in view.Notes.Minimums)
        {
            TopicImage topic = view.Image.Topic(id)!;
            if (movingTopics.Contains(topic.Name) || !MayChange(topic)) continue;
            edits[BalanceNotes.Of(BalanceNotes.Minimum, id)] = null;
            if (note.Held != edits[ConfigResource.Topic(topic.Name), Property]) continue;
            edits[ConfigResource.Topic(topic.Name), Property] = note.Before;
            records.AddRange(EligibleLeaders.AfterChangedMinimum(view.Image, topic));
        }
    }

    // The election of a partition without a leader counts on the minimum under which its records were written.
    public static bool MayChange(TopicImage topic) =>
        topic.Partitions.All(static partition => partition.Leader != PartitionImage.NoLeader);
}
