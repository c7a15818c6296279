using KafkaCompatBroker.Storage.Deleting;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class LargeDeletionTests : IDisposable
{
    private const int BatchBytes = 1_000_000;
    private const int BatchesOfSegment = (DelayedDeletions.LargeSegmentBytes / BatchBytes) + 2;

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
    public void A_deletion_that_waits_for_the_device_does_not_hold_up_the_next()
    {
        Assert.Equal(2, Pending);
        int calls = 0;
        _files.BeforeChange = () =>
            Assert.True(Interlocked.Increment(ref calls) > 1 || SpinWait.SpinUntil(() => Pending == 1, TimeSpan.FromMinutes(1)));

        Tick();

        Assert.Equal(0, Pending);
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

    public void Dispose()
    {
        _test.Dispose();
        _home.Dispose();
    }

    private void Tick() => _test.Log.Tick(TestLog.NowMs + _test.Log.Config.FileDeleteDelayMs, idleMs: long.MaxValue);
}
