using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The heap of a log depends on the number of its segments, and hardly on what they hold.</summary>
public sealed class HeapGrowthTests(ITestOutputHelper output)
{
    private const int Segments = 4;
    private const int FewTransactions = 300;

    private static readonly LogConfig Config = TestLog.Config() with { IndexIntervalBytes = 0 };

    public enum Start
    {
        None,
        AfterCleanShutdown,
        AfterKill,
        WithoutIndexFiles,
    }

    [Theory]
    [InlineData(Start.None)]
    [InlineData(Start.AfterCleanShutdown)]
    [InlineData(Start.AfterKill)]
    [InlineData(Start.WithoutIndexFiles)]
    public void Ten_times_the_batches_and_aborted_transactions_take_at_most_a_tenth_more(Start start)
    {
        long few = HeapBytes(FewTransactions, start);
        long many = HeapBytes(10 * FewTransactions, start);

        output.WriteLine($"{few} bytes, then {many}");
        Assert.InRange(many, 0, few * 1.1);
    }

    // The figures of the manual's section on sizing.
    [Theory]
    [InlineData(0, 1_024)]
    [InlineData(15, 1_792)]
    [InlineData(50, 1_280)]
    public void A_full_segment_takes_what_the_manual_says(int transactions, int bytesMax)
    {
        const int Count = 200;
        using var home = TestDirectory.InMemory();
        using TestLog test = Open(home);
        long before = ReachableBytes.From(test.Store);
        for (int segment = 0; segment < Count; segment++)
        {
            test.Log.Config = Config with { SegmentBytes = 100 };
            test.Append(Batches.Of("a"));
            test.Log.Config = Config;
            for (int at = 0; at < transactions; at++) Abort(test, (segment * transactions) + at);
        }

        Settle(test);
        test.Log.Tick(TestLog.WallClockMs + 60_000, idleMs: 60_000);
        long eachBytes = (ReachableBytes.From(test.Store) - before) / Count;

        output.WriteLine($"{eachBytes} bytes");
        Assert.Equal(Count, test.Log.SegmentCount);
        Assert.InRange(eachBytes, 1, bytesMax);
    }

    [Fact]
    public void A_log_that_is_written_without_a_pause_keeps_a_bounded_tail()
    {
        using var home = TestDirectory.InMemory();
        using TestLog test = Open(home);
        test.Append(Batches.Of("a"));
        long before = ReachableBytes.From(test.Store);
        long mostBytes = 0;
        for (int at = 0; at < 3_000; at++)
        {
            long wallClockMs = TestLog.WallClockMs + (at * 100);
            test.Log.Append(Batches.At(2_000 + at, "a"), new AppendContext(0, AppendOrigin.Client, wallClockMs));
            if (at % 10 > 0) continue;
            mostBytes = Math.Max(mostBytes, ReachableBytes.From(test.Store) - before);
            test.Store.Tick(wallClockMs);
            test.WaitForLane();
        }

        output.WriteLine($"{mostBytes} bytes");
        Assert.InRange(mostBytes, 1, 16 * 1024);
    }

    private static long HeapBytes(int transactions, Start start)
    {
        using var home = TestDirectory.InMemory();
        TestLog test = Open(home);
        for (int at = 0; at < Segments * transactions; at++)
        {
            test.Log.Config = at % transactions == 0 ? Config with { SegmentBytes = 100 } : Config;
            Abort(test, at);
        }

        Settle(test);
        if (start != Start.None)
        {
            test.Store.Close(clean: start != Start.AfterKill);
            if (start == Start.WithoutIndexFiles) Array.ForEach(Directory.GetFiles(test.LogPath, "*index"), File.Delete);
            test = Open(home);
            Abort(test, Segments * transactions);
        }

        using (test)
        {
            Assert.Equal(Segments, test.Log.SegmentCount);
            Assert.Equal(test.Log.LogEndOffset / 2, test.Log.AbortedTransactions(0, long.MaxValue).Count);
            return ReachableBytes.From(test.Store);
        }
    }

    // The usual store leads to the open files of other tests.
    private static TestLog Open(TestDirectory home) =>
        TestLog.Open(home.Path, Config, static path => new LocalFileStore(path) { OpenSegments = new(100), Mappings = null });

    private static void Abort(TestLog test, int sequence)
    {
        byte[] records = Batches.Produced(7, 0, sequence, transactional: true, timestampMs: 1_000 + sequence);
        Assert.Equal(ErrorCode.None, test.Append(records).Error);
        test.Log.Config = Config;
        Assert.Equal(ErrorCode.None, test.Append(Batches.Marker(commit: false, 7, 0), origin: AppendOrigin.Coordinator).Error);
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
    }

    private static void Settle(TestLog test)
    {
        for (int tick = 0; tick < 3; tick++)
        {
            test.WaitForLane();
            test.Log.Tick(TestLog.WallClockMs, idleMs: long.MaxValue);
        }

        test.WaitForLane();
    }
}
