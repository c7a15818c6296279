using KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Shares;

public sealed class BatchesReadTests
{
    [Fact]
    public void Records_of_aborted_transactions_are_not_delivered()
    {
        byte[] log = [.. Batch(0, 7), .. Batch(1, 8), .. Batch(2, 7, isMarker: true), .. Batch(3, 7)];
        BatchesRead read = BatchesRead.In(log, 0, [new() { ProducerId = 7, FirstOffset = 0 }]);
        Assert.Equal([(0, false), (1, true), (2, true), (3, true)], read.Batches.Select(static batch => (batch.First, batch.HasRecords)));
        Assert.Equal([.. Batch(1, 8), .. Batch(2, 7, isMarker: true)], read.Cut(log, 1, 2).ToArray());
    }

    [Fact]
    public void A_transaction_that_began_first_and_was_aborted_last_is_hidden_from_its_beginning()
    {
        byte[] log = [.. Batch(0, 7), .. Batch(1, 8), .. Batch(2, 8, isMarker: true), .. Batch(3, 7, isMarker: true)];

        BatchesRead read = BatchesRead.In(log, 0, [new() { ProducerId = 8, FirstOffset = 1 }, new() { ProducerId = 7, FirstOffset = 0 }]);

        Assert.Equal([false, false, true, true], read.Batches.Select(static batch => batch.HasRecords));
    }

    private static byte[] Batch(long offset, long producerId, bool isMarker = false)
    {
        RecordBatchBuilder builder = new(new RecordBatchOptions
        {
            BaseOffset = offset,
            ProducerId = producerId,
            ProducerEpoch = 0,
            BaseSequence = 0,
            IsTransactional = true,
            IsControl = isMarker,
        });
        builder.Append(1, null, [1]);
        return builder.Build();
    }
}
