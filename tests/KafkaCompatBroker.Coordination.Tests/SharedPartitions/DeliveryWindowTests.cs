using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Tests.SharedPartitions;

public sealed class DeliveryWindowTests
{
    private static readonly DeliveryLimits Limits = new(RecordLocks: 100, Deliveries: 3, LockMs: 50, AllowsRenewal: true);

    [Theory]
    [InlineData(1, 5, 6, 1, ErrorCode.InvalidRequest)]
    [InlineData(1, 2, 4, 1, ErrorCode.InvalidRequest)]
    [InlineData(2, 1, 1, 1, ErrorCode.InvalidRecordState)]
    [InlineData(1, 0, 3, 1, ErrorCode.None)]
    public void Only_who_has_records_may_acknowledge_them(int member, long first, long last, sbyte type, ErrorCode expected)
    {
        DeliveryWindow window = new(0, []);
        Assert.Equal([new AcquiredRange(0, 3, 1)], window.Acquire("1", 0, [new(0, 3, true)], 500, false, Limits, 1));
        AcknowledgeOutcome outcome = window.Acknowledge($"{member}", [new(first, last, [type])], Limits, 1);
        Assert.Equal(expected, outcome.Error);
        Assert.Equal(expected != ErrorCode.None, outcome.Change.IsEmpty);
    }

    [Fact]
    public void Markers_and_holes_between_batches_are_nobodys_and_hold_nothing_up()
    {
        DeliveryWindow window = new(0, []);
        IReadOnlyList<AcquiredRange> acquired = window.Acquire(
            "1", 0, [new(2, 3, true), new(4, 4, false), new(1_000_000, 1_000_001, true)], 500, false, Limits, 1);
        Assert.Equal([new AcquiredRange(2, 3, 1), new AcquiredRange(1_000_000, 1_000_001, 1)], acquired);
        window.Complete(window.Acknowledge("1", [new(2, 3, [1])], Limits, 1).Change);
        Assert.Equal(1_000_000, window.StartOffset);
    }

    [Fact]
    public void A_record_limit_is_kept_exactly_only_when_it_is_asked_for()
    {
        ReadBatch[] read = [new(0, 9, true), new(10, 19, true)];
        Assert.Equal([new AcquiredRange(0, 9, 1)], new DeliveryWindow(0, []).Acquire("1", 0, read, 5, false, Limits, 1));
        Assert.Equal([new AcquiredRange(0, 4, 1)], new DeliveryWindow(0, []).Acquire("1", 0, read, 5, true, Limits, 1));
    }

    /// <summary>Some members with whims, writes that fail, and new leaders, against a list of what each record has been through.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_record_has_one_holder_and_is_delivered_until_it_is_settled(int seed)
    {
        DeliveryHistory history = new(seed, Limits);
        for (int step = 0; step < 3_000; step++) history.Step();
        history.Drain();
    }
}
