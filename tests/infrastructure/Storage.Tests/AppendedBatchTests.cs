using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Appending;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The batch that an append shares with waiting fetches. While the device fails every read, only it can serve one.</summary>
public sealed class AppendedBatchTests : IDisposable
{
    private readonly TestLog _test;
    private FaultyFileStore _files = null!;

    public AppendedBatchTests()
    {
        _test = TestLog.Create(makeFileStore: path => _files = new FaultyFileStore(path));
        _test.Append(Batches.Of("before"));
    }

    private PartitionLog Log => _test.Log;

    public void Dispose() => _test.Dispose();

    [Theory]
    [InlineData(TimestampType.CreateTime, null)]
    [InlineData(TimestampType.LogAppendTime, null)]
    [InlineData(TimestampType.CreateTime, CompressionType.Gzip)]
    public void The_copy_is_what_the_file_has_and_outlives_its_release_while_it_is_leased(TimestampType time, CompressionType? codec)
    {
        Log.Config = Log.Config with { TimestampType = time, Compression = codec };
        AppendForFetches(Batches.Of("a", "b"));
        _files.FailsRead = true;
        LogSlice copy = Read(1);
        Log.EndSharing();
        Assert.Equal(ReadStatus.Failed, Read(1).Status);

        _files.FailsRead = false;
        AppendForFetches(Batches.Of("c", "d"));
        LogSlice stored = Read(1, endOffset: 3);
        using (copy.Lease)
        using (stored.Lease)
        {
            Assert.Equal(stored.Memory.ToArray(), copy.Memory.ToArray());
            Assert.Equal(stored with { Memory = copy.Memory, Lease = copy.Lease }, copy);
        }
    }

    [Theory]
    [InlineData(0, 3, 1000)]
    [InlineData(2, 3, 1000)]
    [InlineData(1, 2, 1000)]
    [InlineData(1, 3, 10)]
    public void Any_other_range_is_read_from_the_file(long offset, long endOffset, int bytesMax)
    {
        AppendForFetches(Batches.Of("a", "b"));
        _files.FailsRead = true;

        Assert.Equal(ReadStatus.Failed, Read(offset, endOffset, bytesMax).Status);
    }

    [Fact]
    public void A_large_batch_is_what_a_search_of_the_file_finds()
    {
        AppendForFetches(Batches.Sized(AppendedBatch.CopiedBytesMax));
        _files.FailsRead = true;
        LogSlice shared = Read(1);
        Log.EndSharing();

        _files.FailsRead = false;
        LogSlice found = Read(1);
        using (shared.Lease)
        using (found.Lease)
        {
            // A range of the file, except on a file store that lends no handles.
            Assert.Equal(found.Memory.ToArray(), shared.Memory.ToArray());
            Assert.Equal(found with { Memory = shared.Memory, Lease = shared.Lease }, shared);
        }
    }

    [Fact]
    public void A_batch_that_was_truncated_is_not_served()
    {
        AppendForFetches(Batches.Of("truncated"));
        Log.TruncateTo(1, TestLog.WallClockMs);
        _test.Append(Batches.Of("kept"), leaderEpoch: 8);

        LogSlice slice = Read(1);
        using (slice.Lease) Assert.Equal(TestLog.ReadBytes(Log, 1, bytesMax: 1000), slice.Memory.ToArray());
    }

    private void AppendForFetches(byte[] batch) => Assert.Equal(
        ErrorCode.None, Log.Append(batch, new AppendContext(7, AppendOrigin.Client, TestLog.WallClockMs) { SharesBatch = true }).Error);

    private LogSlice Read(long offset, long endOffset = long.MaxValue, int bytesMax = int.MaxValue) =>
        Log.Read(offset, bytesMax, endOffset, atLeastOneBatch: true, isToSend: true);
}
