using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>The note of a reassignment that the balancer has started.</summary>
/// <param name="Key">The topic id and the partition, as in the note's name.</param>
/// <param name="Topic">Null when the topic has been deleted, or the note is malformed.</param>
/// <param name="Move">The step.</param>
/// <param name="Throttled">The entries that the balancer has added to each of <see cref="MoveThrottles.Lists"/>.</param>
internal sealed record OwnMove(string Key, TopicImage? Topic, Move Move, string[][] Throttled)
{
    /// <summary>Whether an operator has changed or cancelled the reassignment.</summary>
    public bool IsTaken { get; private init; }

    public PartitionImage? Partition => Topic?.Partition(Move.Partition);

    /// <summary>Whether the image still agrees with the note.</summary>
    public bool IsRunning => !IsTaken && Partition is { IsReassigning: true } partition
        && Matches(partition.AddingReplicas, Move.To) && Matches(partition.RemovingReplicas, Move.From);

    public string Note => $"{Move.Goal};{Move.From};{Move.To};{string.Join(',', Throttled[0])};{string.Join(',', Throttled[1])}";

    public static OwnMove Read(BalanceView view, string key, string note)
    {
        if (key.Split('.') is not [var topicId, var partition] || view.TopicOf(topicId) is not { } topic
            || !int.TryParse(partition, out int index)
            || note.Split(';') is not [var goalName, var source, var target, var leaders, var followers]
            || !Enum.TryParse(goalName, out BalanceGoal goal) || !int.TryParse(source, out int from) || !int.TryParse(target, out int to))
        {
            return new OwnMove(key, null, default, [[], []]);
        }

        string[][] throttled =
            new[] { leaders, followers }.ToArray(static list => list.Split(',', StringSplitOptions.RemoveEmptyEntries));
        return new OwnMove(key, topic, new Move(topic.Name, index, goal, from, to, 0), throttled)
        {
            IsTaken = view.Notes.ContainsKey(BalanceNotes.Taken + key),
        };
    }

    private static bool Matches(int[] brokers, int broker) =>
        broker == Move.NoBroker ? brokers is [] : brokers is [var only] && only == broker;
}
