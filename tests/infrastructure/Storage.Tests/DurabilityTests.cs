using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Recovery;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>
/// What may be called durable: the recovery point never says more than is on the device, whatever happens around a flush.
/// </summary>
public class DurabilityTests
{
    [Fact]
    public void After_a_flush_that_failed_a_later_one_that_succeeds_counts_for_nothing()
    {
        FaultyFileStore? disk = null;
        using TestLog test = TestLog.Create(makeFileStore: path => disk = new FaultyFileStore(path));
        test.Append(Batches.Of("lost by the device"));
        disk!.FailsFlush = true;
        Assert.ThrowsAny<IOException>(test.Log.Flush);
        disk.FailsFlush = false;
        Assert.ThrowsAny<IOException>(test.Log.Flush);
        Assert.Equal(0, test.Log.RecoveryPoint);
    }

    [Fact]
    public void A_flush_that_comes_after_a_truncation_moves_the_recovery_point_to_the_end_at_most()
    {
        using var home = new TestDirectory();
        var lane = new ManualLane();
        LogConfig config = TestLog.Config() with { SegmentBytes = 300 };
        using PartitionLog log = Open(home.Path, lane, config, TestFileStores.Open(home.Path));
        for (int at = 0; at < 12; at++)
        {
            log.Append(Batches.Of($"value-{at}"), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
        }

        Assert.True(log.SegmentCount > 2);
        log.TruncateTo(1, TestLog.WallClockMs);
        lane.RunAll();
        Assert.InRange(log.RecoveryPoint, 0, 1);
    }

    [Fact]
    public void Epochs_are_on_the_device_before_the_recovery_point_passes_them()
    {
        using var home = new TestDirectory();
        var lane = new ManualLane();
        var disk = new FaultyFileStore(home.Path);
        using PartitionLog log = Open(home.Path, lane, TestLog.Config(), disk);
        log.Append(Batches.Of("a"), new AppendContext(5, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
        lane.RunAll();
        log.Flush();
        Assert.Equal(1, log.RecoveryPoint);
        Assert.DoesNotContain(disk.Unflushed, path => path.EndsWith(EpochCheckpoint.FileName, StringComparison.Ordinal));
    }

    [Fact]
    public void What_is_appended_after_a_truncation_is_not_below_the_recovery_point_on_disk()
    {
        using TestLog test = TestLog.Create(TestLog.Config() with { SegmentBytes = 1_000 });
        for (int at = 0; at < 10; at++)
        {
            test.Append(Batches.Of($"value-{at}"));
        }

        test.Log.Flush();
        TestLog.Tick(test.Store, TestLog.WallClockMs + 120_000);
        test.Log.TruncateTo(4, TestLog.WallClockMs);
        while (test.Log.SegmentCount == 1)
        {
            test.Append(Batches.Of("again"));
        }

        Assert.InRange(RecoveryPointOnDisk(test), 0, 4);
    }

    [Fact]
    public void The_clock_of_flush_ms_goes_on_for_what_a_flush_left_out()
    {
        using var home = new TestDirectory();
        var lane = new ManualLane();
        var disk = new FaultyFileStore(home.Path);
        using PartitionLog log = Open(home.Path, lane, TestLog.Config() with { SegmentBytes = 200, FlushMs = 1_000 }, disk);
        for (int at = 0; at < 5; at++)
        {
            log.Append(Batches.Of($"value-{at}"), new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
        }

        // The flush that follows a new segment is of the full ones only.
        lane.RunAll();
        Assert.InRange(log.RecoveryPoint, 1, 4);
        log.BeginEpoch(1);
        disk.IsFull = true;
        log.Tick(TestLog.WallClockMs + 1_000, idleMs: 60_000);
        lane.RunAll();
        disk.IsFull = false;
        Assert.InRange(log.RecoveryPoint, 1, 4);
        log.Tick(TestLog.WallClockMs + 2_000, idleMs: 60_000);
        lane.RunAll();
        Assert.Equal(5, log.RecoveryPoint);
    }

    [Fact]
    public void Write_back_starts_in_whole_steps_after_the_first_segment_and_makes_nothing_durable()
    {
        const int Mebibyte = 1 << 20;
        using var home = new TestDirectory();
        var lane = new ManualLane();
        var disk = new FaultyFileStore(home.Path);
        using PartitionLog log = Open(home.Path, lane, TestLog.Config() with { SegmentBytes = 30 * Mebibyte }, disk);
        byte[] batch = Batches.Of(new string('x', Mebibyte - 100));

        Append(31);
        long recoveryPoint = log.RecoveryPoint;
        Assert.Equal(2, log.SegmentCount);
        Assert.Empty(disk.WriteBacks);

        Append(8);
        Assert.Equal([8 * Mebibyte], disk.WriteBacks);

        // A lane that is behind gets one piece of work for both steps.
        Append(16);
        Assert.Equal([8 * Mebibyte, 24 * Mebibyte], disk.WriteBacks);
        Assert.Equal(recoveryPoint, log.RecoveryPoint);

        // None starts while the flush of a full segment is outstanding.
        Append(16);
        Assert.Equal((3, 2), (log.SegmentCount, disk.WriteBacks.Count));

        void Append(int count)
        {
            for (int at = 0; at < count; at++)
            {
                log.Append(batch, new AppendContext(0, ProducerState.AppendOrigin.Client, TestLog.WallClockMs));
            }

            lane.RunAll();
        }
    }

    private static long RecoveryPointOnDisk(TestLog test)
        => OffsetCheckpoint.Read(
            new LocalFileStore(test.Path), OffsetCheckpoint.RecoveryPointFile)![(TestLog.Partition.Topic, TestLog.Partition.Partition)];

    private static PartitionLog Open(string root, IStorageLane lane, LogConfig config, IFileStore store)
    {
        string path = Path.Combine(root, TestLog.Partition.ToString());
        Directory.CreateDirectory(path);
        var environment = new LogEnvironment(store, lane, NullLogger.Instance);
        LoadedLog loaded = new LogLoader(store, NullLogger.Instance, path, TestLog.Partition, config, TestLog.WallClockMs).Load(default);
        return new PartitionLog(environment, TestLog.Partition, TestLog.TopicId, path, config, loaded);
    }

    /// <summary>Background work that waits until the test lets it run.</summary>
    private sealed class ManualLane : IStorageLane
    {
        private readonly Queue<Action> _posted = new();

        public void Start(Action work) => work();

        public void Post(Action work) => _posted.Enqueue(work);

        public void RunAll()
        {
            while (_posted.TryDequeue(out Action? work))
            {
                work();
            }
        }
    }
}
