using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Appending;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The batch that an append shares with fetches. While the device fails every read, only it can serve one.</summary>
public sealed class AppendedBatchTests : IDisposable
{
    // Any copy uses up the eighth of it that is spare.
    private readonly HeapReadBudget _budget = new(bytesMax: 64);
    private readonly TestLog _test;
    private FaultyFileStore _files = null!;

    public AppendedBatchTests()
    {
        _test = TestLog.Create(makeFileStore: path => _files = new FaultyFileStore(path));
        Log.Environment.HeapReads = _budget;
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
        Housekeep();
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

    [Theory]
    [InlineData(true, false, 100, true)]
    [InlineData(false, true, 100, true)]
    [InlineData(false, false, 100, false)]
    [InlineData(true, true, LastBatch.KeptBytesMax, false)]
    public void A_small_batch_stays_for_a_later_fetch_if_the_log_is_being_read(bool wasRead, bool isAwaited, int valueBytes, bool stays)
    {
        if (wasRead) Read(0).Lease.Dispose();
        Append(Batches.Sized(valueBytes), isAwaited);
        Log.EndSharing();

        Assert.Equal(stays, IsInMemory(1));
    }

    [Fact]
    public void Only_the_first_batch_after_a_read_is_copied()
    {
        Log.Environment.HeapReads = new(bytesMax: 1_000_000);
        Read(0).Lease.Dispose();
        Append(Batches.Of("first"), isAwaited: false);
        Append(Batches.Of("second"), isAwaited: false);

        // A consumer of a replicated partition reads up to the high watermark.
        Assert.Equal((true, false), (IsInMemory(1, endOffset: 2), IsInMemory(2)));
    }

    [Fact]
    public void Without_spare_memory_only_waiting_fetches_get_the_batch()
    {
        _budget.Take(8);
        AppendForFetches(Batches.Of("a"));
        Assert.True(IsInMemory(1));

        Log.EndSharing();
        Assert.False(IsInMemory(1));
    }

    [Theory]
    [InlineData("is idle")]
    [InlineData("has failed")]
    [InlineData("is closed")]
    [InlineData("is deleted")]
    public void A_log_gives_the_memory_back_when_it(string happens)
    {
        AppendForFetches(Batches.Of("a"));
        Log.EndSharing();
        Assert.False(_budget.HasPlenty);

        if (happens == "has failed") Log.Environment.Fence("append", new IOException("the device is gone"));
        if (happens is "is idle" or "has failed") Housekeep();
        else if (happens == "is closed") _test.Store.Close(clean: true);
        else _test.Store.Delete(TestLog.Partition);
        Assert.True(_budget.HasPlenty);
    }

    private bool IsInMemory(long offset, long endOffset = long.MaxValue)
    {
        _files.FailsRead = true;
        LogSlice slice = Read(offset, endOffset);
        slice.Lease.Dispose();
        return slice.Status == ReadStatus.Ok;
    }

    private void Housekeep() => TestLog.Tick(_test.Store, TestLog.WallClockMs + 1_000);

    private void AppendForFetches(byte[] batch) => Append(batch, isAwaited: true);

    private void Append(byte[] batch, bool isAwaited) => Assert.Equal(
        ErrorCode.None, Log.Append(batch, new(7, AppendOrigin.Client, TestLog.WallClockMs) { SharesBatch = isAwaited }).Error);

    private LogSlice Read(long offset, long endOffset = long.MaxValue, int bytesMax = int.MaxValue) =>
        Log.Read(offset, bytesMax, endOffset, atLeastOneBatch: true, isToSend: true);
}
