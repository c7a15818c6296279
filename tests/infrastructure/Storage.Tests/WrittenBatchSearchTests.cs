using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Reading;

namespace KafkaCompatBroker.Storage.Tests;

public class WrittenBatchSearchTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 9)]
    [InlineData(int.MaxValue - 50, 3)]
    public void Every_written_batch_is_found_and_no_other(int firstSequence, int otherBatchesMax)
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 4_000 });
        Random random = new(firstSequence);
        List<(BatchIdentity Batch, long Offset)> written = [];
        for (int sequence = firstSequence, others = 0; written.Count < 60;)
        {
            byte[] batch = Batches.Produced(7, 1, sequence, random.Next(1, 5));
            written.Add((BatchIdentity.Of(batch)!.Value, test.Append(batch).BaseOffset));
            sequence = (written[^1].Batch.LastSequence + 1) & int.MaxValue;
            for (int left = random.Next(otherBatchesMax + 1); left > 0; left--)
            {
                Assert.Equal(ErrorCode.None, test.Append(Batches.Produced(8, 1, others++)).Error);
            }
        }

        LogProducers producers = test.Log.Producers;
        foreach ((BatchIdentity batch, long offset) in written)
        {
            Assert.Equal(offset, producers.FindInLog(batch)?.BaseOffset);
            Assert.Equal(offset != written[^1].Offset, producers.HasLaterBatch(batch with { BaseSequence = batch.LastSequence }));
            Assert.Null(producers.FindInLog(batch with { LastSequence = batch.LastSequence + 1 }));
            Assert.Null(producers.FindInLog(batch with { ProducerEpoch = 0 }));
            Assert.Null(producers.FindInLog(batch with { ProducerId = 9 }));
        }

        int before = (firstSequence - 1) & int.MaxValue;
        Assert.Null(producers.FindInLog(new BatchIdentity(7, 1, before, before)));
    }

    [Fact]
    public void A_follower_finds_replicated_batches_but_not_truncated_ones()
    {
        using TestLog test = TestLog.Create();
        for (int sequence = 0; sequence < 20; sequence++)
        {
            test.Log.AppendFromLeader(Batches.Assigned(Batches.Produced(7, 0, sequence), sequence, sequence / 5), TestLog.WallClockMs);
        }

        test.Log.TruncateTo(15, TestLog.WallClockMs);

        Assert.Equal(2, test.Log.Producers.FindInLog(new BatchIdentity(7, 0, 2, 2))?.BaseOffset);
        Assert.Null(test.Log.Producers.FindInLog(new BatchIdentity(7, 0, 15, 15)));
    }
}
