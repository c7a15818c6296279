using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Completed transactions above the high watermark take bounded memory, in a replay too.</summary>
public sealed class UnreplicatedTransactionTests
{
    private const int Count = 20_000;
    private const int Step = 10;

    [Fact]
    public void Many_take_little_memory_and_hold_back_the_last_stable_offset_a_little_longer_at_most()
    {
        Random random = new(1);
        CompletedTransaction[] all = [.. Enumerable.Range(10, Count)
            .Select(at => new CompletedTransaction(7, ((long)at * Step) - random.Next(1, Step), (long)at * Step, false))];
        ProducerStates states = new();
        foreach (CompletedTransaction completed in all) states.Complete(completed);

        Assert.InRange(ReachableBytes.From(states), 1, 20 * 1024);
        foreach (CompletedTransaction next in all)
        {
            states.HighWatermarkMovedTo(next.LastOffset);
            long slack = all[^1].LastOffset - next.LastOffset < 50 * Step ? 0 : Count * Step / 25;
            Assert.InRange(states.FirstUnstableOffset, Math.Max(0, next.FirstOffset - slack), next.FirstOffset);
        }

        states.HighWatermarkMovedTo(all[^1].LastOffset + 1);
        Assert.Equal(-1, states.FirstUnstableOffset);
    }

    [Fact]
    public void A_long_one_is_not_released_with_the_short_ones_around_it()
    {
        ProducerStates states = new();
        states.Complete(new(7, 0, 1, false));
        for (int at = 2; at < Count; at++) states.Complete(new(7, 2L * at, (2L * at) + 1, false));
        states.Complete(new(5, 2, 2 * Count, false));
        for (int at = Count + 1; at < 2 * Count; at++) states.Complete(new(7, 2L * at, (2L * at) + 1, false));

        states.HighWatermarkMovedTo(2 * Count);

        Assert.InRange(states.FirstUnstableOffset, 0, 2);
    }
}
