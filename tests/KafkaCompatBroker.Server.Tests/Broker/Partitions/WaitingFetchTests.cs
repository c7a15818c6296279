using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>When a fetch with a minimum size completes. The time stands still, so none of them ends by its deadline.</summary>
public sealed class WaitingFetchTests : IDisposable
{
    private static readonly int Size = Batches.Of("a").Length;

    private readonly FetchFixture _broker = new();

    public void Dispose() => _broker.Dispose();

    [Fact]
    public async Task A_waiting_fetch_counts_bytes_and_reads_once()
    {
        int reads = 0;
        _broker.Files(0).DuringDeviceRead = _broker.Files(1).DuringDeviceRead = () => Interlocked.Increment(ref reads);
        Task<int[]> fetch = _broker.FetchAsync(Request(40 * Size, 0, 1));
        for (int count = 0; count < 39; count++) _broker.Append(count % 2, Batches.Of("a"));
        Assert.False(fetch.IsCompleted);

        _broker.Append(1, Batches.Of("a"));

        Assert.Equal([20 * Size, 20 * Size], await WithinAsync(fetch));

        // What comes from the device is read once for its check, and once for the response.
        Assert.Equal(2 * 2, reads);
    }

    [Fact]
    public async Task A_partition_counts_up_to_its_limit_even_if_its_batch_does_not_fit()
    {
        FetchRequest request = Request(Size + 10, 0, 1);
        request.Topics[0].Partitions[1].PartitionMaxBytes = 10;
        _broker.Append(1, Batches.Of("a"));
        Task<int[]> fetch = _broker.FetchAsync(request);
        _broker.Append(1, Batches.Of("a"));
        Assert.False(fetch.IsCompleted);

        _broker.Append(0, Batches.Of("a"));

        Assert.Equal([Size, 0], await WithinAsync(fetch));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fetch_does_not_wait_for_a_segment_that_has_ended(bool waitsFirst)
    {
        _broker.Partition(0).Configure(_broker.Partition(0).Log.Config with { SegmentBytes = Size }, 1);
        _broker.Append(0, Batches.Of("a"));
        Task<int[]>? waiting = waitsFirst ? _broker.FetchAsync(Request(100 * Size, 0, 1)) : null;
        Assert.False(waiting?.IsCompleted ?? false);

        _broker.Append(0, Batches.Of("a"));

        Assert.Equal([Size, 0], await WithinAsync(waiting ?? _broker.FetchAsync(Request(100 * Size, 0, 1))));
    }

    [Fact]
    public async Task A_fetch_above_the_last_stable_offset_does_not_wait()
    {
        Begin(producerId: 1);
        FetchRequest request = Request(1, 0);
        (request.IsolationLevel, request.Topics[0].Partitions[0].FetchOffset) = (1, 1);

        Assert.Equal(0, Assert.Single(await WithinAsync(_broker.FetchAsync(request))));
    }

    [Fact]
    public async Task Records_behind_an_open_transaction_count_when_it_ends()
    {
        _broker.Append(0, Batches.Of("a"));
        Begin(producerId: 1);
        Begin(producerId: 2);
        for (int count = 0; count < 10; count++) _broker.Append(0, Batches.Of("a"));
        Commit(producerId: 1);
        FetchRequest request = Request(10 * Size, 0, 1);
        request.IsolationLevel = 1;
        Task<int[]> fetch = _broker.FetchAsync(request);
        Assert.False(fetch.IsCompleted);

        Commit(producerId: 2);

        Assert.Equal([(int)_broker.Partition(0).Log.SizeBytes, 0], await WithinAsync(fetch));
    }

    [Fact]
    public async Task Records_that_the_broker_decompresses_count_with_their_size_in_the_log()
    {
        _broker.Partition(0).Configure(_broker.Partition(0).Log.Config with { Compression = CompressionType.None }, 1);
        Task<int[]> fetch = _broker.FetchAsync(Request(5_000, 0, 1));

        _broker.Append(0, Batches.Build(new() { Codec = CompressionType.Gzip }, new string('a', 5_000)));

        Assert.Equal([(int)_broker.Partition(0).Log.SizeBytes, 0], await WithinAsync(fetch));
    }

    [Fact]
    public async Task An_error_of_one_partition_ends_the_wait()
    {
        _broker.Append(0, Batches.Of("a"));
        Task<int[]> fetch = _broker.FetchAsync(Request(100 * Size, 0, 1));

        _broker.Partition(1).Abandon(ErrorCode.KafkaStorageError);

        Assert.Equal([Size, -1], await WithinAsync(fetch));
    }

    private void Begin(long producerId)
    {
        _broker.Partition(0).Configure(_broker.Partition(0).Log.Config with { VerifiesTransactions = false }, 1);
        RecordBatchOptions options = new() { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        _broker.Append(0, Batches.Build(options, "a"));
    }

    private void Commit(long producerId)
    {
        byte[] marker = ControlRecords.EndTransactionMarker(true, producerId, 0, 0, Batches.TimestampMs);
        Assert.Equal(ErrorCode.None, _broker.Partition(0).AppendMarker(marker, 0, Batches.TimestampMs, out _).Error);
    }
}
