using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Flushes and checkpoints that meet other work, a full disk or a shutdown.</summary>
public sealed class OvertakenWorkTests
{
    private const long WallClockMs = TestLog.WallClockMs;
    private const long HourMs = 3_600_000;

    // Each record fills a segment.
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 130, FileDeleteDelayMs = 0 };

    [Fact]
    public void All_threads_of_a_slow_directory_can_lower_its_checkpoint_at_once()
    {
        using TestLog test = Create(out FaultyFileStore disk);
        PartitionLog[] logs = [.. Enumerable.Range(0, 64).Select(at => test.Store.GetOrCreate(new("many", at), TestLog.TopicId, Config))];
        Array.ForEach(logs, static log => Append(log, 2));
        test.WaitForLane();
        TestLog.Tick(test.Store, WallClockMs + HourMs);
        using CountdownEvent arriving = new(logs.Length);
        disk.BeforeSync = path =>
        {
            if (path.Contains(OffsetCheckpoint.RecoveryPointFile, StringComparison.Ordinal) && !arriving.Signal()) arriving.Wait(5_000);
        };

        Array.ForEach(logs, log => log.Disk.Start(() => Record.Exception(() => log.TruncateTo(0, WallClockMs))));
        test.WaitForLane();

        Assert.Null(test.Store.Directories[0].Failure?.Message);
    }

    [Fact]
    public void Retention_frees_the_active_segment_of_a_full_disk_after_a_crash()
    {
        using TestLog test = Create(out FaultyFileStore disk);
        Append(test.Log, 1);
        test.Store.Close(clean: true);
        TestLog.Open(test.Path, Config).Dispose();

        // Empty files and writes in place need no block.
        disk.BeforeSync = static path =>
        {
            if (path.EndsWith(".tmp", StringComparison.Ordinal)) throw new DiskFullException(path);
        };
        using var restarted = TestLog.Open(test.Path, Config with { RetentionMs = 1 }, _ => disk);
        for (int hour = 1; hour <= 5; hour++) TestLog.Tick(restarted.Store, WallClockMs + (hour * HourMs));

        Assert.Equal(0, restarted.Log.SizeBytes);
    }

    [Fact]
    public void Local_retention_repeats_a_flush_that_had_no_room_for_the_producer_snapshot()
    {
        using TestLog test = Create(out FaultyFileStore disk);
        test.Log.Config = Config with { Tiering = new() { LocalRetentionBytes = 1 } };
        Append(test.Log, 1);
        test.Log.Tier.NoteCopied(1, 1, test.Log.Truncations);
        disk.BeforeSync = static path => throw new DiskFullException(path);
        Append(test.Log, 1);
        test.WaitForLane();
        disk.BeforeSync = null;

        test.Log.DeleteOldSegments(WallClockMs);
        test.WaitForLane();
        test.Log.DeleteOldSegments(WallClockMs);

        Assert.Equal(1, test.Log.Tier.LocalStartOffset);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(3_000_000_000)]
    public void A_follower_can_change_its_leader_after_a_full_disk_has_refused_the_batch_after_a_gap(long offset)
    {
        using TestLog test = Create(out FaultyFileStore disk);
        Append(test.Log, 1);
        disk.BeforeOpen = _ => disk.IsFull = true;
        Assert.Equal(
            ErrorCode.KafkaStorageError, test.Log.AppendFromLeader(Batches.Assigned(Batches.Of("late"), offset, 0), WallClockMs).Error);
        (disk.BeforeOpen, disk.IsFull) = (null, false);

        test.Log.TruncateTo(test.Log.LogEndOffset, WallClockMs);

        Append(test.Log, 1);
        Assert.Equal(2, Keyed.ReadAll(test.Log).Count);
    }

    [Fact]
    public void A_log_start_offset_that_went_back_is_recorded_when_it_advances_again()
    {
        using TestLog test = Create(out _);
        Append(test.Log, 10);
        test.Log.AdvanceLogStartOffset(9);
        test.WaitForLane();
        test.Log.TruncateFullyAndStartAt(2, WallClockMs);
        Append(test.Log, 6);
        test.Log.Flush();

        test.Log.AdvanceLogStartOffset(6);
        test.Log.DeleteOldSegments(WallClockMs);
        test.Kill();

        using var restarted = TestLog.Open(test.Path, Config);
        Assert.Equal((6, false), (restarted.Log.LogStartOffset, restarted.Log.Damage.IsKnown));
    }

    [Fact]
    public void An_overtaken_checkpoint_does_not_take_the_recorded_start_back()
    {
        using HeldSyncStore store = new(heldSync: 1);
        store.Log.AdvanceLogStartOffset(1);
        Assert.True(store.AwaitHeldSync());
        store.Log.TruncateFullyAndStartAt(100, WallClockMs);

        store.Release();
        TestLog.WaitForLane(store.Logs);

        Assert.Equal(100, store.Log.RecordedStartOffset);
    }

    [Fact]
    public void A_copied_segment_stays_until_the_producer_snapshot_after_it_is_written()
    {
        using HeldSyncStore store = new(heldSync: 1);
        PartitionLog log = store.Log;
        byte[] batch = Batches.Produced(7, 0, 0);
        log.Config = Config with { Tiering = new() { LocalRetentionBytes = 1 } };
        store.Unheld(() =>
        {
            log.Append(batch.ToArray(), new(4, AppendOrigin.Client, WallClockMs));
            log.Tier.NoteCopied(5, 5, log.Truncations);
            TestLog.WaitForLane(store.Logs);
        });
        store.Append(log, 1);
        Assert.True(store.AwaitHeldSync());

        log.DeleteOldSegments(WallClockMs);

        using var killed = TestDirectory.CrashImageOf(store.Disk.Root);
        using var restarted = TestLog.Open(killed.Path, log.Config);
        Assert.True(restarted.Append(batch, leaderEpoch: 4).IsDuplicate);
    }

    [Fact]
    public void A_truncation_keeps_the_producer_snapshots_that_wait_for_a_flush()
    {
        using HeldSyncStore store = new(heldSync: 1);
        PartitionLog log = store.Log;
        byte[] batch = Batches.Produced(7, 0, 0);
        log.Config = Config with { Tiering = new() { LocalRetentionBytes = 1 } };
        log.Append(batch.ToArray(), new(4, AppendOrigin.Client, WallClockMs));
        store.Append(log, 2);
        Assert.True(store.AwaitHeldSync());

        log.TruncateTo(6, WallClockMs);
        store.Release();
        log.Tier.NoteCopied(5, 5, log.Truncations);
        log.DeleteOldSegments(WallClockMs);
        log.Flush();
        store.Logs.Dispose();

        using var restarted = TestLog.Open(store.Disk.Root, log.Config);
        Assert.True(restarted.Append(batch, leaderEpoch: 6).IsDuplicate);
    }

    [Theory]
    [InlineData(1, 25)]
    [InlineData(200, 2)]
    public void A_shutdown_does_not_sync_a_backlog_file_by_file(int logs, int segments)
    {
        using TestLog test = Create(out FaultyFileStore disk);
        int syncs = 0;
        disk.BeforeSync = _ =>
        {
            SpinWait.SpinUntil(() => test.Log.Environment.IsClosing, TimeSpan.FromMinutes(1));
            Interlocked.Increment(ref syncs);
        };
        for (int at = 0; at < logs; at++) Append(test.Store.GetOrCreate(new("many", at), TestLog.TopicId, Config), segments);

        test.Store.Close(clean: true);

        // Each thread of the lane may complete the segment that it has begun.
        if (OperatingSystem.IsLinux()) Assert.InRange(syncs, 1, 30 + (20 * Math.Min(logs, 10)));
    }

    [Fact]
    public void Appends_go_on_while_retention_renames_and_deletes_files()
    {
        using TestLog test = Create(out FaultyFileStore disk);
        Append(test.Log, 3);
        test.WaitForLane();
        test.Log.Config = Config with { SegmentBytes = 1 << 20 };
        test.Log.AdvanceLogStartOffset(2);
        test.WaitForLane();
        disk.BeforeChange = () => Assert.True(Task.Run(() => Append(test.Log, 1)).Wait(TimeSpan.FromSeconds(30)));

        Assert.Equal(2, test.Log.DeleteOldSegments(WallClockMs));

        disk.BeforeChange = null;
        Assert.True(test.Log.LogEndOffset > 3);
    }

    [Fact]
    public void Deleted_segments_leave_no_files_while_their_flush_waits()
    {
        using HeldSyncStore store = new(heldSync: 1);
        store.Log.Config = Config with { RetentionBytes = 100 };
        store.Append(store.Log, 50);
        Assert.True(store.AwaitHeldSync());

        store.Log.DeleteOldSegments(WallClockMs);

        Assert.InRange(Directory.GetFiles(store.Log.DirectoryPath, "*" + UnflushedEnds.Suffix).Length, 0, store.Log.SegmentCount);
    }

    [Fact]
    public void The_compaction_of_a_deleted_log_leaves_no_file_in_a_new_log_of_that_name()
    {
        using TestLog test = Create(out FaultyFileStore disk);
        test.Log.Config = Config with { IsCompacted = true };
        Append(test.Log, 3);
        test.WaitForLane();
        disk.DuringDeviceRead = () =>
        {
            if (Directory.GetFiles(test.LogPath, "*.cleaned").Length == 0) return;
            disk.DuringDeviceRead = null;
            test.Store.Delete(TestLog.Partition);
            test.Store.GetOrCreate(TestLog.Partition, new(1, 2), Config);
        };

        test.Store.CleanNext(new(), WallClockMs);

        // A start discards every .swap file from the offset of a .cleaned file on, also when the old segments are gone.
        Assert.Null(disk.DuringDeviceRead);
        Assert.Empty(Directory.GetFiles(test.LogPath, "*.cleaned").Select(Path.GetFileName));
    }

    private static TestLog Create(out FaultyFileStore disk)
    {
        var test = TestLog.Create(Config, static path => new FaultyFileStore(path));
        disk = (FaultyFileStore)test.Store.Directories[0].Store;
        return test;
    }

    private static void Append(PartitionLog log, int count)
    {
        for (; count > 0; count--)
        {
            Assert.Equal(
                ErrorCode.None, log.Append(Keyed.Batch($"{log.LogEndOffset}", "value"), new(0, AppendOrigin.Client, WallClockMs)).Error);
            log.UpdateHighWatermark(log.LogEndOffset);
        }
    }
}
