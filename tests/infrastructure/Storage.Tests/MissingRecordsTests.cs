using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Segments;
using static KafkaCompatBroker.Storage.Tests.DamagedLogs;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Files of a log are emptied or removed while its broker is down.</summary>
public sealed class MissingRecordsTests : IDisposable
{
    private const int RecordCount = 40;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 600, IndexIntervalBytes = 100 };

    private readonly TestDirectory _home = new();

    public void Dispose() => _home.Dispose();

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void A_segment_that_is_emptied_or_removed_is_damage_that_a_repair_fills(bool isRemoved, bool isFoundByRead, bool wasClean)
    {
        List<byte[]> batches = Write(step: 1);
        string[] lostInCrash = wasClean ? [] : [".kafka_cleanshutdown", "recovery-point-offset-checkpoint"];
        foreach (string name in lostInCrash) File.Delete(Path.Combine(_home.Path, name));
        string[] files = FilesOf(_home.Path, "*.log");
        long[] missing = [.. Enumerable.Range(BaseOffset(files[1]), BaseOffset(files[2]) - BaseOffset(files[1])).Select(at => (long)at)];
        if (isRemoved) File.Delete(files[1]);
        else File.WriteAllBytes(files[1], []);
        using TestLog test = TestLog.Open(_home.Path, Config);

        if (isFoundByRead) Assert.Equal(ReadStatus.Corrupt, test.Log.Read(missing[0], 1, long.MaxValue, atLeastOneBatch: true).Status);
        else test.Log.Damage.FindMissing(CancellationToken.None);

        DamagedRange range = Assert.Single(test.Log.Damage.Ranges);
        Assert.Equal((missing[0], missing[^1]), (range.FirstOffset, range.LastOffset));
        using (SegmentRepair repair = test.Log.Damage.BeginRepair(0, TestLog.WallClockMs)!)
        {
            foreach (long offset in missing) repair.Add(batches[(int)offset]);
            Assert.True(repair.TryCommit());
        }

        Assert.Empty(Unreadable(test.Log));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_removed_oldest_segment_is_damage_unless_Kafka_has_written_the_checkpoint(bool isFromKafka)
    {
        Write(step: 1);
        string[] files = FilesOf(_home.Path, "*.log");
        File.Delete(files[0]);
        if (isFromKafka) File.WriteAllText(Path.Combine(_home.Path, "log-start-offset-checkpoint"), "0\n0\n");
        using TestLog test = TestLog.Open(_home.Path, Config);

        test.Log.Damage.FindMissing(CancellationToken.None);

        Assert.Equal(isFromKafka ? BaseOffset(files[1]) : 0, test.Log.LogStartOffset);
        Assert.Equal(isFromKafka ? [] : [(0, BaseOffset(files[1]))], test.Log.Damage.Ranges.Select(ToOffsets));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void An_oldest_segment_that_is_missing_after_a_crash_is_damage_too(bool isCompacted, bool isLoadedAsTiered)
    {
        Write(step: 1);
        File.Delete(Path.Combine(_home.Path, ".kafka_cleanshutdown"));
        File.Delete(Path.Combine(_home.Path, "recovery-point-offset-checkpoint"));
        string[] files = FilesOf(_home.Path, "*.log");
        File.Delete(files[0]);
        LogConfig config = Config with { IsCompacted = isCompacted };
        using TestLog test = TestLog.Open(_home.Path, isLoadedAsTiered ? config with { Tiering = new() } : config);

        test.Log.FinishLoad(config);

        Assert.Equal((0, RecordCount), (test.Log.LogStartOffset, test.Log.LogEndOffset));
        Assert.Equal([(0, BaseOffset(files[1]))], test.Log.Damage.Ranges.Select(ToOffsets));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_segment_that_a_compacted_log_has_lost_is_damage_at_every_start(bool isRemoved, bool wasClean)
    {
        Write(step: 2);
        string[] lostInCrash = wasClean ? [] : [".kafka_cleanshutdown", "recovery-point-offset-checkpoint"];
        foreach (string name in lostInCrash) File.Delete(Path.Combine(_home.Path, name));
        string[] files = FilesOf(_home.Path, "*.log");
        if (isRemoved) Array.ForEach(FilesOf(_home.Path, $"{BaseOffset(files[1]):d20}.*"), File.Delete);
        else File.WriteAllBytes(files[1], []);

        for (int start = 0; start < 2; start++)
        {
            using TestLog test = TestLog.Open(_home.Path, Config with { IsCompacted = true });
            Assert.Equal([(BaseOffset(files[1]), BaseOffset(files[2]))], test.Log.Damage.Ranges.Select(ToOffsets));
            test.Store.Close(clean: true);
        }
    }

    [Fact]
    public void Recovery_keeps_the_leader_epoch_of_a_segment_that_was_emptied()
    {
        Write(step: 1);
        File.Delete(Path.Combine(_home.Path, ".kafka_cleanshutdown"));
        File.Delete(Path.Combine(_home.Path, "recovery-point-offset-checkpoint"));
        File.WriteAllBytes(FilesOf(_home.Path, "*.log")[0], []);

        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.NotEqual(-1, test.Log.EpochOf(0));
    }

    [Fact]
    public void A_remote_part_that_was_given_up_while_the_broker_was_down_is_no_damage()
    {
        Write(step: 1);
        string[] files = FilesOf(_home.Path, "*.log");
        File.Delete(files[0]);
        using TestLog test = TestLog.Open(_home.Path, Config with { Tiering = new() });

        test.Log.FinishLoad(Config with { DeletesRemoteOnDisable = true });

        Assert.Equal((BaseOffset(files[1]), false), (test.Log.LogStartOffset, test.Log.Damage.IsKnown));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_empty_file_of_a_lost_segment_stays_damage_in_a_compacted_log(int lost)
    {
        Write(step: 1);
        string[] files = FilesOf(_home.Path, "*.log");
        Array.ForEach(FilesOf(_home.Path, $"{BaseOffset(files[lost]):d20}.{(lost == 0 ? "*" : "index")}"), File.Delete);
        if (lost > 0) File.WriteAllBytes(files[lost], []);

        for (int start = 0; start < 3; start++)
        {
            using TestLog test = TestLog.Open(_home.Path, Config with { IsCompacted = true });
            test.Log.FinishLoad(test.Log.Config);
            Assert.Equal([(BaseOffset(files[lost]), BaseOffset(files[lost + 1]))], test.Log.Damage.Ranges.Select(ToOffsets));
            test.Store.Close(clean: true);
        }
    }

    [Fact]
    public void A_segment_that_a_smaller_copy_replaces_is_kept_and_the_log_is_compacted_again_also_after_a_kill()
    {
        Write(step: 1);
        File.WriteAllText(Path.Combine(_home.Path, "cleaner-offset-checkpoint"), "0\n1\ntopic 0 30\n");
        string second = FilesOf(_home.Path, "*.log")[1];
        byte[] replaced = File.ReadAllBytes(second);
        using (TestLog killed = TestLog.Open(_home.Path, Config with { IsCompacted = true }))
        {
            killed.Log.UpdateHighWatermark(RecordCount);
            using SegmentRepair copy =
                killed.Log.Damage.BeginCopy(killed.Log.Damage.ListStableSegments(TestLog.WallClockMs)[1], TestLog.WallClockMs)!;
            Assert.True(copy.TryCommit());
        }

        using TestLog test = TestLog.Open(_home.Path, Config with { IsCompacted = true });

        Assert.Equal(BaseOffset(second), test.Log.CleanedUpTo);
        string kept = Assert.Single(test.Store.Directories[0].Kept.Strays).Path;
        Assert.Equal(replaced, File.ReadAllBytes(Path.Combine(kept, Path.GetFileName(second))));
    }

    [Theory]
    [InlineData("retention")]
    [InlineData("DeleteRecords")]
    [InlineData("a later start of the leader")]
    public async Task A_crash_right_after_a_deletion_neither_undoes_it_nor_reports_damage(string cause)
    {
        Write(step: 1);
        long start;
        using (TestLog killed = TestLog.Open(_home.Path, Config with { IsDeleted = true, RetentionBytes = 1_000 }))
        {
            killed.Log.UpdateHighWatermark(RecordCount);
            if (cause == "retention") killed.Log.DeleteOldSegments(TestLog.WallClockMs);
            else if (cause == "DeleteRecords") killed.Log.AdvanceLogStartOffset(RecordCount / 2);
            else killed.Log.TruncateFullyAndStartAt(2 * RecordCount, TestLog.WallClockMs);
            if (cause == "DeleteRecords") Assert.Equal(ErrorCode.None, await killed.Log.RecordLogStartAsync());
            start = killed.Log.LogStartOffset;
        }

        using TestLog test = TestLog.Open(_home.Path, Config);
        test.Log.Damage.FindMissing(CancellationToken.None);

        Assert.True(start > 0);
        Assert.Equal((start, false), (test.Log.LogStartOffset, test.Log.Damage.IsKnown));
    }

    [Fact]
    public void An_emptied_segment_does_not_hold_back_the_retention_of_later_ones()
    {
        Write(step: 1);

        // The operating system has dated the files by its own clock, which is years ahead of the test's.
        DateTime written = DateTime.UnixEpoch.AddMilliseconds(TestLog.WallClockMs);
        foreach (string path in FilesOf(_home.Path, "*.log")) File.SetLastWriteTimeUtc(path, written);
        string oldest = FilesOf(_home.Path, "*.log")[0];
        File.WriteAllBytes(oldest, []);
        long laterMs = TestLog.WallClockMs + 100_000;
        File.SetLastWriteTimeUtc(oldest, DateTimeOffset.FromUnixTimeMilliseconds(laterMs).UtcDateTime);
        using TestLog test = TestLog.Open(_home.Path, Config with { IsDeleted = true, RetentionMs = 1_000 });
        test.Log.UpdateHighWatermark(RecordCount);

        test.Log.DeleteOldSegments(laterMs);

        Assert.Equal(RecordCount, test.Log.LogStartOffset);
    }

    [Theory]
    [InlineData(RecordCount - 1, RecordBatchLayout.Length - 1, 0x40)]
    [InlineData(RecordCount - 1, 1, 0x01)]
    [InlineData(RecordCount - 3, RecordBatchLayout.PartitionLeaderEpoch + 2, 0x01)]
    public void A_damaged_header_of_a_batch_that_a_kill_left_unflushed_costs_no_record(int offset, int byteInBatch, int mask)
    {
        LogConfig oneSegment = TestLog.Config();
        using (TestLog killed = TestLog.Open(_home.Path, oneSegment))
        {
            for (int index = 0; index < RecordCount; index++) killed.Append(Batches.Of($"{index}"));
            killed.Store.BeginRun(brokerEpoch: 6);
        }

        // Without a record of the run, as on Windows, a kill cannot be told from a power loss.
        bool isKnownAsKill = File.Exists(Path.Combine(_home.Path, ".kafka_running"));
        Flip(_home.Path, offset, byteInBatch, mask);
        using TestLog test = TestLog.Open(_home.Path, oneSegment);

        Assert.Equal(isKnownAsKill ? RecordCount : offset, test.Log.LogEndOffset);
        Assert.Equal(isKnownAsKill ? [(offset, offset + 1)] : [], test.Log.Damage.Ranges.Select(ToOffsets));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Unflushed_batches_are_not_cut_because_their_leader_epoch_goes_back(int count)
    {
        using (TestLog killed = TestLog.Open(_home.Path, TestLog.Config()))
        {
            foreach (int epoch in (int[])[7, 7, .. Enumerable.Repeat(2, count)]) killed.Append(Batches.Of("a"), epoch);
        }

        using TestLog test = TestLog.Open(_home.Path, TestLog.Config());

        Assert.Equal((2 + count, 7), (TestLog.ReadAll(test.Log, 0).Count, test.Log.HighestEpoch));
    }

    [Fact]
    public void A_clean_shutdown_does_not_count_when_the_checkpoints_are_gone_with_the_logs()
    {
        Write(step: 1);
        Directory.Delete(Path.Combine(_home.Path, "topic-0"), recursive: true);
        Array.ForEach(Directory.GetFiles(_home.Path, "*-checkpoint"), File.Delete);

        using TestLog test = TestLog.Open(_home.Path, Config);

        Assert.Equal(-1, test.Store.Directories[0].PreviousBrokerEpoch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_gaps_of_a_log_that_was_compacted_once_are_no_damage(bool isFromKafka)
    {
        Write(step: 2);
        if (isFromKafka) File.Delete(Assert.Single(FilesOf(_home.Path, LogMark.Gaps)));
        using TestLog test = TestLog.Open(_home.Path, Config);

        test.Log.Damage.FindMissing(CancellationToken.None);

        Assert.False(test.Log.Damage.IsKnown);
        Assert.Equal(RecordCount, TestLog.ReadAll(test.Log, 0).Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_that_has_lost_its_end_is_incomplete_at_every_start_until_it_is_whole(bool isDirectoryRemoved)
    {
        List<byte[]> batches = Write(step: 1);
        if (isDirectoryRemoved) Directory.Delete(Path.Combine(_home.Path, "topic-0"), recursive: true);
        else File.Delete(FilesOf(_home.Path, "*.log")[^1]);

        for (int start = 0; start < 2; start++)
        {
            using TestLog test = TestLog.Open(_home.Path, Config);
            Assert.Equal(RecordCount, test.Store.Incomplete.FormerEnds[TestLog.Partition]);
            Assert.Equal(start == 0 ? -1 : 7, test.Store.Directories[0].PreviousBrokerEpoch);
            if (start == 1) batches[(int)test.Log.LogEndOffset..].ForEach(batch => test.Log.AppendFromLeader(batch, TestLog.WallClockMs));
            test.Store.Close(clean: true, brokerEpoch: 7);
        }

        using TestLog whole = TestLog.Open(_home.Path, Config);
        Assert.True(whole.Store.Incomplete.IsEmpty);
    }

    private static (long, long) ToOffsets(DamagedRange range) => (range.FirstOffset, range.NextOffset);

    private static int BaseOffset(string path) => int.Parse(Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture);

    // As a follower, so that the offsets may have gaps.
    private List<byte[]> Write(int step)
    {
        using TestLog test = TestLog.Open(_home.Path, Config);
        List<byte[]> batches = [];
        for (int index = 0; index < RecordCount; index++)
        {
            byte[] batch = Keyed.Batch($"key-{index}", $"value-{index}");
            RecordBatchEdit.SetBaseOffset(batch, index * step);
            RecordBatchEdit.SetPartitionLeaderEpoch(batch, 0);
            Assert.Equal(ErrorCode.None, test.Log.AppendFromLeader(batch, TestLog.WallClockMs).Error);
            batches.Add(batch);
        }

        test.Store.Close(clean: true, brokerEpoch: 6);
        return batches;
    }
}
