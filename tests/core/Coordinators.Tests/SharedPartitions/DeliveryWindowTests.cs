using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Tests.SharedPartitions;

public sealed class DeliveryWindowTests
{
    private static readonly DeliveryLimits Limits = new(RecordLocks: 100, Deliveries: 3, LockMs: 50, AllowsRenewal: true);

    [Theory]
    [InlineData(1, 5, 6, 1, ErrorCode.InvalidRequest)]
    [InlineData(1, 2, 4, 1, ErrorCode.InvalidRequest)]
    [InlineData(2, 1, 1, 1, ErrorCode.InvalidRecordState)]
    [InlineData(1, 0, 3, 1, ErrorCode.None)]
    public void Only_the_holder_may_acknowledge_records(int member, long first, long last, sbyte type, ErrorCode expected)
    {
        DeliveryWindow window = new(0, []);
        Assert.Equal([new AcquiredRange(0, 3, 1)], window.Acquire(new("1", 500, 500, false), 0, [new(0, 3, true)], Limits, 1));
        AcknowledgeOutcome outcome = window.Acknowledge($"{member}", [new(first, last, [type])], Limits, 1);
        Assert.Equal(expected, outcome.Error);
        Assert.Equal(expected != ErrorCode.None, outcome.Change.IsEmpty);
    }

    [Fact]
    public void Aborted_records_and_gaps_between_batches_are_not_acquired_and_block_nothing()
    {
        DeliveryWindow window = new(0, []);
        IReadOnlyList<AcquiredRange> acquired = window.Acquire(
            new("1", 500, 500, false), 0, [new(2, 3, true), new(4, 4, false), new(1_000_000, 1_000_001, true)], Limits, 1);
        Assert.Equal([new AcquiredRange(2, 3, 1), new AcquiredRange(1_000_000, 1_000_001, 1)], acquired);
        window.Complete(window.Acknowledge("1", [new(2, 3, [1])], Limits, 1).Change);
        Assert.Equal(1_000_000, window.StartOffset);
    }

    [Fact]
    public void A_record_limit_is_exact_only_when_that_is_requested()
    {
        ReadBatch[] read = [new(0, 9, true), new(10, 19, true)];
        Assert.Equal([new AcquiredRange(0, 9, 1)], new DeliveryWindow(0, []).Acquire(new("1", 5, 5, false), 0, read, Limits, 1));
        Assert.Equal([new AcquiredRange(0, 4, 1)], new DeliveryWindow(0, []).Acquire(new("1", 5, 5, true), 0, read, Limits, 1));
    }

    [Fact]
    public void Records_are_acquired_in_ranges_of_whole_batches_and_redelivered_with_their_range()
    {
        ReadBatch[] read = [new(0, 1, true), new(2, 3, true), new(4, 5, true), new(6, 7, true), new(8, 10, true)];
        DeliveryWindow window = new(0, []);
        Assert.Equal([new(0, 3, 1), new(4, 7, 1)], window.Acquire(new("1", 7, 3, false), 0, read, Limits, 1));
        window.Release("1", Limits);
        Assert.Equal([new(0, 3, 2)], window.Acquire(new("2", 1, 1, false), 0, read, Limits, 1));
    }

    [Fact]
    public void A_range_that_is_redelivered_repeatedly_is_halved_and_finally_delivered_record_by_record()
    {
        DeliveryLimits limits = Limits with { Deliveries = 7 };
        DeliveryWindow window = new(0, []);
        List<long> sizes = [];
        while (window.NextOffset(limits) is { } from and < 8)
        {
            AcquiredRange got = Assert.Single(window.Acquire(new("1", 500, 500, false), from, [new(0, 7, true)], limits, 1));
            sizes.Add(got.Last - got.First + 1);
            window.Release("1", limits);
        }

        Assert.Equal([8, 8, 8, 8, 4, 2, 1, 1, 2, 1, 1, 4, 2, 1, 1, 2, 1, 1], sizes);
    }
}
