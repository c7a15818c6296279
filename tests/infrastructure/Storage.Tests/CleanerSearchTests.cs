using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>How the cleaner finds its work among many logs.</summary>
public sealed class CleanerSearchTests : IDisposable
{
    private const long Now = TestLog.WallClockMs;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 100, IsCompacted = true, MinCleanableDirtyRatio = 0 };

    private readonly TestLog _test = TestLog.Create(Config);

    public void Dispose() => _test.Dispose();

    [Fact]
    public void One_search_serves_all_logs_that_are_due()
    {
        PartitionLog[] logs = DirtyLogs(5);

        for (int round = 0; round < logs.Length; round++) Assert.True(CleanNext(Now - 100 + round));

        Assert.Equal(100, _test.Store.CleanerSearch.AgeMs);
        Assert.All(logs, static log => Assert.Equal(log.ActiveSegmentBaseOffset, log.CleanedUpTo));
        Assert.False(CleanNext(Now));
    }

    [Theory]
    [InlineData(60_000)]
    [InlineData(-60_000)]
    public void A_log_that_has_become_the_dirtiest_does_not_wait_for_all_that_were_found_before(long laterMs)
    {
        PartitionLog[] earlier = DirtyLogs(5);
        foreach (PartitionLog _ in earlier) Assert.True(CleanNext(Now));
        Array.ForEach(earlier, Dirty);
        Assert.True(CleanNext(Now));
        Dirty(_test.Log);

        Assert.True(CleanNext(Now + laterMs));

        Assert.Equal(_test.Log.ActiveSegmentBaseOffset, _test.Log.CleanedUpTo);
    }

    [Fact]
    public void A_busy_log_does_not_wait_for_all_small_ones_that_are_dirtier()
    {
        Dirty(_test.Log);
        Assert.True(CleanNext(Now));
        for (int round = 0; round < 3; round++) Dirty(_test.Log);
        PartitionLog[] small = DirtyLogs(5);

        Assert.True(CleanNext(Now + 60_000) && CleanNext(Now + 60_000));

        Assert.Equal(_test.Log.ActiveSegmentBaseOffset, _test.Log.CleanedUpTo);
        Assert.Single(small, static log => log.CleanedUpTo > 0);
    }

    [Fact]
    public void A_log_that_is_no_longer_due_at_its_turn_is_left_alone()
    {
        PartitionLog[] logs = DirtyLogs(3);
        Assert.True(CleanNext(Now));
        PartitionLog[] waiting = Array.FindAll(logs, static log => log.CleanedUpTo <= 0);
        waiting[0].Config = Config with { IsCompacted = false };
        waiting[1].Config = Config with { MinCompactionLagMs = 3_600_000 };

        Assert.False(CleanNext(Now));
    }

    private static void Dirty(PartitionLog log)
    {
        for (int at = 0; at < 3; at++) log.Append(Keyed.At(Now, "key", "value"), new AppendContext(0, AppendOrigin.Client, Now));
        log.UpdateHighWatermark(log.LogEndOffset);
    }

    private PartitionLog[] DirtyLogs(int count)
    {
        PartitionLog[] logs =
            [.. Enumerable.Range(1, count).Select(index => _test.Store.GetOrCreate(new("topic", index), TestLog.TopicId, Config))];
        Array.ForEach(logs, Dirty);
        return logs;
    }

    private bool CleanNext(long wallClockMs) => _test.Store.CleanNext(new CleanerOptions(), wallClockMs);
}
