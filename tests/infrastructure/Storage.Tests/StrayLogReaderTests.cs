using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Keeping;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>The stray log has ten batches of one record, in segments that begin at 0, 4 and 8. The last two have the epoch 8.</summary>
public sealed class StrayLogReaderTests : IDisposable
{
    private static readonly int BatchBytes = Batches.Of("x").Length;

    private readonly TestLog _test = TestLog.Create(TestLog.Config() with { SegmentBytes = 4 * BatchBytes, IndexIntervalBytes = 1 });

    public StrayLogReaderTests()
    {
        for (int at = 0; at < 10; at++) _test.Append(Batches.Of("x"), leaderEpoch: at < 8 ? 7 : 8);
        _test.Log.Flush();
        _test.Store.Keep(TestLog.Partition);
        Reader = Assert.Single(_test.Store.Directories[0].Kept.StrayReaders);
    }

    private StrayLogReader Reader { get; }

    public void Dispose() => _test.Dispose();

    [Fact]
    public void It_is_described_and_read_from_any_offset_in_any_order()
    {
        DescribeStraysResponse.LogData log = Reader.Describe()!;

        Assert.Equal(
            (TestLog.TopicId, 0, 10, 8, false), (log.TopicId, log.LogStartOffset, log.EndOffset, log.LastEpoch, log.IsTruncatedEnd));
        Assert.Equal(["5 6", "7", "1 2", "1 2", "9", ""], ((long[])[5, 7, 1, 1, 9, 10]).Select(offset => Read(offset, 2 * BatchBytes)));
        Assert.Equal("0", Read(0, bytesMax: 1));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Reader.Read(11, BatchBytes).ErrorCode);
    }

    [Theory]
    [InlineData(0, 2, "9 8")]
    [InlineData(0, 80, "8 7")]
    [InlineData(4096, 0, "10 8")]
    public void A_torn_or_unwritten_end_is_no_part_of_it(int zeros, int lostBytes, string endAndEpoch)
    {
        Change(8, bytes => [.. bytes[..^lostBytes], .. new byte[zeros]]);

        DescribeStraysResponse.LogData log = Reader.Describe()!;

        Assert.Equal(endAndEpoch, $"{log.EndOffset} {log.LastEpoch}");
        Assert.Equal("", Read(log.EndOffset));
    }

    [Theory]
    [InlineData(4, 1, RecordBatchLayout.Records, "4|damaged until 6|6 7")]
    [InlineData(4, 1, RecordBatchLayout.Length, "4|damaged until 6|6 7")]
    [InlineData(4, 1, 6, "4|damaged until 6|6 7")]
    [InlineData(8, 0, RecordBatchLayout.Records, "damaged until 9|9|")]
    [InlineData(8, 1, RecordBatchLayout.Records, "8|damaged until 10|")]
    public void Damage_is_reported_with_the_offset_at_which_the_log_goes_on(long segment, int batch, int position, string reads)
    {
        Change(segment, bytes =>
        {
            bytes[(batch * BatchBytes) + position] ^= 1;
            return bytes;
        });

        Assert.Equal(reads, $"{Read(segment)}|{Read(segment + 1)}|{Read(segment + 2)}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_is_taken_back_only_for_its_topic_id_and_while_no_log_directory_has_failed(bool hasFailed)
    {
        using TestDirectory other = new();
        _test.Kill();
        using LogStore store = TestLog.OpenStore(new() { Directories = [_test.Path, other.Path] });
        store.Load(static _ => TestLog.Config());
        if (hasFailed) store.Directories[1].Environment.Fence("write", new IOException("failed"));

        Assert.Null(store.TakeBack(TestLog.Partition, new(7, 7)));
        Assert.Equal(hasFailed ? null : store.Directories[0], store.TakeBack(TestLog.Partition, TestLog.TopicId));
    }

    [Fact]
    public async Task A_log_that_is_taken_back_serves_no_deleted_records_and_checkpoints_its_start()
    {
        PartitionLog log = TakeBack();
        log.UpdateHighWatermark(10);
        Assert.True(log.AdvanceLogStartOffset(2));
        _test.Store.Keep(TestLog.Partition);
        Assert.Equal(2, Assert.Single(_test.Store.Directories[0].Kept.StrayReaders).Describe()!.LogStartOffset);

        log = TakeBack();

        Assert.Equal((2, 10), (log.LogStartOffset, log.LogEndOffset));
        Assert.Empty(Directory.GetFiles(log.DirectoryPath, "*.start.deleted"));
        await UntilAsync(() => _test.Store.Directories[0].LogStartOffsets.HighestOf(TestLog.Partition) == 2);

        PartitionLog TakeBack() => _test.Store.GetOrCreate(
            TestLog.Partition, TestLog.TopicId, TestLog.Config(), _test.Store.TakeBack(TestLog.Partition, TestLog.TopicId));
    }

    [Fact]
    public void A_missing_segment_is_damage()
    {
        File.Delete(Path.Combine(Reader.Stray.Path, $"{4:D20}.log"));

        Assert.Equal("0 1 2 3|damaged until 8|8 9", $"{Read(0)}|{Read(4)}|{Read(8)}");
    }

    [Fact]
    public void A_log_that_is_discarded_or_removed_is_no_longer_read_and_fails_no_directory()
    {
        Directory.Delete(Reader.Stray.Path, recursive: true);

        Assert.Null(Reader.Describe());
        Assert.Equal(ErrorCode.KafkaStorageError, Reader.Read(0, BatchBytes).ErrorCode);
        Assert.True(_test.Store.Directories[0].DiscardStray(Reader.Stray.Path));
        Assert.Empty(Directory.GetDirectories(_test.Path));
    }

    private void Change(long baseOffset, Func<byte[], byte[]> change)
    {
        string path = Path.Combine(Reader.Stray.Path, $"{baseOffset:D20}.log");
        File.WriteAllBytes(path, change(File.ReadAllBytes(path)));
    }

    private string Read(long offset, int bytesMax = 10_000)
    {
        FetchDeletedResponse.PartitionResult result = Reader.Read(offset, bytesMax);
        if (result.ErrorCode == ErrorCode.CorruptMessage) return $"damaged until {result.DamageEndOffset}";
        Assert.Equal(ErrorCode.None, result.ErrorCode);
        return string.Join(' ', result.Records!.Value.ToArray().Chunk(BatchBytes).Select(static bytes =>
            RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok && batch.IsCrcValid()
                ? batch.BaseOffset : -1));
    }
}
