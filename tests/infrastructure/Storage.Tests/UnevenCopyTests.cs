using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>
/// A program copies the directory of a running node, so the checkpoints and the clean-shutdown marker are of another moment than a log.
/// The log must still name every transaction whose abort marker it has.
/// </summary>
public class UnevenCopyTests
{
    private static readonly LogConfig Config = TestLog.Config() with { SegmentBytes = 700, IndexIntervalBytes = 100 };

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(12, true)]
    [InlineData(12, false)]
    public void Aborts_are_found_when_only_the_checkpoints_and_records_are_up_to_date(int laterAborts, bool hasMarker)
    {
        using var home = new TestDirectory();
        _ = AbortAndClose(home.Path, firstProducer: 10, count: 6);
        using TestDirectory copy = TestDirectory.CrashImageOf(home.Path);
        AbortedTransaction[] expected = AbortAndClose(home.Path, firstProducer: 100, laterAborts);
        Assert.Equal(6 + laterAborts, expected.Length);

        // A segment has empty index files from its first batch on. The background work that completes them has not run yet.
        foreach (string segment in Directory.GetFiles(Path.Combine(home.Path, "topic-0"), "*.log"))
        {
            File.Copy(segment, InCopy(segment), overwrite: true);
            File.AppendAllText(Path.ChangeExtension(InCopy(segment), ".index"), "");
            File.AppendAllText(Path.ChangeExtension(InCopy(segment), ".timeindex"), "");
        }

        foreach (string checkpoint in Directory.GetFiles(home.Path, "*-checkpoint")) File.Copy(checkpoint, InCopy(checkpoint), true);
        if (!hasMarker) File.Delete(Path.Combine(copy.Path, ".kafka_cleanshutdown"));

        foreach (bool clean in new[] { false, true, true })
        {
            using TestLog test = TestLog.Open(copy.Path, Config);
            Assert.Equal(expected, test.Log.AbortedTransactions(0, long.MaxValue));
            test.Store.Close(clean);
        }

        string InCopy(string path) => Path.Combine(copy.Path, Path.GetRelativePath(home.Path, path));
    }

    [Fact]
    public void A_roll_during_a_flush_does_not_put_the_snapshot_before_the_indexes()
    {
        using HeldSyncStore store = new(heldSync: int.MaxValue);
        string Named(long offset, string suffix) => Path.Combine(store.Log.DirectoryPath, SegmentName.Of(offset, suffix));
        string snapshot = Named(store.Log.LogEndOffset, SegmentName.SnapshotSuffix);
        string checksums = Named(store.Log.ActiveSegmentBaseOffset, SegmentName.ChecksumSuffix);
        int syncs = 0;
        bool wasEarly = false;
        store.Disk.BeforeSync = _ =>
        {
            if (Interlocked.Increment(ref syncs) == 1) store.RequireEnd(() => store.Append(store.Log, 1));
            wasEarly |= File.Exists(snapshot) && !File.Exists(checksums);
        };

        store.Log.Flush();
        TestLog.WaitForLane(store.Logs);

        Assert.True(File.Exists(snapshot));
        Assert.False(wasEarly);
    }

    private static AbortedTransaction[] AbortAndClose(string path, int firstProducer, int count)
    {
        using TestLog test = TestLog.Open(path, Config);
        for (int producer = firstProducer; producer < firstProducer + count; producer++)
        {
            Assert.Equal(ErrorCode.None, test.Append(Batches.Produced(producer, 0, 0, transactional: true)).Error);
            Assert.Equal(ErrorCode.None, test.Append(Batches.Marker(commit: false, producer, 0), origin: AppendOrigin.Coordinator).Error);
        }

        test.Log.UpdateHighWatermark(test.Log.LogEndOffset);
        AbortedTransaction[] aborted = [.. test.Log.AbortedTransactions(0, long.MaxValue)];
        test.Store.Close(clean: true);
        return aborted;
    }
}
