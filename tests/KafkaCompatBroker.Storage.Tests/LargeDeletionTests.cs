using KafkaCompatBroker.Storage.Deleting;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class LargeDeletionTests : IDisposable
{
    private const int BatchBytes = 1_000_000;
    private const int BatchesOfSegment = (SegmentRemover.LargeSegmentBytes / BatchBytes) + 2;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TestDirectory _home = new();
    private readonly FaultyFileStore _files;
    private readonly TestLog _test;

    public LargeDeletionTests()
    {
        _files = new(_home.Path);
        LogConfig config = TestLog.Config() with { SegmentBytes = BatchesOfSegment * BatchBytes, RetentionBytes = 1 };
        _test = TestLog.Open(_home.Path, config, _ => _files);
        for (int count = 0; count <= 2 * BatchesOfSegment; count++) _test.Append(Batches.Sized(BatchBytes - 100));
        _test.Log.UpdateHighWatermark(_test.Log.LogEndOffset);
        _test.WaitForLane();
        _test.Log.MoveStartByRetention(TestLog.NowMs);
        _test.Log.DeleteSegments(_test.Log.LogStartOffset, TestLog.NowMs);
        _test.WaitForLane();
    }

    private int Pending => Directory.GetFiles(_test.LogPath, "*.log.deleted").Length;

    [Fact]
    public void A_device_that_frees_blocks_slowly_holds_up_neither_the_log_nor_the_next_deletion()
    {
        Assert.Equal(2, Pending);
        Barrier allWaiting = new(3);
        _files.HoldBlocks = path => File.Exists(path) ? new SlowClose(allWaiting) : null;

        Tick();

        Assert.Equal(0, Pending);
        Assert.True(allWaiting.SignalAndWait(Patience));
    }

    [Fact]
    public void A_failure_reaches_the_caller_and_the_deletions_stay_scheduled()
    {
        _files.BeforeChange = () => throw new DiskFullException(_home.Path);
        Assert.Throws<DiskFullException>(Tick);

        _files.BeforeChange = null;
        Tick();

        Assert.Equal(0, Pending);
    }

    [Fact]
    public void A_file_that_somebody_else_has_deleted_is_no_failure()
    {
        File.Delete(Directory.GetFiles(_test.LogPath, "*.log.deleted")[0]);

        Tick();

        Assert.Equal(0, Pending);
    }

    public void Dispose()
    {
        _test.Dispose();
        _home.Dispose();
    }

    private void Tick() => _test.Log.Tick(TestLog.NowMs + _test.Log.Config.FileDeleteDelayMs, idleMs: long.MaxValue);

    private sealed class SlowClose(Barrier allWaiting) : IDisposable
    {
        public void Dispose() => allWaiting.SignalAndWait(Patience);
    }
}
