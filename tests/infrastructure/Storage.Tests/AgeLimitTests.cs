using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class AgeLimitTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const long Now = TestLog.WallClockMs;

    // Each batch gets a segment of its own.
    private static readonly LogConfig Config = TestLog.Config() with { RetentionMs = 7 * Day, SegmentBytes = 150 };
    private static readonly long[] Periods = [0, 1_000, Hour, Day, (7 * Day) - 1, 7 * Day, (7 * Day) + 1, 14 * Day, 30 * Day, 400 * Day];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 40)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_record_stays_for_the_retention_after_its_timestamp_and_for_up_to_a_week_after_its_acceptance(int seed)
    {
        Random random = new(seed);
        long retentionMs = random.GetItems(Periods, 1)[0];
        LogConfig config = Config with { RetentionMs = retentionMs, IsCompacted = seed % 4 == 2 };
        using TestLog written = TestLog.Create(config);
        List<long> expiriesMs = [];
        long nowMs = Now;
        for (int count = 0; count < 6; count++)
        {
            nowMs += random.GetItems(Periods, 1)[0] / 4;
            long timestampMs = nowMs - random.GetItems(Periods, 1)[0];
            Append(written, timestampMs, nowMs);
            expiriesMs.Add(Math.Max(timestampMs + retentionMs, nowMs + Math.Min(retentionMs, 7 * Day)));
        }

        if (config.IsCompacted) Assert.True(written.Store.CleanNext(new CleanerOptions(), nowMs));
        using TestLog? other = (seed % 4) switch { 0 => Copy(written, config, nowMs), 1 or 2 => Restart(written, config), _ => null };
        PartitionLog log = (other ?? written).Log;
        foreach (long atMs in expiriesMs.SelectMany(static ms => (long[])[ms, ms + 1]).Where(ms => ms >= nowMs).Order())
        {
            log.DeleteOldSegments(atMs);
            Assert.Equal(expiriesMs.TakeWhile(ms => ms < atMs).Count(), log.LogStartOffset);
        }
    }

    [Fact]
    public void A_lower_retention_frees_the_disk_of_a_replica_that_has_just_copied_old_records()
    {
        LogConfig month = Config with { RetentionMs = 30 * Day };
        using TestLog leader = Written(month, Now - (20 * Day), writtenMs: Now - (20 * Day));
        using TestLog follower = Copy(leader, month, Now);
        Assert.Equal(0, follower.Log.DeleteOldSegments(Now));

        using TestLog lowered = Restart(follower, Config);

        Assert.Equal(3, lowered.Log.DeleteOldSegments(Now));
    }

    [Theory]
    [InlineData(6 * Day, 0, Day)]
    [InlineData(30 * Day, 0, 7 * Day)]
    [InlineData((7 * Day) + 300_000, 0, 7 * Day)]
    [InlineData(36 * Day, 30 * Day, Day)]
    public void Without_the_sources_time_a_copy_goes_by_timestamps_unless_they_are_past_the_retention(long ageMs, long pauseMs, long leftMs)
    {
        LogConfig config = Config with { RetentionPause = new(Now - pauseMs, Now) };
        using TestLog source = Written(config, Now - ageMs);
        using TestLog copy = Copy(source, config, Now, knowsTime: false);

        Assert.Equal(0, copy.Log.DeleteOldSegments(Now + leftMs));
        Assert.Equal(3, copy.Log.DeleteOldSegments(Now + leftMs + 1));
    }

    [Theory]
    [InlineData(5, 1, -5, 2)]
    [InlineData(30, 20, -1_000, 0)]
    [InlineData(20_000, 5, -5, 0)]
    public void Only_a_start_that_leads_into_the_retention_without_a_pause_is_not_late(int first, int second, int third, int deleted)
    {
        using TestLog source = TestLog.Create(Config);
        foreach (int minutesPast in (int[])[first, second, third]) Append(source, Now - (7 * Day) - (minutesPast * 60_000L), Now);

        using TestLog copy = Copy(source, Config, Now, knowsTime: false);

        Assert.Equal(deleted, copy.Log.DeleteOldSegments(Now));
    }

    [Fact]
    public void A_copy_does_not_renew_late_records_by_putting_newer_ones_into_their_segment()
    {
        using TestLog source = TestLog.Create(Config);
        foreach (long writtenMs in (long[])[Now - (6 * Day), Now]) Append(source, writtenMs / 1000, writtenMs);

        using TestLog copy = Copy(source, Config with { SegmentBytes = 1 << 20 }, Now);

        copy.Log.DeleteOldSegments(Now + Day + 1);
        Assert.Equal(1, copy.Log.LogStartOffset);
    }

    [Fact]
    public void An_estimate_replaces_an_earlier_one_but_not_the_time_of_records_that_arrived_in_sync()
    {
        LogConfig large = Config with { SegmentBytes = 1 << 20, SegmentMs = 100 * Day };
        using TestLog source = TestLog.Create(Config);
        foreach (long ageMs in (long[])[30 * Day, 6 * Day]) Append(source, Now - ageMs, Now);
        using TestLog estimated = Copy(source, large, Now, knowsTime: false);
        using TestLog inSync = TestLog.Create(large);
        inSync.Log.AppendFromLeader(TestLog.ReadBytes(source.Log, 0, 1), Now - Day);
        inSync.Log.AppendFromLeader(TestLog.ReadBytes(source.Log, 1, 1), Now, acceptedMs: LogSlice.UnknownMs);
        inSync.Log.UpdateHighWatermark(2);

        Assert.Equal(1, estimated.Log.DeleteOldSegments(Now + Day + 1));
        Assert.Equal(0, inSync.Log.DeleteOldSegments(Now + (6 * Day)));
        Assert.Equal(1, inSync.Log.DeleteOldSegments(Now + (6 * Day) + 1));
    }

    [Fact]
    public void Records_that_are_too_old_for_an_ordinary_segment_keep_their_estimate_beside_newer_ones()
    {
        LogConfig large = Config with { SegmentBytes = 1 << 20 };
        using TestLog source = TestLog.Create(Config);
        foreach (long ageMs in (long[])[30 * Day, 6 * Day]) Append(source, Now - ageMs, Now);

        using TestLog copy = Copy(source, large, Now, knowsTime: false);

        Assert.Equal(0, copy.Log.DeleteOldSegments(Now + (6 * Day)));
        Assert.NotEqual(0, copy.Log.DeleteOldSegments(Now + (7 * Day) + 1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Cutting_off_the_end_of_a_segment_does_not_renew_it(bool isTorn)
    {
        LogConfig large = Config with { SegmentBytes = 1 << 20 };
        using TestLog test = Written(large, Now - (30 * Day));
        string path = Assert.Single(Directory.GetFiles(test.LogPath, "*.log"));
        if (!isTorn) test.Log.TruncateTo(2, Now);
        test.Kill();
        if (isTorn)
        {
            File.WriteAllBytes(path, File.ReadAllBytes(path)[..^5]);
            Date(path, Now);
        }

        using TestLog restarted = TestLog.Open(test.Path, large);

        Assert.Equal(2, restarted.Log.LogEndOffset);
        Assert.Equal(DateTime.UnixEpoch.AddMilliseconds(Now), File.GetLastWriteTimeUtc(path));
    }

    [Theory]
    [InlineData(Hour, 400 * Day, false, Hour)]
    [InlineData(7 * Day, 400 * Day, false, 7 * Day)]
    [InlineData(20 * Day, 400 * Day, false, 7 * Day)]
    [InlineData(7 * Day, 400 * Day, true, 7 * Day)]
    [InlineData(7 * Day, 5 * Hour, false, (7 * Day) + (5 * Hour))]
    [InlineData(7 * Day, 5 * Hour, true, (7 * Day) + (5 * Hour))]
    public void Files_that_are_dated_in_the_future_stay_from_when_that_was_noticed_until_their_date_is_plausible(
        long retentionMs, long aheadMs, bool compacts, long keptMs)
    {
        LogConfig config = Config with { RetentionMs = retentionMs, IsCompacted = compacts };
        using TestLog test = Written(config, Now - (30 * Day), writtenMs: Now + aheadMs);

        Assert.Equal(0, test.Log.DeleteOldSegments(Now));
        if (compacts) Assert.True(test.Store.CleanNext(new CleanerOptions(), Now + Hour));
        Assert.Equal(0, test.Log.DeleteOldSegments(Now + keptMs));
        Assert.All(
            Directory.GetFiles(test.LogPath, "*.log").Where(static path => new FileInfo(path).Length > 0),
            path => Assert.Equal(DateTime.UnixEpoch.AddMilliseconds(Now + aheadMs), File.GetLastWriteTimeUtc(path)));

        test.Log.DeleteOldSegments(Now + keptMs + 1);
        Assert.Equal(3, test.Log.LogStartOffset);
    }

    [Fact]
    public void Steady_writes_with_seconds_for_timestamps_do_not_keep_a_segment_forever()
    {
        using TestLog test = TestLog.Create(Config with { SegmentBytes = 1 << 20 });
        for (int day = 0; day < 30; day++)
        {
            long nowMs = Now + (day * Day);
            Append(test, nowMs / 1000, nowMs);
            test.Log.DeleteOldSegments(nowMs);
            Assert.InRange(test.Log.LogEndOffset - test.Log.LogStartOffset, Math.Min(day + 1, 8), 16);
        }
    }

    private static TestLog Written(LogConfig config, long timestampMs, long writtenMs = Now)
    {
        TestLog test = TestLog.Create(config);
        for (int at = 0; at < 3; at++) Append(test, timestampMs, writtenMs);
        return test;
    }

    // The file gets the time that the operating system would give it.
    private static void Append(TestLog test, long timestampMs, long nowMs)
    {
        byte[] batch = Keyed.At(timestampMs, $"key-{test.Log.LogEndOffset}", new string('x', 50));
        test.Log.Append(batch, new AppendContext(0, AppendOrigin.Client, nowMs));
        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
        Date(Directory.GetFiles(test.LogPath, "*.log").Max(StringComparer.Ordinal)!, nowMs);
    }

    private static void Date(string path, long ms) => File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddMilliseconds(ms));

    private static TestLog Restart(TestLog test, LogConfig config)
    {
        test.Kill();
        TestLog restarted = TestLog.Open(test.Path, config);
        restarted.Log.UpdateHighWatermark(restarted.Log.LogEndOffset);
        return restarted;
    }

    private static TestLog Copy(TestLog source, LogConfig config, long nowMs, bool knowsTime = true)
    {
        TestLog copy = TestLog.Create(config);
        while (copy.Log.LogEndOffset < source.Log.LogEndOffset)
        {
            LogSlice slice = source.Log.Read(copy.Log.LogEndOffset, 1, long.MaxValue, atLeastOneBatch: true);
            using (slice.Lease)
            {
                copy.Log.AppendFromLeader(slice.Memory, nowMs, acceptedMs: knowsTime ? slice.ReadAcceptedMs() : LogSlice.UnknownMs);
            }
        }

        copy.Log.UpdateHighWatermark(copy.Log.LogEndOffset);
        return copy;
    }
}
