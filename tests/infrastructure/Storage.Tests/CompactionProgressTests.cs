using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Compaction reaches every log, whatever happens to one round.</summary>
public sealed class CompactionProgressTests : IDisposable
{
    private const long Now = TestLog.WallClockMs;

    private static readonly LogConfig Config =
        TestLog.Config() with { IsCompacted = true, SegmentBytes = 200, FileDeleteDelayMs = 0, MinCleanableDirtyRatio = 0 };

    private readonly TestLog _test;

    public CompactionProgressTests() => _test = TestLog.Create(Config, path => Disk = new FaultyFileStore(path));

    private FaultyFileStore Disk { get; set; } = null!;

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_round_goes_on_after_retention_has_deleted_the_first_segments(int groupsDone)
    {
        Fill(_test.Log, 20);
        long startOffset = _test.Log.UpperBoundAt(_test.Log.UpperBoundAt(_test.Log.UpperBoundAt(0)));
        Disk.DuringDeviceRead = () =>
        {
            if (Directory.GetFiles(_test.LogPath, "*.log.cleaned").Length == 0 || groupsDone-- > 0) return;
            Disk.DuringDeviceRead = null;
            _test.Log.AdvanceLogStartOffset(startOffset);
            _test.WaitForLane();
            _test.Log.DeleteOldSegments(Now);
            TestLog.Tick(_test.Store, Now + 1);
        };

        Assert.True(_test.Store.CleanNext(new CleanerOptions(), Now));

        Assert.Null(Disk.DuringDeviceRead);
        Assert.Equal(_test.Log.ActiveSegmentBaseOffset - 1, Keyed.ReadAll(_test.Log, _test.Log.LogStartOffset)[0].Offset);
    }

    [Fact]
    public void A_log_without_room_holds_up_no_other_and_is_tried_again_although_the_cleaner_is_never_idle()
    {
        PartitionLog other = _test.Store.GetOrCreate(new TopicPartition("other", 0), TestLog.TopicId, Config);
        Fill(other, 6);
        Assert.True(_test.Store.CleanNext(new CleanerOptions(), Now));
        Fill(_test.Log, 20);
        Disk.BeforeOpen = path =>
        {
            if (path.StartsWith(_test.LogPath, StringComparison.Ordinal) && path.EndsWith(".cleaned", StringComparison.Ordinal))
            {
                throw new DiskFullException(path);
            }
        };

        Assert.True(CleanBesideOther(Now));
        Assert.Equal((0, other.ActiveSegmentBaseOffset), (_test.Log.CleanedUpTo, other.CleanedUpTo));

        Disk.BeforeOpen = null;
        Assert.True(CleanBesideOther(Now + new CleanerOptions().BackoffMs));
        Assert.Equal(_test.Log.ActiveSegmentBaseOffset, _test.Log.CleanedUpTo);

        bool CleanBesideOther(long wallClockMs)
        {
            Fill(other, 6);
            return _test.Store.CleanNext(new CleanerOptions(), wallClockMs);
        }
    }

    private void Fill(PartitionLog log, int count)
    {
        for (int at = 0; at < count; at++) log.Append(Keyed.At(Now, "key", $"{at}"), new AppendContext(0, AppendOrigin.Client, Now));
        log.UpdateHighWatermark(log.LogEndOffset);
        _test.WaitForLane();
    }
}
