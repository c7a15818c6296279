using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>A consumer's session of so many partitions that the idle ones are suspended between its fetches.</summary>
public sealed class LargeSessionTests : IDisposable
{
    private const int PartitionCount = 40;
    private static readonly int Size = Batches.Of("a").Length;

    private readonly FetchFixture _broker = new(PartitionCount, followers: []);
    private int _session;
    private int _epoch;

    public void Dispose() => _broker.Dispose();

    [Fact]
    public async Task A_fetch_reads_only_the_partition_that_has_changed()
    {
        await OpenAsync();
        long before = _broker.Partition(0).Counts.Read().Fetches;
        Task<FetchResponse> fetch = SendAsync();
        Assert.False(fetch.IsCompleted);

        _broker.Append(7, Batches.Of("a"));

        Assert.Equal([(7, Size)], await SizesAsync(fetch));
        Assert.Equal(1, _broker.Partition(0).Counts.Read().Fetches - before);
    }

    [Fact]
    public async Task An_unknown_partition_ends_the_session_and_the_last_response_still_has_the_new_records()
    {
        await OpenAsync();
        _broker.Append(7, Batches.Of("a"));

        FetchResponse last = await WithinAsync(SendAsync(request => Seek(request, PartitionCount, offset: 0)));

        Assert.Equal(0, last.SessionId);
        Assert.Equal(
            [(7, ErrorCode.None, Size), (PartitionCount, ErrorCode.UnknownTopicOrPartition, 0)],
            last.Responses.SelectMany(static topic => topic.Partitions)
                .Select(static each => (each.PartitionIndex, each.ErrorCode, each.Records?.Length ?? 0)));
    }

    [Fact]
    public async Task Records_that_exceed_one_response_come_in_the_next()
    {
        await OpenAsync();
        _broker.Append(7, Batches.Of("a"));
        _broker.Append(8, Batches.Of("a"));

        Assert.Equal([(7, Size), (8, 0)], await SizesAsync(SendAsync(static request => request.MaxBytes = 1)));
        Assert.Equal([(8, Size)], await SizesAsync(SendAsync(request => Seek(request, 7, offset: 1))));
    }

    [Fact]
    public async Task A_consumer_seeks_back_in_a_suspended_partition()
    {
        await OpenAsync();
        _broker.Append(7, Batches.Of("a"));
        await SizesAsync(SendAsync());
        Assert.Empty(await SizesAsync(SendAsync(request => Seek(request, 7, offset: 1).MaxWaitMs = 0)));

        Assert.Equal([(7, Size)], await SizesAsync(SendAsync(request => Seek(request, 7, offset: 0))));
    }

    [Fact]
    public async Task A_minimum_size_counts_the_partitions_that_were_suspended()
    {
        await OpenAsync();
        Task<FetchResponse> fetch = SendAsync(static request => request.MinBytes = 2 * Size);
        _broker.Append(7, Batches.Of("a"));
        Assert.False(fetch.IsCompleted);

        _broker.Append(8, Batches.Of("a"));

        Assert.Equal([(7, Size), (8, Size)], (await SizesAsync(fetch)).Order());
    }

    [Fact]
    public async Task A_session_continues_on_another_connection()
    {
        await OpenAsync();
        Task<FetchResponse> fetch = SendAsync(connectionId: 2);

        _broker.Append(7, Batches.Of("a"));

        Assert.Equal([(7, Size)], await SizesAsync(fetch));
    }

    [Fact]
    public async Task Two_sessions_on_one_connection_do_not_end_each_others_waits()
    {
        await OpenAsync();
        (int Id, int Epoch) other = (_session, _epoch);
        await OpenAsync();
        Task<FetchResponse> first = SendAsync();
        Task<FetchResponse> second = SendAsync(request => (request.SessionId, request.SessionEpoch) = (other.Id, other.Epoch + 1));
        await WithinAsync(first);

        // The fetch of the other session has not used an epoch of this one.
        _epoch--;
        Task<FetchResponse> third = SendAsync();
        Assert.False(second.IsCompleted || third.IsCompleted);
        _broker.Append(7, Batches.Of("a"));

        Assert.Equal([(7, Size)], await SizesAsync(second));
        Assert.Equal([(7, Size)], await SizesAsync(third));
    }

    [Fact]
    public async Task A_partition_that_fails_ends_the_wait()
    {
        await OpenAsync();
        Task<FetchResponse> fetch = SendAsync();

        _broker.Partition(7).Abandon(ErrorCode.KafkaStorageError);

        Assert.Equal(ErrorCode.KafkaStorageError, Only(await WithinAsync(fetch)).ErrorCode);
    }

    [Fact]
    public async Task A_new_log_start_offset_is_reported_after_a_second()
    {
        await OpenAsync();
        _broker.Append(7, Batches.Of("a"));
        await SizesAsync(SendAsync());
        await SizesAsync(SendAsync(request => Seek(request, 7, offset: 1).MaxWaitMs = 0));
        Assert.Equal(ErrorCode.None, _broker.Partition(7).DeleteRecordsBefore(1, out _, out _));

        _broker.Advance(1_000);

        Assert.Equal(1, Only(await SendAsync(static request => request.MaxWaitMs = 0)).LogStartOffset);
    }

    [Fact]
    public async Task A_stalled_disk_does_not_hold_up_the_suspended_partitions_of_another()
    {
        await OpenAsync();
        TaskCompletionSource thawed = new();
        _broker.Append(0, Batches.Of("a"));
        _broker.Append(0, Batches.Of("a"));
        _broker.Files(0).DuringDeviceRead = thawed.Task.Wait;
        try
        {
            Task<FetchResponse> fetch = SendAsync();
            _broker.Append(1, Batches.Of("a"));
            _broker.Advance(1_000);

            Assert.Contains((1, Size), await SizesAsync(fetch));
        }
        finally
        {
            thawed.SetResult();
        }
    }

    private static FetchRequest Seek(FetchRequest request, int partition, long offset)
    {
        request.Topics = Request(1, partition).Topics;
        request.Topics[0].Partitions[0].FetchOffset = offset;
        return request;
    }

    private static FetchResponse.PartitionData Only(FetchResponse response) => Assert.Single(Assert.Single(response.Responses).Partitions);

    private static async Task<(int Partition, int Bytes)[]> SizesAsync(Task<FetchResponse> fetch) =>
        [.. (await WithinAsync(fetch)).Responses.SelectMany(static topic => topic.Partitions)
            .Select(static found => (found.PartitionIndex, found.Records?.Length ?? 0))];

    private async Task OpenAsync()
    {
        FetchRequest full = Request(0, [.. Enumerable.Range(0, PartitionCount)]);
        full.SessionEpoch = 0;
        (_session, _epoch) = ((await _broker.SendAsync(full)).SessionId, 0);
        for (int fetch = 0; fetch < 2; fetch++) Assert.Empty(await SizesAsync(SendAsync(static request => request.MaxWaitMs = 0)));
    }

    private Task<FetchResponse> SendAsync(Action<FetchRequest>? change = null, long connectionId = 1)
    {
        FetchRequest request = Request(1);
        (request.SessionId, request.SessionEpoch) = (_session, ++_epoch);
        change?.Invoke(request);
        return _broker.SendAsync(request, connectionId);
    }
}
