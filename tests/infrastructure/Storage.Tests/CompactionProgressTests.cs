using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Threading;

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
            _test.Log.Tick(Now, idleMs: long.MaxValue);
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
        Disk.BeforeOpen = RefuseCopy;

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

    [Fact]
    public void A_round_goes_on_after_retention_has_deleted_the_dirty_segment_that_it_reads()
    {
        // The round misses the abort marker, and must not take the producer's next transaction for aborted.
        Transact(sequence: 0, isCommit: false);
        Fill(_test.Log, 6);
        long startOffset = _test.Log.ActiveSegmentBaseOffset;
        Fill(_test.Log, 6);
        long committedOffset = _test.Log.LogEndOffset;
        Transact(sequence: 1, isCommit: true);
        Fill(_test.Log, 6, key: "other");
        Disk.DuringDeviceRead = () =>
        {
            Disk.DuringDeviceRead = null;
            Assert.Empty(Directory.GetFiles(_test.LogPath, "*.log.cleaned"));
            _test.Log.AdvanceLogStartOffset(startOffset);
            _test.WaitForLane();
            _test.Log.DeleteOldSegments(Now);
            _test.Log.Tick(Now, idleMs: long.MaxValue);
            Assert.Empty(TestDirectory.DeletedFiles(_test.LogPath));
        };

        Assert.True(_test.Store.CleanNext(new CleanerOptions(), Now));

        Assert.Equal(startOffset, _test.Log.LogStartOffset);
        Assert.Equal(committedOffset, Keyed.ReadAll(_test.Log, startOffset)[0].Offset);

        void Transact(int sequence, bool isCommit)
        {
            RecordBatchOptions options = new() { ProducerId = 7, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = true };
            Assert.Equal(ErrorCode.None, _test.Append(Keyed.Batch(options, ("key", "value"))).Error);
            Assert.Equal(ErrorCode.None, _test.Append(Batches.Marker(isCommit, 7, 0), origin: AppendOrigin.Coordinator).Error);
        }
    }

    [Theory]
    [InlineData("room")]
    [InlineData("no compaction")]
    [InlineData("nothing due")]
    public void A_lasting_lack_of_room_is_a_finding_until_there_is(string end)
    {
        FakeTimeProvider clock = new();
        FailingWork failing = _test.Log.Environment.Failing;
        failing.UseClock(clock);
        Fill(_test.Log, 20);
        Disk.BeforeOpen = RefuseCopy;

        Assert.False(CleanAfter(minutes: 0));
        Assert.Empty(failing.Describe());
        Assert.False(CleanAfter(minutes: 1));
        Assert.Equal([$"compaction of {_test.LogPath} (no room on {_test.Path})"], failing.Describe());

        if (end == "room") Disk.BeforeOpen = null;
        else _test.Log.Config = end == "nothing due" ? Config with { MinCleanableDirtyRatio = 1 } : Config with { IsCompacted = false };
        Assert.Equal(end == "room", CleanAfter(minutes: 5));
        Assert.Empty(failing.Describe());

        bool CleanAfter(int minutes)
        {
            clock.Advance(TimeSpan.FromMinutes(minutes));
            return _test.Store.CleanNext(new CleanerOptions(), Now + (minutes * 60_000));
        }
    }

    [Fact]
    public void A_log_that_cannot_be_parsed_is_a_finding_that_names_the_restart()
    {
        // The checksum is right, but the record is longer than its batch.
        byte[] batch = Batches.Assigned(Keyed.At(Now, "key", "value"), baseOffset: 0, leaderEpoch: 0);
        batch[61] = 120;
        BinaryPrimitives.WriteUInt32BigEndian(batch.AsSpan(17), Crc32C.Compute(batch.AsSpan(21)));
        Assert.Equal(ErrorCode.None, _test.Log.AppendFromLeader(batch, Now).Error);
        Fill(_test.Log, 6);

        Assert.False(_test.Store.CleanNext(new CleanerOptions(), Now));

        Assert.True(_test.Log.IsUncleanable);
        Assert.EndsWith("only after a restart)", Assert.Single(_test.Log.Environment.Failing.Describe()), StringComparison.Ordinal);
    }

    private void RefuseCopy(string path)
    {
        if (path.StartsWith(_test.LogPath, StringComparison.Ordinal) && path.EndsWith(".cleaned", StringComparison.Ordinal))
        {
            throw new DiskFullException(path);
        }
    }

    private void Fill(PartitionLog log, int count, string key = "key")
    {
        for (int at = 0; at < count; at++) log.Append(Keyed.At(Now, key, $"{at}"), new AppendContext(0, AppendOrigin.Client, Now));
        log.UpdateHighWatermark(log.LogEndOffset);
        _test.WaitForLane();
    }
}
