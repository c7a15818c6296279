using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>The note of a reassignment that the balancer has started.</summary>
/// <param name="Move">The step.</param>
/// <param name="Throttled">The entries that the balancer has added to each of <see cref="MoveThrottles.Lists"/>.</param>
internal sealed record OwnMove(TopicImage Topic, Move Move, string[][] Throttled)
{
    /// <summary>Whether an operator has changed or cancelled the reassignment.</summary>
    public bool IsTaken { get; init; }

    public PartitionImage? Partition => Topic.Partition(Move.Partition);

    public string NoteName => BalanceNotes.Of(BalanceNotes.Move, Topic.Id, Move.Partition);

    /// <summary>Whether the image still agrees with the note.</summary>
    public bool IsRunning => !IsTaken && Partition is { IsReassigning: true } partition
        && Matches(partition.AddingReplicas, Move.To) && Matches(partition.RemovingReplicas, Move.From);

    public string Note => $"{Move.Goal};{Move.From};{Move.To};{string.Join(',', Throttled[0])};{string.Join(',', Throttled[1])}";

    private static bool Matches(int[] brokers, int broker) =>
        broker == Move.NoBroker ? brokers is [] : brokers is [var only] && only == broker;
}
