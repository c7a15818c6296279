using KafkaCompatBroker.Protocol.Records;
using static KafkaCompatBroker.Storage.Tests.DamagedLogs;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Flushed batches are never cut because of damage before them, and what recovery cuts is set aside.</summary>
public class DamageRecoveryTests
{
    private const int RecordCount = 60;

    private static readonly LogConfig OneSegment = TestLog.Config() with { IndexIntervalBytes = 200 };
    private static readonly LogConfig ManySegments = OneSegment with { SegmentBytes = 1_000 };

    [Fact]
    public void A_damaged_header_in_an_old_segment_costs_one_batch_after_a_read_and_a_kill()
    {
        using var home = new TestDirectory();
        Write(home.Path, ManySegments, clean: true);
        Flip(home.Path, 6, RecordBatchLayout.Magic, 64);
        using (TestLog test = TestLog.Open(home.Path, ManySegments))
        {
            Assert.Equal([6, 7], Unreadable(test.Log));
            TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
            Assert.EndsWith($" {RecordCount}\n", TestDirectory.CheckpointText(Path.Combine(home.Path, "recovery-point-offset-checkpoint")));
        }

        using TestLog reopened = TestLog.Open(home.Path, ManySegments);
        Assert.Equal(RecordCount, reopened.Log.LogEndOffset);
        Assert.Equal([6, 7], Unreadable(reopened.Log));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Any_flipped_bit_in_a_flushed_batch_of_the_last_segment_costs_that_batch_alone(long offset)
    {
        using var home = new TestDirectory();
        Write(home.Path, OneSegment, clean: false);
        (string path, int position) = Locate(home.Path, offset);
        byte[] original = File.ReadAllBytes(path);
        using TestDirectory damaged = TestDirectory.CrashImageOf(home.Path, inMemory: true);
        for (int bit = 0; bit < (RecordBatchLayout.Records + 2) * 8; bit++)
        {
            byte[] bytes = [.. original];
            bytes[position + (bit / 8)] ^= (byte)(1 << (bit % 8));
            File.WriteAllBytes(FilesOf(damaged.Path, "*.log").Single(), bytes);
            using TestLog test = TestLog.Open(damaged.Path, OneSegment);
            List<long> unreadable = Unreadable(test.Log);
            Assert.True(test.Log.LogEndOffset == RecordCount, $"bit {bit}: the log ends at {test.Log.LogEndOffset}");
            Assert.True(unreadable.SequenceEqual([offset, offset + 1]), $"bit {bit}: {string.Join(',', unreadable)}");
            Assert.Equal(3, test.Log.LatestEpoch);
        }
    }

    [Fact]
    public void Damage_in_the_last_segment_stays_contained_through_several_kills()
    {
        using var home = new TestDirectory();
        Write(home.Path, OneSegment, clean: true);
        Flip(home.Path, 20, RecordBatchLayout.Length, 1);
        File.Delete(FilesOf(home.Path, "*.index").Single());
        for (int start = 0; start < 3; start++)
        {
            using TestLog test = TestLog.Open(home.Path, OneSegment);
            Assert.Equal(RecordCount + start, test.Append(Batches.Of("next"), leaderEpoch: 3).BaseOffset);
            Assert.Equal([20, 21], Unreadable(test.Log));
            TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
        }
    }

    [Fact]
    public void A_zeroed_block_in_a_segment_without_index_costs_the_batches_that_it_touches()
    {
        using var home = new TestDirectory();
        Write(home.Path, ManySegments, clean: true);
        (string path, int position) = Locate(home.Path, 4);
        Overwrite(path, position + 30, new byte[Locate(home.Path, 8).Position - position]);
        File.Delete(FilesOf(home.Path, "*.index")[0]);
        using TestLog test = TestLog.Open(home.Path, ManySegments);
        Assert.Equal([4, 5, 6, 7, 8, 9], Unreadable(test.Log));
        Assert.Equal(12, test.Log.FindByTimestamp(1_012)?.Offset);
    }

    [Theory]
    [InlineData(RecordBatchLayout.Length)]
    [InlineData(RecordBatchLayout.Crc)]
    public void A_batch_inside_a_record_of_a_damaged_batch_does_not_become_part_of_the_log(int damagedByte)
    {
        using var home = new TestDirectory();
        using (TestLog test = TestLog.Open(home.Path, OneSegment))
        {
            var builder = new RecordBatchBuilder(new RecordBatchOptions());
            builder.Append(1_000, null, Batches.Assigned(Batches.Of("inner"), 1, 0));
            builder.Append(1_000, null, "second"u8.ToArray());
            test.Append(builder.Build());
            test.Append(Batches.Of("after"));
            test.Store.Close(clean: true);
        }

        Flip(home.Path, 0, damagedByte, 1);
        using TestLog reopened = TestLog.Open(home.Path, OneSegment);
        Assert.Equal([0, 1], Unreadable(reopened.Log));
        Assert.Equal([(2, "after")], TestLog.ReadAll(reopened.Log, 2));
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(8, 6)]
    [InlineData(7, 6)]
    public void A_truncation_behind_unnoticed_damage_keeps_the_batches_before_its_offset(long offset, long expectedEnd)
    {
        using TestLog test = TestLog.Create(TestLog.Config());
        Fill(test);
        Flip(test.Path, 6, RecordBatchLayout.Magic, 64);
        test.Log.TruncateTo(offset, TestLog.WallClockMs);
        Assert.Equal(expectedEnd, test.Log.LogEndOffset);
        Assert.Equal(expectedEnd, test.Append(Batches.Of("next"), leaderEpoch: 3).BaseOffset);
        Assert.Equal(expectedEnd > 6 ? [6, 7] : [], Unreadable(test.Log));
    }

    [Fact]
    public void The_checkpoint_does_not_vouch_for_what_is_appended_after_a_truncation()
    {
        using var home = new TestDirectory();
        Write(home.Path, OneSegment, clean: true);
        using (TestLog test = TestLog.Open(home.Path, OneSegment))
        {
            test.Log.TruncateTo(10, TestLog.WallClockMs);
            Fill(test);
        }

        Flip(home.Path, 20, RecordBatchLayout.Records, 1);
        using TestLog reopened = TestLog.Open(home.Path, OneSegment);
        Assert.Equal(20, reopened.Log.LogEndOffset);
    }

    [Fact]
    public void A_truncation_of_the_metadata_log_before_the_other_logs_are_loaded_leaves_their_recovery_points()
    {
        using var home = new TestDirectory();
        Write(home.Path, OneSegment, clean: true);
        using LogStore store = TestLog.OpenStore(new LogStoreOptions { Directories = [home.Path] });
        using PartitionLog metadata = store.OpenMetadataLog(store.Directories[0], OneSegment);
        metadata.AppendFromLeader(Batches.Assigned(Batches.Of("record"), 0, 1), TestLog.WallClockMs);
        metadata.Flush();
        metadata.TruncateTo(0, TestLog.WallClockMs);
        Assert.EndsWith($" {RecordCount}\n", TestDirectory.CheckpointText(Path.Combine(home.Path, "recovery-point-offset-checkpoint")));
    }

    [Theory]
    [InlineData(RecordBatchLayout.Records, 6)]
    [InlineData(RecordBatchLayout.Length + 1, 6)]
    [InlineData(RecordBatchLayout.Length + 1, RecordCount - 2)]
    public void What_is_cut_above_the_recovery_point_is_set_aside_byte_for_byte(int damagedByte, long offset)
    {
        using var home = new TestDirectory();
        Write(home.Path, ManySegments, clean: false);
        File.Delete(Path.Combine(home.Path, "recovery-point-offset-checkpoint"));
        Flip(home.Path, offset, damagedByte, 1);
        byte[] before = [.. FilesOf(home.Path, "*.log").SelectMany(File.ReadAllBytes)];
        for (int start = 0; start < 2; start++)
        {
            using TestLog test = TestLog.Open(home.Path, ManySegments);
            Assert.Equal(offset, test.Log.LogEndOffset);
            Assert.Equal(before, FilesOf(home.Path, "*.log").Concat(FilesOf(home.Path, "*.cut")).SelectMany(ReadShared));
        }
    }

    [Fact]
    public void A_torn_last_batch_is_not_set_aside()
    {
        using var home = new TestDirectory();
        Write(home.Path, OneSegment, clean: false);
        File.AppendAllBytes(FilesOf(home.Path, "*.log").Single(), Batches.Assigned(Batches.Of("torn"), RecordCount, 3)[..^2]);
        using TestLog test = TestLog.Open(home.Path, OneSegment);
        Assert.Equal(RecordCount, test.Log.LogEndOffset);
        Assert.Empty(FilesOf(home.Path, "*.cut"));
    }

    private static void Write(string home, LogConfig config, bool clean)
    {
        using TestLog test = TestLog.Open(home, config);
        Fill(test);
        test.Log.Flush();
        TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
        if (clean) test.Store.Close(clean: true);
    }

    private static void Fill(TestLog test)
    {
        for (int at = 0; at < RecordCount; at += 2)
        {
            test.Append(Batches.At(1_000 + at, $"value-{at}", $"value-{at + 1}"), leaderEpoch: 3);
        }
    }
}
