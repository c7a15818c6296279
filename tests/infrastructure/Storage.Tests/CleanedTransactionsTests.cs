using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class CleanedTransactionsTests
{
    private readonly CleanedTransactions _transactions = new();

    /// <summary>If it were taken for committed, it could replace the committed value of its key.</summary>
    [Fact]
    public void The_only_record_of_an_aborted_transaction_is_discarded()
    {
        _transactions.Expect([new(ProducerId: 7, FirstOffset: 5, LastOffset: 6, LastStableOffset: 7)]);

        Assert.False(IsDiscardable(Batches.Produced(7, 0, 0, transactional: true), offset: 3));
        Assert.False(IsDiscardable(Batches.Marker(commit: true, 7, 0), offset: 4));
        Assert.True(IsDiscardable(Batches.Produced(7, 0, 1, transactional: true), offset: 5));
    }

    [Fact]
    public void A_control_record_that_ends_no_transaction_stays() =>
        Assert.False(IsDiscardable(ControlRecords.Batch(ControlRecordType.LeaderChange, [], 1_000, new()), offset: 0));

    private bool IsDiscardable(byte[] bytes, long offset)
    {
        Assert.Equal(RecordBatchStatus.Ok, RecordBatchView.TryRead(Batches.Assigned(bytes, offset, 0), out RecordBatchView batch));
        return _transactions.IsDiscardable(batch, out _);
    }
}
