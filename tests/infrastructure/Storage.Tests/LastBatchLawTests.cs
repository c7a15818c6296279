using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Whatever has happened to a log, a fetch gets the bytes that its files have, and a closed log holds no memory.</summary>
public sealed class LastBatchLawTests
{
    private const long NowMs = TestLog.WallClockMs;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_fetch_gets_what_the_files_have(int seed)
    {
        Random random = new(seed);
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 600, IsCompacted = true, MinCleanableDirtyRatio = 0 });
        PartitionLog log = test.Log;
        HeapReadBudget budget = log.Environment.HeapReads = new(bytesMax: 80_000);
        List<(long From, long To)> ranges = [];
        for (int step = 0; step < 80; step++)
        {
            long end = log.LogEndOffset;
            Change(test, random, step);
            if (log.LogEndOffset > end) ranges.Add((end, log.LogEndOffset));

            // A read has the next batch kept in place of the last, so some steps go without one.
            if (random.Next(3) == 0) continue;
            foreach ((long from, long to) in ranges.TakeLast(6)) Assert.Equal(Read(log, from, to, false), Read(log, from, to, true));
        }

        test.Kill();
        budget.Take(9_999);
        Assert.True(budget.HasPlenty);
    }

    private static void Change(TestLog test, Random random, int step)
    {
        PartitionLog log = test.Log;
        switch (random.Next(10))
        {
            case 0 when log.LogEndOffset > log.LogStartOffset:
                log.TruncateTo(log.LogEndOffset - 1, NowMs);
                break;
            case 1:
                log.UpdateHighWatermark(log.LogEndOffset);
                test.Store.CleanNext(new(), NowMs);
                break;
            case 2 or 3 or 4:
                Assert.Equal(ErrorCode.None, log.AppendFromLeader(Batches.Assigned(Batch(), log.LogEndOffset, 0), NowMs).Error);
                break;
            default:
                AppendContext context = new(0, AppendOrigin.Client, NowMs) { SharesBatch = random.Next(2) == 0 };
                Assert.Equal(ErrorCode.None, log.Append(Batch(), context).Error);
                log.EndSharing();
                break;
        }

        byte[] Batch()
        {
            RecordBatchBuilder builder = new(new());
            byte[] value = [.. Enumerable.Repeat((byte)step, random.Next(1, 200))];
            for (int count = 0; count < 2; count++) builder.Append(1_000, [(byte)random.Next(3)], value);
            return builder.Build();
        }
    }

    private static (ReadStatus Status, string Bytes) Read(PartitionLog log, long offset, long endOffset, bool isToSend)
    {
        LogSlice slice = log.Read(offset, int.MaxValue, endOffset, atLeastOneBatch: true, isToSend);
        using (slice.Lease) return (slice.Status, Convert.ToHexString(slice.Memory.Span));
    }
}
