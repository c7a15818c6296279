using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

public class RetentionTests
{
    [Fact]
    public void Old_segments_are_deleted_by_record_time_including_the_active_one()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150, RetentionMs = 1_000 });
        for (int at = 0; at < 5; at++)
        {
            test.Append(Batches.At(TestLog.WallClockMs + (at * 1_000), new string('x', 50)));
        }

        test.Log.UpdateHighWatermark(5);
        Assert.Equal(0, test.Log.DeleteOldSegments(TestLog.WallClockMs + 1_000));
        Assert.Equal(1, test.Log.DeleteOldSegments(TestLog.WallClockMs + 1_001));
        Assert.Equal(1, test.Log.LogStartOffset);
        Assert.Equal(4, test.Log.DeleteOldSegments(TestLog.WallClockMs + 100_000));
        Assert.Equal((5, 5), (test.Log.LogStartOffset, test.Log.LogEndOffset));
        Assert.Equal(5, test.Append(Batches.Of("next")).BaseOffset);
    }

    [Fact]
    public void A_new_segment_without_timestamps_is_not_deleted_for_the_age_of_the_next()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150, RetentionMs = 1_000 });
        foreach (long timestampMs in (long[])[-1, 1, 1]) test.Append(Batches.At(timestampMs, new string('x', 50)));
        test.Log.UpdateHighWatermark(3);

        Assert.Equal(0, test.Log.DeleteOldSegments(TestLog.WallClockMs));
    }

    [Theory]
    [InlineData(FutureSegment.ToleranceMs, false)]
    [InlineData(FutureSegment.ToleranceMs + 1, true)]
    public void A_timestamp_far_in_the_future_is_reported_while_it_holds_segments_back(long aheadMs, bool isReported)
    {
        const long NowMs = TestLog.WallClockMs + 1_001;
        using TestLog test =
            TestLog.Create(TestLog.Config() with { SegmentBytes = 150, RetentionMs = 1_000, TimestampAfterMaxMs = long.MaxValue });
        foreach (long timestampMs in (long[])[1, NowMs + aheadMs, 1])
        {
            test.Append(Batches.At(timestampMs, new string('x', 50)));
        }

        test.Log.UpdateHighWatermark(3);

        Assert.Equal(1, test.Log.DeleteOldSegments(NowMs));
        Assert.Equal(isReported ? new(1, 2, NowMs + aheadMs) : null, test.Log.FutureSegment);
        Assert.Equal(2, test.Log.DeleteOldSegments(NowMs + aheadMs + 1_001));
        Assert.Null(test.Log.FutureSegment);
    }

    [Fact]
    public void Nothing_above_the_high_watermark_is_deleted()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150, RetentionMs = 0 });
        for (int at = 0; at < 5; at++)
        {
            test.Append(Batches.Sized(50));
        }

        Assert.Equal(0, test.Log.DeleteOldSegments(TestLog.WallClockMs + 1));
        test.Log.UpdateHighWatermark(2);
        Assert.Equal(2, test.Log.DeleteOldSegments(TestLog.WallClockMs + 1));
    }

    [Fact]
    public void Size_is_kept_at_or_above_retention_bytes()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150 });
        for (int at = 0; at < 10; at++)
        {
            test.Append(Batches.Sized(50));
        }

        long one = test.Log.SizeBytes / 10;
        test.Log.UpdateHighWatermark(10);
        test.Log.Config = test.Log.Config with { RetentionBytes = one * 4 };
        Assert.Equal(6, test.Log.DeleteOldSegments(TestLog.WallClockMs));
        Assert.Equal(one * 4, test.Log.SizeBytes);
    }

    [Fact]
    public void Deleted_files_stay_with_the_largest_delay()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150, FileDeleteDelayMs = long.MaxValue });
        for (int at = 0; at < 2; at++) test.Append(Batches.Sized(50));
        test.Log.Flush();
        test.Log.UpdateHighWatermark(2);
        test.WaitForLane();
        Assert.True(test.Log.AdvanceLogStartOffset(1));
        Assert.Equal(1, test.Log.DeleteOldSegments(TestLog.WallClockMs));

        TestLog.Tick(test.Store, TestLog.WallClockMs + 61_000);

        Assert.Single(Directory.GetFiles(test.LogPath, "*.log.deleted"));
    }

    [Fact]
    public void Deleted_files_stay_for_the_delay_under_another_name()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 150, FileDeleteDelayMs = 60_000 });
        for (int at = 0; at < 4; at++)
        {
            test.Append(Batches.Sized(50));
        }

        test.Log.Flush();
        test.Log.UpdateHighWatermark(4);
        test.WaitForLane();
        Assert.True(test.Log.AdvanceLogStartOffset(2));
        Assert.False(test.Log.AdvanceLogStartOffset(5));
        Assert.Equal(ReadStatus.OutOfRange, test.Log.Read(1, 100, long.MaxValue, true).Status);
        Assert.Equal(2, test.Log.DeleteOldSegments(TestLog.WallClockMs));
        Assert.Equal(2, Directory.GetFiles(test.LogPath, "*.log.deleted").Length);
        Assert.Equal(2, Directory.GetFiles(test.LogPath, "*.log").Length);
        TestLog.Tick(test.Store, TestLog.WallClockMs + 59_999);
        Assert.Equal(2, Directory.GetFiles(test.LogPath, "*.log.deleted").Length);
        TestLog.Tick(test.Store, TestLog.WallClockMs + 61_000);
        Assert.Empty(TestDirectory.DeletedFiles(test.LogPath));
    }

    [Fact]
    public void A_log_start_inside_a_segment_survives_restarts()
    {
        using var home = new TestDirectory();
        using (TestLog test = TestLog.Open(home.Path))
        {
            test.Append(Batches.Of("a", "b", "c"));
            test.Log.UpdateHighWatermark(3);
            test.Log.AdvanceLogStartOffset(2);
            test.Store.Close(clean: true);
        }

        Assert.Equal("0\n1\ntopic 0 2\n", TestDirectory.CheckpointText(Path.Combine(home.Path, "log-start-offset-checkpoint")));
        using TestLog reopened = TestLog.Open(home.Path);
        Assert.Equal((2, 3, 3), (reopened.Log.LogStartOffset, reopened.Log.LogEndOffset, reopened.Log.HighWatermark));
        Assert.Equal([(2, "c")], TestLog.ReadAll(reopened.Log, 2));
        Assert.Equal(new EpochStart(0, 2), Assert.Single(reopened.Log.Epochs));
    }

    [Fact]
    public void Compacted_topics_lose_nothing_to_retention()
    {
        using TestLog test = TestLog.Create(
            TestLog.Config() with { SegmentBytes = 150, RetentionMs = 0, RetentionBytes = 0, IsDeleted = false, IsCompacted = false });
        for (int at = 0; at < 5; at++)
        {
            test.Append(Batches.Sized(50));
        }

        test.Log.UpdateHighWatermark(5);
        Assert.Equal(0, test.Log.DeleteOldSegments(TestLog.WallClockMs));
    }

    [Fact]
    public void Truncation_goes_back_to_a_batch_boundary_and_forgets_epochs()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 400 });
        for (int at = 0; at < 12; at++)
        {
            test.Append(Batches.Of($"{at}a", $"{at}b"), leaderEpoch: at / 4);
        }

        test.Log.UpdateHighWatermark(24);
        test.Log.TruncateTo(17, TestLog.WallClockMs);
        Assert.Equal(16, test.Log.LogEndOffset);
        Assert.Equal(16, test.Log.HighWatermark);
        Assert.Equal([new EpochStart(0, 0), new EpochStart(1, 8)], test.Log.Epochs);
        Assert.Equal(16, test.Append(Batches.Of("new"), leaderEpoch: 9).BaseOffset);
        Assert.Equal("new", TestLog.ReadAll(test.Log, 14)[^1].Value);
        test.Log.TruncateTo(100, TestLog.WallClockMs);
        Assert.Equal(17, test.Log.LogEndOffset);
    }

    [Fact]
    public void Nothing_below_the_log_start_is_the_last_stable_offset()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 300 });
        test.Append(Batches.Produced(7, 0, 0, transactional: true));
        for (int at = 0; at < 9; at++)
        {
            test.Append(Batches.Of($"value-{at}"));
        }

        test.Log.UpdateHighWatermark(10);
        Assert.Equal(0, test.Log.LastStableOffset);
        test.WaitForLane();
        Assert.True(test.Log.AdvanceLogStartOffset(5));
        Assert.Equal(5, test.Log.LastStableOffset);
        Assert.True(test.Log.DeleteOldSegments(TestLog.WallClockMs) > 0);
        Assert.Equal(5, test.Log.LastStableOffset);
        test.Append(Batches.Marker(commit: false, 7, 0), origin: ProducerState.AppendOrigin.Coordinator);
        Assert.Equal(5, test.Log.LastStableOffset);
        test.Log.UpdateHighWatermark(11);
        Assert.Equal(11, test.Log.LastStableOffset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_search_by_time_finds_the_first_record_at_or_above_the_log_start_that_matches(bool inOneSegment)
    {
        int[] times = [50, 10, 90, 20, 80, 30, 30, 70, 40, 60];
        using TestLog test = TestLog.Create(
            TestLog.Config() with { SegmentBytes = inOneSegment ? 100_000 : 200, IndexIntervalBytes = 70 });
        for (int at = 0; at < times.Length; at += 2)
        {
            var builder = new Protocol.Records.RecordBatchBuilder(new Protocol.Records.RecordBatchOptions());
            builder.Append(times[at], null, [1]);
            builder.Append(times[at + 1], null, [2]);
            test.Append(builder.Build());
        }

        test.Log.UpdateHighWatermark(times.Length);
        for (int start = 0; start < times.Length; start++)
        {
            Assert.True(test.Log.AdvanceLogStartOffset(start));
            for (int timestamp = 0; timestamp <= 100; timestamp += 5)
            {
                int expected = Array.FindIndex(times, start, time => time >= timestamp);
                Assert.Equal((start, timestamp, expected), (start, timestamp, test.Log.FindByTimestamp(timestamp)?.Offset ?? -1));
            }

            Assert.Equal((start, Array.IndexOf(times, times[start..].Max(), start)), (start, test.Log.MaxTimestamp()?.Offset ?? -1));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_segment_that_compaction_emptied_is_as_old_as_its_records_were(bool restarts)
    {
        LogConfig config =
            TestLog.Config() with { SegmentBytes = 200, IsCompacted = true, RetentionMs = 1_000, MinCleanableDirtyRatio = 0 };
        using var home = new TestDirectory();
        using (TestLog test = TestLog.Open(home.Path, config))
        {
            for (int at = 0; at < 6; at++)
            {
                test.Append(Keyed.At(TestLog.WallClockMs + at, "key", $"value-{at}{new string('x', 40)}"));
            }

            // The operating system has dated the files by its own clock, which is years ahead of the test's.
            DateTime written = DateTime.UnixEpoch.AddMilliseconds(TestLog.WallClockMs);
            foreach (string path in Directory.GetFiles(test.LogPath, "*.log")) File.SetLastWriteTimeUtc(path, written);
            test.Log.UpdateHighWatermark(6);
            Assert.True(test.Store.CleanNext(new Compaction.CleanerOptions(), TestLog.WallClockMs + 5_000));
            Assert.Contains(Directory.GetFiles(test.LogPath, "*.log"), path => new FileInfo(path).Length == 0);
            if (!restarts)
            {
                Expire(test);
            }

            test.Store.Close(clean: true);
        }

        using TestLog reopened = TestLog.Open(home.Path, config);
        Expire(reopened);

        static void Expire(TestLog test)
        {
            test.Log.DeleteOldSegments(TestLog.WallClockMs + 5_500);
            Assert.Equal((6, 6), (test.Log.LogStartOffset, test.Log.LogEndOffset));
        }
    }
}
