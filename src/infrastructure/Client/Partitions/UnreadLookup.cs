using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>Where a reader stands in a partition.</summary>
/// <param name="SinceMs">If it is not negative, the reader skips everything before the first record that is not older.</param>
public readonly record struct ReadPosition(TopicPartition Partition, long Offset, long SinceMs = -1);

/// <summary>What a reader has left. This is the definition of lag in the console, the doctor and our own metrics.</summary>
/// <param name="Next">The first record that is neither a transaction marker nor aborted; the end if there is none.</param>
/// <param name="End">The high watermark.</param>
/// <param name="TimestampMs">Of that record, to within a second; -1 if it is not known.</param>
/// <param name="Aborted">The aborted records before that one, which only read_uncommitted receives; -1 if that is not known.</param>
public readonly record struct Unread(long Next, long End, long TimestampMs, int Aborted)
{
    public long Count => Math.Max(0, End - Next);

    /// <summary>Null if it is not known.</summary>
    public long? AgeMs(long wallClockMs) => Count == 0 ? 0 : TimestampMs < 0 ? null : Math.Max(0, wallClockMs - TimestampMs);
}

/// <summary>Sends FindUnread to several brokers at once, with one request to each.</summary>
public static class UnreadLookup
{
    /// <summary>Positions without a result are left out.</summary>
    /// <param name="brokerOf">The broker to ask about a partition; negative for none.</param>
    /// <param name="send">Returns null if the broker does not respond.</param>
    public static async Task<Dictionary<ReadPosition, Unread>> FindAsync(
        IEnumerable<ReadPosition> positions, Func<TopicPartition, int> brokerOf,
        Func<FindUnreadRequest, int, Task<FindUnreadResponse?>> send)
    {
        Dictionary<ReadPosition, Unread> found = [];
        IGrouping<int, ReadPosition[]>[] brokers =
        [
            .. positions.Distinct().GroupBy(static position => position.Partition, static (_, same) => same.ToArray())
                .GroupBy(same => brokerOf(same[0].Partition)).Where(static broker => broker.Key >= 0),
        ];
        FindUnreadResponse?[] responses = await Task.WhenAll(
            brokers.ToArray(broker => send(new() { Partitions = broker.ToArray(EntryOf) }, broker.Key))).WithoutHostPool();
        foreach ((IGrouping<int, ReadPosition[]> broker, FindUnreadResponse? response) in brokers.Zip(responses))
        {
            foreach ((ReadPosition[] asked, FindUnreadResponse.PartitionData result) in broker.Zip(response?.Partitions ?? []))
            {
                foreach ((ReadPosition position, (long next, long timestampMs, int aborted)) in
                    asked.Zip(result.NextOffsets.Zip(result.Timestamps, result.AbortedCounts)))
                {
                    if (next >= 0) found[position] = new(next, result.EndOffset, timestampMs, aborted);
                }
            }
        }

        return found;
    }

    private static FindUnreadRequest.PartitionData EntryOf(ReadPosition[] positions) => new()
    {
        Topic = positions[0].Partition.Topic,
        PartitionIndex = positions[0].Partition.Partition,
        Offsets = positions.ToArray(static position => position.Offset),
        SinceMs = positions.ToArray(static position => position.SinceMs),
    };
}
