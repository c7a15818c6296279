using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Future logs: copies of logs that are moving to another directory.</summary>
public class FutureLogTests
{
    private static readonly Uuid NextTopicId = new(8, 8);

    [Fact]
    public void A_caught_up_future_log_replaces_the_log()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog source = TwoDisks.Fill(store, 20);
        PartitionLog copy = store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs);
        Assert.Matches("^topic-0\\.[0-9a-f]{32}-future$", Path.GetFileName(copy.DirectoryPath));
        CopyAll(source, copy);
        PartitionLog promoted = store.Futures.Promote(source, store.Directories[1], TestLog.WallClockMs);
        Assert.Same(promoted, store.Find(TestLog.Partition));
        Assert.Empty(store.Futures.All);
        Assert.Equal(disks.Second.Path, promoted.LogDirectory);
        Assert.Equal((20, 20, source.TopicId), (promoted.LogEndOffset, promoted.HighWatermark, promoted.TopicId));
        Assert.Equal(20, TestLog.ReadAll(promoted, 0).Count);
        Assert.Equal(
            20,
            promoted.Append(Batches.Of("next"), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs)).BaseOffset);
        Assert.EndsWith("-delete", Assert.Single(Directory.GetDirectories(disks.First.Path)));
        store.Close(clean: true);

        using LogStore again = disks.Open();
        Assert.Equal((disks.Second.Path, 21), (again.Find(TestLog.Partition)!.LogDirectory, again.Find(TestLog.Partition)!.LogEndOffset));
    }

    [Fact]
    public async Task A_deletion_during_a_promotion_leaves_no_log_and_no_failed_directory()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        for (int round = 0; round < 30; round++)
        {
            PartitionLog source = TwoDisks.Fill(store, 1);
            CopyAll(source, store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs));
            Task<Exception?> promotion =
                Task.Run(() => (Exception?)Record.Exception(() =>
                    store.Futures.Promote(source, store.Directories[1], TestLog.WallClockMs)));
            Thread.SpinWait(round * 2_000);

            store.Delete(TestLog.Partition);

            Assert.True(await promotion is null or ObjectDisposedException);
            Assert.Null(store.Find(TestLog.Partition));
            Assert.DoesNotContain(store.Directories, static directory => directory.IsOffline);
        }
    }

    [Fact]
    public void A_topic_that_is_created_again_during_any_fsync_of_a_move_is_empty_and_stays_online()
    {
        for (int heldSync = 1; ; heldSync++)
        {
            using var disks = new TwoDisks();
            using LogStore store = disks.Open();
            PartitionLog source = TwoDisks.Fill(store, 3);
            Thread recreation = new(() =>
            {
                store.Delete(TestLog.Partition);
                store.GetOrCreate(TestLog.Partition, NextTopicId, TestLog.Config(), store.Directories[0]);
            });
            int syncs = 0, mover = Environment.CurrentManagedThreadId;
            CopyAll(source, store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs));
            disks.BeforeSync = () =>
            {
                if (Environment.CurrentManagedThreadId != mover || ++syncs != heldSync) return;
                recreation.Start();
                SpinWait.SpinUntil(() => (recreation.ThreadState & (ThreadState.Stopped | ThreadState.WaitSleepJoin)) != 0);
            };

            store.Futures.Promote(source, store.Directories[1], TestLog.WallClockMs);

            if (syncs < heldSync) break;
            recreation.Join();
            AssertOnlyTheNextTopicIsStored(disks, store);
        }
    }

    [Fact]
    public void A_name_cannot_be_reserved_while_the_end_of_its_move_hangs()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog source = TwoDisks.Fill(store, 3);
        CopyAll(source, store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs));
        List<bool> duringMove = [];
        int mover = Environment.CurrentManagedThreadId;
        disks.BeforeSync = () =>
        {
            if (Environment.CurrentManagedThreadId == mover) duringMove.Add(CanReserve());
        };

        store.Futures.Promote(source, store.Directories[1], TestLog.WallClockMs);

        Assert.Equal([false], duringMove.Distinct());
        Assert.True(CanReserve());

        bool CanReserve()
        {
            bool isReserved = false;
            Thread other = new(() =>
            {
                using IDisposable? reservation = store.TryReserve(TestLog.Partition);
                isReserved = reservation is not null;
            });
            other.Start();
            other.Join();
            return isReserved;
        }
    }

    [Fact]
    public void A_move_does_not_begin_for_a_log_that_was_deleted_meanwhile()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog source = TwoDisks.Fill(store, 3);
        store.Delete(TestLog.Partition);
        store.GetOrCreate(TestLog.Partition, NextTopicId, TestLog.Config(), store.Directories[0]);

        Assert.Throws<ObjectDisposedException>(() => store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs));

        Assert.Empty(store.Futures.All);
        AssertOnlyTheNextTopicIsStored(disks, store);
    }

    [Fact]
    public void A_directory_with_another_topic_id_is_set_aside_and_not_adopted()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog deleted = TwoDisks.Fill(store, 3);
        string path = deleted.DirectoryPath;
        store.Delete(TestLog.Partition);

        // As if a full disk had refused the rename.
        Directory.Move(deleted.DirectoryPath, path);
        store.GetOrCreate(TestLog.Partition, NextTopicId, TestLog.Config(), store.Directories[0]);

        AssertOnlyTheNextTopicIsStored(disks, store);
        LogDirectory first = store.Directories[0];
        Assert.Equal(TestLog.TopicId, PartitionMetadata.Read(first.Store, Assert.Single(first.Kept.Strays).Path));
    }

    [Fact]
    public void A_future_log_starts_where_the_log_starts()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog source = TwoDisks.Fill(store, 20);
        source.AdvanceLogStartOffset(7);
        PartitionLog copy = store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs);
        CopyAll(source, copy);
        PartitionLog promoted = store.Futures.Promote(source, store.Directories[1], TestLog.WallClockMs);
        Assert.Equal((7, 20), (promoted.LogStartOffset, promoted.LogEndOffset));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restart_finds_an_unfinished_future_log(bool clean)
    {
        using var disks = new TwoDisks();
        using (LogStore store = disks.Open())
        {
            PartitionLog source = TwoDisks.Fill(store, 20);
            PartitionLog copy = store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs);
            copy.AppendFromLeader(TestLog.ReadBytes(source, 0, 600), TestLog.WallClockMs);
            store.Close(clean);
        }

        using LogStore again = disks.Open();
        PartitionLog found = Assert.Single(again.Futures.All);
        PartitionLog current = again.Find(TestLog.Partition)!;
        Assert.Equal((disks.First.Path, disks.Second.Path), (current.LogDirectory, found.LogDirectory));
        Assert.InRange(found.LogEndOffset, clean ? 1 : 0, clean ? 19 : 0);
        CopyAll(current, found);
        again.Futures.Promote(current, again.Directories[1], TestLog.WallClockMs);
        Assert.Equal(20, TestLog.ReadAll(again.Find(TestLog.Partition)!, 0).Count);
    }

    [Fact]
    public void A_future_log_is_deleted_with_its_topic_and_a_move_can_be_cancelled()
    {
        using var disks = new TwoDisks();
        using LogStore store = disks.Open();
        PartitionLog source = TwoDisks.Fill(store, 5);
        store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs);
        store.Futures.Drop(TestLog.Partition);
        Assert.EndsWith("-delete", Assert.Single(Directory.GetDirectories(disks.Second.Path)));
        store.Futures.Begin(source, store.Directories[1], TestLog.WallClockMs);
        store.Delete(TestLog.Partition);
        Assert.Empty(store.Futures.All);
        Assert.All(Directory.GetDirectories(disks.Second.Path), path => Assert.EndsWith("-delete", path));
    }

    [Fact]
    public void A_future_log_without_a_current_log_is_left_alone()
    {
        using var disks = new TwoDisks();
        string orphan = Path.Combine(disks.Second.Path, "topic-0.0123456789abcdef0123456789abcdef-future");
        Directory.CreateDirectory(orphan);
        using LogStore store = disks.Open();
        Assert.Empty(store.Futures.All);
        Assert.True(Directory.Exists(orphan));
    }

    private static void AssertOnlyTheNextTopicIsStored(TwoDisks disks, LogStore store)
    {
        PartitionLog log = store.Find(TestLog.Partition)!;
        Assert.Equal((NextTopicId, 0), (log.TopicId, log.LogEndOffset));
        Assert.Equal(
            0, log.Append(Batches.Of("next"), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs)).BaseOffset);
        Assert.DoesNotContain(store.Directories, static directory => directory.IsOffline);
        store.Close(clean: true);

        using LogStore again = disks.Open();
        Assert.Equal(NextTopicId, again.Find(TestLog.Partition)!.TopicId);
        Assert.Equal([(0, "next")], TestLog.ReadAll(again.Find(TestLog.Partition)!, 0));
    }

    private static void CopyAll(PartitionLog source, PartitionLog copy)
    {
        while (copy.LogEndOffset < source.LogEndOffset)
        {
            Assert.Equal(
                ErrorCode.None, copy.AppendFromLeader(TestLog.ReadBytes(source, copy.LogEndOffset, 200), TestLog.WallClockMs).Error);
        }
    }

    private sealed class TwoDisks : IDisposable
    {
        public TestDirectory First { get; } = new();

        public TestDirectory Second { get; } = new();

        public Action? BeforeSync { get; set; }

        public LogStore Open()
        {
            var store = LogStore.Open(
                new LogStoreOptions { Directories = [First.Path, Second.Path] }, TimeProvider.System, NullLogger.Instance,
                path => new FaultyFileStore(path) { BeforeSync = _ => BeforeSync?.Invoke() });
            store.Load(_ => TestLog.Config() with { SegmentBytes = 400 });
            return store;
        }

        public static PartitionLog Fill(LogStore store, int count)
        {
            PartitionLog log = store.GetOrCreate(
                TestLog.Partition, TestLog.TopicId, TestLog.Config() with { SegmentBytes = 400 }, store.Directories[0]);
            for (int at = 0; at < count; at++)
            {
                log.Append(Batches.Of($"value-{at}"), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
            }

            log.UpdateHighWatermark(log.LogEndOffset);
            return log;
        }

        public void Dispose()
        {
            First.Dispose();
            Second.Dispose();
        }
    }
}
