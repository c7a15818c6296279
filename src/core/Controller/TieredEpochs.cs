using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// A tiered partition takes its first epoch, and that of each new leader, from the clock. Brokers tell their own remote segments from
/// others by leader epochs, and the store is not restored with the disks, so counted epochs would give two different records the same
/// epoch and offset. Every restore passes through an election, so it need not be noticed or declared. No election takes place for this
/// rule alone.
/// </summary>
internal static class TieredEpochs
{
    /// <summary>
    /// The epoch by the clock; 0 for a partition that counts its epochs. One whose tiering was disabled does not go back to counting,
    /// because its epochs would still look like those of the clock.
    /// </summary>
    public static int ByClock(ControllerContext context, Uuid topicId, int index) => context.Image.Topic(topicId) is { } topic
        && (topic.Partition(index)?.LeaderEpoch >= ClockEpochs.Lowest || context.Image.IsTiered(topic.Name))
            ? ClockEpochs.At(context.WallClockMs) : 0;

    /// <summary>The epoch of partitions that are created or added. It is above the <see cref="DeletedEpochs"/> of their name.</summary>
    public static int First(ControllerContext context, string topic, bool isTiered) =>
        context.DeletedEpochs.Of(topic) is { } deleted ? Math.Max(ClockEpochs.At(context.WallClockMs), deleted + 1)
        : isTiered ? ClockEpochs.At(context.WallClockMs) : 0;

    /// <summary>
    /// Replaces the elections among some records with whole partitions, because a change can only add one to the epoch. The number of
    /// records stays the same, since a broker's epoch is the offset of its registration.
    /// </summary>
    public static IReadOnlyList<IMessage> Raise(ControllerContext context, IReadOnlyList<IMessage> records)
    {
        if (!records.Any(record => RaisedEpoch(context, record) > 0)) return records;
        MetadataDelta delta = new(context.Image);
        List<IMessage> raised = [];
        foreach (IMessage record in records)
        {
            delta.Apply(record);
            if (record is PartitionChangeRecord election && RaisedEpoch(context, election) is > 0 and var epoch)
            {
                PartitionRecord whole = delta.RecordOf(election.TopicId, election.PartitionId);
                whole.LeaderEpoch = Math.Max(whole.LeaderEpoch, epoch);
                delta.Apply(whole);
                raised.Add(whole);
            }
            else
            {
                raised.Add(record);
            }
        }

        return raised;
    }

    // A reassignment stays a change, from which brokers learn that a replica is removed. It is never the first election after a start.
    private static int RaisedEpoch(ControllerContext context, IMessage record) =>
        record is PartitionChangeRecord { Leader: >= 0, Replicas: null } change ? ByClock(context, change.TopicId, change.PartitionId) : 0;
}
