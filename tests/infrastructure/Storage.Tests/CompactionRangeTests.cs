using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Which part of a log may be compacted at a moment, and that the cleaner goes idle when nothing is left.</summary>
public class CompactionRangeTests
{
    private const int Endless = 20;

    private static readonly LogConfig Config =
        TestLog.Config() with { SegmentBytes = 250, IsCompacted = true, IndexIntervalBytes = 100, MinCleanableDirtyRatio = 0 };

    [Fact]
    public void A_log_start_inside_the_active_segment_makes_nothing_due_and_takes_no_value_from_the_compaction_lag()
    {
        using TestLog test = TestLog.Create(Config with { SegmentBytes = 1_000_000, MinCompactionLagMs = 3_600_000 });
        Append(test.Log, 4);
        test.Log.UpdateHighWatermark(4);
        Assert.True(test.Log.AdvanceLogStartOffset(1));
        Assert.Equal(0, Rounds(test.Store));

        test.Log.Config = test.Log.Config with { SegmentBytes = 250 };
        Append(test.Log, 1);
        test.Log.UpdateHighWatermark(5);
        Assert.Equal((2, 0), (test.Log.SegmentCount, Rounds(test.Store)));
        Assert.Equal([1, 2, 3, 4], Keyed.ReadAll(test.Log, 1).Select(record => record.Offset));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_segment_is_left_alone_until_all_of_it_is_decided(bool byTransaction)
    {
        for (int undecided = 1; undecided < 12; undecided++)
        {
            using TestLog test = TestLog.Create(Config);
            Append(test.Log, undecided);
            if (byTransaction)
            {
                var open = new RecordBatchOptions { ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
                Assert.Equal(ErrorCode.None, test.Append(Keyed.Batch(open, ("key", "open"))).Error);
            }

            Append(test.Log, 12);
            test.Log.UpdateHighWatermark(byTransaction ? test.Log.LogEndOffset : undecided);
            Assert.InRange(Rounds(test.Store), 0, 1);
            Assert.InRange(test.Log.CleanedUpTo, 0, undecided);
            Assert.Equal(
                Enumerable.Range(undecided, (int)test.Log.LogEndOffset - undecided).Select(offset => (long)offset),
                Keyed.ReadAll(test.Log).Select(record => record.Offset).Where(offset => offset >= undecided));
        }
    }

    [Fact]
    public void A_full_disk_does_not_hold_up_the_logs_of_another()
    {
        using var first = new TestDirectory();
        using var second = new TestDirectory();
        FaultyFileStore? full = null;
        using var store = LogStore.Open(
            new LogStoreOptions { Directories = [first.Path, second.Path] }, TimeProvider.System, NullLogger.Instance,
            path => path == first.Path ? full = new FaultyFileStore(path) : TestFileStores.Open(path));
        store.Load(_ => Config);
        PartitionLog[] logs =
            [.. new[] { 0, 0, 1 }.Select((directory, at) =>
                store.GetOrCreate(new TopicPartition("topic", at), TestLog.TopicId, Config, store.Directories[directory]))];
        Append(logs[0], 40);
        Append(logs[1], 40);
        Append(logs[2], 8);
        Array.ForEach(logs, log => log.UpdateHighWatermark(log.LogEndOffset));
        Assert.True(store.CleanNext(new CleanerOptions(), TestLog.WallClockMs));
        Array.ForEach(logs, log => Append(log, 8));
        Array.ForEach(logs, log => log.UpdateHighWatermark(log.LogEndOffset));
        long before = logs[2].CleanedUpTo;

        full!.IsFull = true;
        Assert.InRange(Rounds(store), 1, 3);
        Assert.True(logs[2].CleanedUpTo > before);
        full.IsFull = false;
        Assert.Equal(2, Rounds(store));
        Assert.All(logs, log => Assert.Equal(log.ActiveSegmentBaseOffset, log.CleanedUpTo));
    }

    [Fact]
    public async Task A_round_that_hangs_on_a_stalled_disk_does_not_hold_up_the_logs_of_another()
    {
        using var first = new TestDirectory();
        using var second = new TestDirectory();
        using ManualResetEventSlim thawed = new();
        TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        FaultyFileStore? frozen = null;
        using var store = LogStore.Open(
            new LogStoreOptions { Directories = [first.Path, second.Path] }, TimeProvider.System, NullLogger.Instance,
            path => path == first.Path ? frozen = new FaultyFileStore(path) : TestFileStores.Open(path));
        store.Load(_ => Config);
        PartitionLog[] logs =
            [.. new[] { 0, 0, 1 }.Select((directory, at) =>
                store.GetOrCreate(new TopicPartition("topic", at), TestLog.TopicId, Config, store.Directories[directory]))];
        Array.ForEach(logs, log => Append(log, 40));
        Array.ForEach(logs[..2], log => log.UpdateHighWatermark(log.LogEndOffset));
        long uncompactedBytes = logs[2].SizeBytes;
        frozen!.BeforeChange = () =>
        {
            if (Thread.CurrentThread.Name != "cleaner") return;
            hangs.TrySetResult();
            thawed.Wait();
        };
        try
        {
            store.StartCleaner(() => new CleanerOptions { BackoffMs = 1, Threads = 1 });
            await hangs.Task;
            logs[0].Disk.IsStalled = true;
            logs[2].UpdateHighWatermark(logs[2].LogEndOffset);

            await Eventually.UntilAsync(() => logs[2].SizeBytes < uncompactedBytes);
        }
        finally
        {
            thawed.Set();
        }
    }

    private static void Append(PartitionLog log, int count)
    {
        for (int at = 0; at < count; at++)
        {
            byte[] batch = Keyed.At(TestLog.WallClockMs, "key", $"value-{at}");
            Assert.Equal(ErrorCode.None, log.Append(batch, new AppendContext(0, AppendOrigin.Client, TestLog.WallClockMs)).Error);
        }
    }

    private static int Rounds(LogStore store)
    {
        int rounds = 0;
        while (rounds < Endless && store.CleanNext(new CleanerOptions(), TestLog.WallClockMs))
        {
            rounds++;
        }

        return rounds;
    }
}
