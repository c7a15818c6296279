using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What a loss of power leaves of files that were not flushed, made by hand.</summary>
public sealed class PowerLossTests : IDisposable
{
    private static readonly int BatchBytes = Batches.Of("a").Length;

    private readonly TestDirectory _home = new();

    private string LogPath => Path.Combine(_home.Path, TestLog.Partition.ToString());

    public void Dispose() => _home.Dispose();

    [Theory]
    [InlineData(false, new long[] { 0 })]
    [InlineData(true, new long[] { 0, 2 })]
    public void A_segment_that_ends_early_ends_the_log_unless_it_was_flushed_and_may_be_compacted(bool isFlushed, long[] offsets)
    {
        WriteTwoSegments(isFlushed);
        using (FileStream first = File.OpenWrite(Path.Combine(LogPath, SegmentName.Of(0, SegmentName.LogSuffix))))
        {
            first.SetLength(BatchBytes);
        }

        using TestLog reopened = TestLog.Open(_home.Path, TestLog.Config() with { IsCompacted = true });

        Assert.Equal(offsets, TestLog.ReadAll(reopened.Log, 0).Select(record => record.Offset));
        Assert.Empty(TestDirectory.DeletedFiles(LogPath));
    }

    [Fact]
    public void Records_whose_topic_id_is_lost_are_given_to_no_topic()
    {
        WriteTwoSegments(isFlushed: false);
        File.WriteAllBytes(Path.Combine(LogPath, PartitionMetadata.FileName), []);

        using TestLog reopened = TestLog.Open(_home.Path);

        Assert.Equal(0, reopened.Log.LogEndOffset);
        Assert.Single(Directory.GetDirectories(_home.Path, "*-stray"));
    }

    private void WriteTwoSegments(bool isFlushed)
    {
        using LogStore store = LogStore.Open(
            new LogStoreOptions { Directories = [_home.Path] }, TimeProvider.System, NullLogger.Instance, TestFileStores.Open,
            _ => new StalledLane());
        PartitionLog log = store.GetOrCreate(TestLog.Partition, TestLog.TopicId, TestLog.Config() with { SegmentBytes = 2 * BatchBytes });
        for (int count = 0; count < 3; count++) log.Append(Batches.Of("a"), new AppendContext(0, AppendOrigin.Client, TestLog.WallClockMs));
        Assert.Equal(2, log.SegmentCount);
        if (isFlushed) log.Flush();
    }

    private sealed class StalledLane : IStorageLane
    {
        public void Start(Action work) => work();

        public void Post(Action work)
        {
        }
    }
}
