using KafkaCompatBroker.Storage.Compaction;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class LateRecordsTests
{
    private const long Day = 24 * 3600_000L;
    private const long Now = TestLog.WallClockMs;

    private static readonly LogConfig Config = TestLog.Config() with { RetentionMs = 7 * Day, SegmentBytes = 150 };

    [Theory]
    [InlineData(30, 7, 7)]
    [InlineData(6, 7, 1)]
    [InlineData(0, 7, 7)]
    [InlineData(30, 8, -22)]
    [InlineData(30, 6, -24)]
    public void With_the_default_retention_a_segment_that_was_too_old_when_written_ages_from_then(int age, int retention, int daysLeft)
    {
        using TestLog test = Written(Config with { RetentionMs = retention * Day }, Now - (age * Day));

        Assert.Equal(0, test.Log.DeleteOldSegments(Now + (daysLeft * Day)));
        Assert.Equal(3, test.Log.DeleteOldSegments(Now + (daysLeft * Day) + 1));
    }

    [Fact]
    public void A_lower_retention_frees_the_disk_of_a_replica_that_has_just_copied_old_records()
    {
        using TestLog test = Written(Config, Now - (30 * Day));
        Assert.Equal(0, test.Log.DeleteOldSegments(Now));
        test.Store.Close(clean: true);

        using TestLog lowered = TestLog.Open(test.Path, Config with { RetentionMs = Day });
        lowered.Log.UpdateHighWatermark(3);

        Assert.Equal(3, lowered.Log.DeleteOldSegments(Now));
    }

    [Fact]
    public void A_restart_does_not_renew_them()
    {
        using TestLog test = Written(Config, Now - (30 * Day));
        test.Kill();

        using TestLog restarted = TestLog.Open(test.Path, Config);
        restarted.Log.UpdateHighWatermark(3);

        Assert.Equal(0, restarted.Log.DeleteOldSegments(Now));
        Assert.All(Directory.GetFiles(test.LogPath, "*.log"), static segment =>
            Assert.Equal(DateTime.UnixEpoch.AddMilliseconds(Now), File.GetLastWriteTimeUtc(segment)));
    }

    [Fact]
    public void A_file_that_is_dated_in_the_future_holds_nothing_back()
    {
        using TestLog test = Written(Config, Now - (30 * Day), writtenMs: Now + Day);

        Assert.Equal(3, test.Log.DeleteOldSegments(Now));
    }

    [Fact]
    public void Compaction_keeps_the_time_of_writing()
    {
        using TestLog test = Written(Config with { IsCompacted = true }, Now - (30 * Day));

        Assert.True(test.Store.CleanNext(new CleanerOptions(), Now));

        Assert.Equal(0, test.Log.DeleteOldSegments(Now + (7 * Day)));
        test.Log.DeleteOldSegments(Now + (7 * Day) + 1);
        Assert.Equal(3, test.Log.LogStartOffset);
    }

    private static TestLog Written(LogConfig config, long timestampMs, long writtenMs = Now)
    {
        TestLog test = TestLog.Create(config);
        for (int at = 0; at < 3; at++) test.Append(Keyed.At(timestampMs, $"key-{at}", new string('x', 50)));
        test.Log.UpdateHighWatermark(3);
        foreach (string segment in Directory.GetFiles(test.LogPath, "*.log"))
        {
            File.SetLastWriteTimeUtc(segment, DateTime.UnixEpoch.AddMilliseconds(writtenMs));
        }

        return test;
    }
}
