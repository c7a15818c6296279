using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;
using static KafkaCompatBroker.Storage.Tests.DamagedLogs;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Damaged batches are replaced by a good copy, or by an empty batch when there is none.</summary>
public class SegmentRepairTests
{
    private const int RecordCount = 30;
    private const int InValue = RecordBatchLayout.Records + 8;

    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 600, IndexIntervalBytes = 100 };

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(RecordCount - 2)]
    public void A_repair_restores_the_bytes_of_the_log(long offset)
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, Fill, offset);
        byte[] before = [.. FilesOf(home.Path, "*.log").SelectMany(File.ReadAllBytes)];
        Flip(home.Path, offset, InValue, 1);
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            Assert.Equal([offset], Unreadable(test.Log));
            Repair(test, repair => repair.Add(good));
            Assert.Equal(RecordCount, TestLog.ReadAll(test.Log, 0).Count);
            Assert.Empty(test.Log.Damage.Lost);
        }

        using TestLog reopened = TestLog.Open(home.Path, Config);
        Assert.Equal(before, FilesOf(home.Path, "*.log").SelectMany(ReadShared));
    }

    [Theory]
    [InlineData(0, 0x40)]
    [InlineData(RecordBatchLayout.Length - 2, 1)]
    [InlineData(RecordBatchLayout.Length - 1, 1)]
    [InlineData(RecordBatchLayout.Overhead - 1, 2)]
    [InlineData(RecordBatchLayout.Magic - 2, 1)]
    [InlineData(RecordBatchLayout.Magic - 1, 1)]
    [InlineData(RecordBatchLayout.Magic, 1)]
    [InlineData(RecordBatchLayout.Magic, 2)]
    public void A_header_field_without_a_checksum_is_found_in_any_batch_and_restored_without_a_copy(int damagedByte, int mask)
    {
        using var original = new TestDirectory();
        WriteAndClose(original.Path, Fill, 0);
        byte[] before = [.. FilesOf(original.Path, "*.log").SelectMany(File.ReadAllBytes)];
        for (long offset = 0; offset < RecordCount; offset++)
        {
            using TestDirectory home = TestDirectory.CrashImageOf(original.Path, inMemory: true);
            Flip(home.Path, offset, damagedByte, mask);
            using TestLog test = TestLog.Open(home.Path, Config);
            Assert.Equal(RecordCount, test.Log.LogEndOffset);
            Assert.Equal([offset], Unreadable(test.Log));
            Repair(test, repair => Assert.True(repair.TryRestoreHeader(repair.Ranges.Single())));
            Assert.Equal(before, FilesOf(home.Path, "*.log").SelectMany(ReadShared));
        }
    }

    [Fact]
    public void Offsets_that_are_given_up_are_skipped_by_readers_and_followers_and_reported_until_their_file_is_deleted()
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path, Fill, 3);
        Flip(home.Path, 3, InValue, 1);
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            Assert.Equal([3], Unreadable(test.Log));
            Repair(test, repair => repair.GiveUp(3, 4));
        }

        using TestLog leader = TestLog.Open(home.Path, Config);
        using TestLog follower = TestLog.Create(Config);
        Copy(leader, follower);
        Assert.Equal(Enumerable.Range(0, RecordCount).Except([3]), TestLog.ReadAll(follower.Log, 0).Select(record => (int)record.Offset));
        Assert.Equal(leader.Log.Epochs, follower.Log.Epochs);
        Assert.Equal([new LostRange(3, 3)], leader.Log.Damage.Lost);
        string kept = FilesOf(home.Path, "*.lost").Single();
        Assert.Equal(Batches.Of("value-3").Length, new FileInfo(kept).Length);
        File.Delete(kept);
        Assert.Empty(leader.Log.Damage.Lost);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_follower_that_ends_among_lost_offsets_keeps_its_records_and_goes_on(int followerEnd)
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path, Fill, 3);
        foreach (long offset in (long[])[3, 4, 5, 6]) Flip(home.Path, offset, InValue, 1);
        using TestLog leader = TestLog.Open(home.Path, Config);
        Assert.Equal([3, 4, 5, 6], Unreadable(leader.Log));
        Repair(leader, repair => repair.GiveUp(3, 7));
        using TestLog follower = TestLog.Create(Config);
        Fill(follower);
        follower.Log.TruncateTo(followerEnd, TestLog.WallClockMs);

        byte[] response = TestLog.ReadBytes(leader.Log, followerEnd, 1_000);
        Assert.Equal(leader.Log.UpperBoundAt(0) - 1, follower.Log.AppendFromLeader(response, TestLog.WallClockMs).LastOffset);
        Copy(leader, follower);

        Assert.Equal(
            Enumerable.Range(0, RecordCount).Where(offset => offset < followerEnd || offset > 6),
            TestLog.ReadAll(follower.Log, 0).Select(record => (int)record.Offset));
        Assert.Equal(leader.Log.Epochs, follower.Log.Epochs);
        Assert.Empty(Unreadable(follower.Log));
    }

    [Fact]
    public void An_empty_log_that_starts_among_lost_offsets_keeps_its_start()
    {
        using TestLog follower = TestLog.Create(Config);
        follower.Log.TruncateFullyAndStartAt(4, TestLog.WallClockMs);

        Assert.Equal(ErrorCode.None, follower.Log.AppendFromLeader(LostBatch.Build(3, 5, 1), TestLog.WallClockMs).Error);

        Assert.Equal((4, 6), (follower.Log.LogStartOffset, follower.Log.LogEndOffset));
    }

    [Fact]
    public void A_kill_at_any_step_of_a_repair_leaves_the_damaged_or_the_repaired_segment()
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, Fill, 3);
        Flip(home.Path, 3, InValue, 1);
        FaultyFileStore files = new(home.Path);
        List<TestDirectory> images = [];
        using (TestLog test = TestLog.Open(home.Path, Config, _ => files))
        {
            Assert.Equal([3], Unreadable(test.Log));
            files.BeforeChange = () => images.Add(TestDirectory.CrashImageOf(home.Path, inMemory: true));
            Repair(test, repair => repair.Add(good));
            files.BeforeChange = null;
        }

        HashSet<string> outcomes = [];
        foreach (TestDirectory image in images)
        {
            using (image)
            using (TestLog test = TestLog.Open(image.Path, Config))
            {
                outcomes.Add($"{test.Log.LogEndOffset}: {string.Join(',', Unreadable(test.Log))}");
            }
        }

        Assert.Equal([$"{RecordCount}: ", $"{RecordCount}: 3"], outcomes.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_repair_is_void_after_a_truncation_and_when_more_damage_has_come()
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, Fill, 3);
        Flip(home.Path, 3, InValue, 1);
        using TestLog test = TestLog.Open(home.Path, Config);
        Assert.Equal([3], Unreadable(test.Log));
        foreach (Action change in (Action[])[() => test.Log.TruncateTo(20, TestLog.WallClockMs), () => Flip(home.Path, 5, InValue, 1)])
        {
            using SegmentRepair repair = test.Log.Damage.BeginRepair(0, TestLog.WallClockMs)!;
            repair.Add(good);
            change();
            Assert.False(repair.TryCommit());
        }

        Assert.Equal([3, 5], test.Log.Damage.Ranges.Select(range => range.FirstOffset));
        Assert.Empty(FilesOf(home.Path, "*.cleaned").Concat(FilesOf(home.Path, "*.repair*")));
    }

    [Fact]
    public void The_cleaner_finds_damage_and_continues_after_the_repair()
    {
        using TestLog test = TestLog.Create(Config with { IsCompacted = true, IsDeleted = false });
        for (int at = 0; at < RecordCount; at++) test.Append(Keyed.Batch("key", $"value-{at}"));
        test.Log.UpdateHighWatermark(RecordCount);
        Flip(test.Path, 3, InValue, 1);

        Assert.False(test.Store.CleanNext(new CleanerOptions(), TestLog.WallClockMs));
        Assert.Equal([TestLog.Partition], test.Store.Directories[0].Damaged.Take());
        Repair(test, repair => repair.GiveUp(3, 4));
        Assert.True(test.Store.CleanNext(new CleanerOptions(), TestLog.WallClockMs));
        Assert.Equal(test.Log.ActiveSegmentBaseOffset - 1, Keyed.ReadAll(test.Log)[0].Offset);
        RecordBatchView.TryRead(TestLog.ReadBytes(test.Log, 3, 1), out RecordBatchView placeholder);
        Assert.True(LostBatch.Is(placeholder));
    }

    [Fact]
    public void A_lost_abort_marker_is_written_again_so_that_the_next_transaction_stays_committed()
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path, AbortThenCommitAndFill, 1);
        Flip(home.Path, 1, RecordBatchLayout.Crc, 1);
        using TestLog leader = TestLog.Open(home.Path, Config);
        Assert.Equal([1], Unreadable(leader.Log));
        Repair(leader, repair => repair.GiveUp(1, 2));

        using TestLog follower = TestLog.Create(Config);
        Copy(leader, follower);
        Assert.Equal([(0, 1)], follower.Log.AbortedTransactions(0, 4).Select(aborted => (aborted.FirstOffset, aborted.LastOffset)));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_commit_marker_that_no_replica_has_is_written_again_so_that_its_transaction_ends(bool wasCompactedAway, bool isExpired)
    {
        using var home = new TestDirectory();
        WriteAndClose(home.Path, AbortThenCommitAndFill, 3);
        Flip(home.Path, 3, RecordBatchLayout.Crc, 1);
        using TestLog leader = TestLog.Open(home.Path, Config);
        Assert.Equal([3], Unreadable(leader.Log));
        if (isExpired) leader.Log.Config = Config with { ProducerExpirationMs = 1, ProducerExpirationCheckMs = 0 };
        leader.Log.Tick(TestLog.WallClockMs + 1_000, long.MaxValue);
        Assert.Equal(isExpired, leader.Log.Producers.Active().Length == 0);
        Repair(leader, wasCompactedAway ? repair => repair.ExpectIncomplete(repair.Ranges[0]) : repair => repair.GiveUp(3, 4));

        using TestLog follower = TestLog.Create(Config);
        Copy(leader, follower);
        Assert.False(follower.Log.Producers.HasOngoingTransaction(7));
        Assert.Single(follower.Log.AbortedTransactions(0, 4));
        Assert.Equal([new LostRange(3, 3)], leader.Log.Damage.Lost);
    }

    [Fact]
    public void Offsets_that_are_given_up_one_by_one_are_one_loss()
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, Fill, 5);
        foreach (long offset in (long[])[3, 4, 5, 6]) Flip(home.Path, offset, InValue, 1);
        using TestLog test = TestLog.Open(home.Path, Config);
        Assert.Equal([3, 4, 5, 6], Unreadable(test.Log));
        Repair(test, repair =>
        {
            repair.GiveUp(3, 4);
            repair.GiveUp(4, 5);
            repair.Add(good);
            repair.GiveUp(6, 7);
        });
        Assert.Equal([new LostRange(3, 4), new LostRange(6, 6)], test.Log.Damage.Lost);
        Assert.Equal(LostBatch.Build(3, 4, 1), TestLog.ReadBytes(test.Log, 3, 1));
        Assert.Equal(RecordCount - 3, TestLog.ReadAll(test.Log, 0).Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Offsets_that_have_no_bytes_stay_known_through_a_scan_and_are_filled(long firstMissing)
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, Fill, firstMissing);
        (string path, int position) = Locate(home.Path, firstMissing);
        File.WriteAllBytes(path, File.ReadAllBytes(path)[..position]);
        using TestLog test = TestLog.Open(home.Path, Config);
        long nextOffset = test.Log.UpperBoundAt(0);
        test.Log.Segments.First.Damage = new([new DamagedRange(position, position, firstMissing, nextOffset)]);
        test.Log.Segments.First.FindDamage();
        Assert.Equal(nextOffset, test.Log.Damage.Skip(firstMissing));

        Repair(test, repair =>
        {
            repair.Add(good);
            repair.GiveUp(firstMissing + 1, nextOffset);
        });
        Assert.Empty(Unreadable(test.Log));
        Assert.Equal([new LostRange(firstMissing + 1, nextOffset - 1)], test.Log.Damage.Lost);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Transactions_are_rebuilt_when_recovery_had_to_skip_a_marker(bool isInLastSegment)
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, isInLastSegment ? AbortThenCommit : AbortThenCommitAndFill, 1);
        Flip(home.Path, 1, RecordBatchLayout.Crc, 1);
        File.Delete(FilesOf(home.Path, "*.index")[0]);
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            Assert.Empty(test.Log.AbortedTransactions(0, 4));
            Assert.Equal([true, true, false], ((long[])[0, 1, 2]).Select(test.Log.Damage.AreTransactionsInDoubtAt));
            Repair(test, repair => repair.Add(good));
            Assert.False(test.Log.Damage.AreTransactionsInDoubt);
            Assert.Equal([(0, 1)], test.Log.AbortedTransactions(0, 4).Select(aborted => (aborted.FirstOffset, aborted.LastOffset)));
            Assert.True(test.Append(Batches.Produced(7, 0, 1, transactional: true)).IsDuplicate);
        }

        using TestLog reopened = TestLog.Open(home.Path, Config);
        Assert.Single(reopened.Log.AbortedTransactions(0, 4));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Doubt_about_transactions_survives_a_restart_and_a_kill_at_any_step_of_the_repair(bool isInLastSegment, bool isClean)
    {
        using var home = new TestDirectory();
        byte[] good = WriteAndClose(home.Path, isInLastSegment ? AbortThenCommit : AbortThenCommitAndFill, 1);
        Flip(home.Path, 1, RecordBatchLayout.Crc, 1);
        File.Delete(FilesOf(home.Path, "*.index")[0]);
        using (TestLog test = TestLog.Open(home.Path, Config))
        {
            test.Log.Flush();
            TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
            if (isClean) test.Store.Close(clean: true);
        }

        FaultyFileStore files = new(home.Path);
        List<TestDirectory> images = [];
        using (TestLog test = TestLog.Open(home.Path, Config, _ => files))
        {
            Assert.True(test.Log.Damage.AreTransactionsInDoubt);
            files.BeforeChange = () => images.Add(TestDirectory.CrashImageOf(home.Path, inMemory: true));
            Repair(test, repair => repair.Add(good));
            files.BeforeChange = null;
            Assert.Single(test.Log.AbortedTransactions(0, 4));
            Assert.Empty(FilesOf(home.Path, "*.replay"));
        }

        foreach (TestDirectory image in images)
        {
            using (image)
            using (TestLog test = TestLog.Open(image.Path, Config))
            {
                Assert.NotEqual(test.Log.Damage.AreTransactionsInDoubt, test.Log.AbortedTransactions(0, 4).Count == 1);
            }
        }
    }

    private static void Repair(TestLog test, Action<SegmentRepair> fill)
    {
        using SegmentRepair repair = test.Log.Damage.BeginRepair(0, TestLog.WallClockMs)!;
        fill(repair);
        Assert.True(repair.TryCommit());
        Assert.False(test.Log.Damage.IsKnown);
    }

    private static void Copy(TestLog leader, TestLog follower)
    {
        while (follower.Log.LogEndOffset < leader.Log.LogEndOffset)
        {
            byte[] batch = TestLog.ReadBytes(leader.Log, follower.Log.LogEndOffset, 1);
            Assert.Equal(ErrorCode.None, follower.Log.AppendFromLeader(batch, TestLog.WallClockMs).Error);
        }
    }

    // Returns the batch at an offset.
    private static byte[] WriteAndClose(string home, Action<TestLog> fill, long offset)
    {
        using TestLog test = TestLog.Open(home, Config);
        fill(test);
        byte[] batch = TestLog.ReadBytes(test.Log, offset, 1);
        test.Store.Close(clean: true);
        return batch;
    }

    private static void Fill(TestLog test)
    {
        for (int at = 0; at < RecordCount; at++) test.Append(Batches.Of($"value-{at}"), leaderEpoch: at / 3);
    }

    private static void AbortThenCommit(TestLog test)
    {
        for (int sequence = 0; sequence < 2; sequence++)
        {
            byte[] records = Batches.Assigned(Batches.Produced(7, 0, sequence, transactional: true), 2 * sequence, 0);
            Assert.Equal(ErrorCode.None, test.Log.AppendFromLeader(records, TestLog.WallClockMs).Error);
            Assert.Equal(ErrorCode.None, test.Append(Batches.Marker(commit: sequence == 1, 7, 0), origin: AppendOrigin.Coordinator).Error);
        }
    }

    private static void AbortThenCommitAndFill(TestLog test)
    {
        AbortThenCommit(test);
        Fill(test);
    }
}
