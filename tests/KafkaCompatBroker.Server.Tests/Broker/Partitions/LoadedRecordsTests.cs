using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Three partitions of one directory have a batch that is not in the page cache. The bound has room for one and a half.</summary>
public sealed class LoadedRecordsTests : IDisposable
{
    private static readonly byte[] Batch = Batches.Of(new string('x', 40_000));
    private static readonly int Size = Batch.Length;

    private readonly FetchFixture _broker = new(partitionCount: 6, followers: [], loadedBytesMax: Size * 3 / 2);
    private readonly int[] _partitions;

    public LoadedRecordsTests()
    {
        _partitions = [.. Enumerable.Range(0, 6).Where(index => _broker.Files(index) == _broker.Files(0))];
        foreach (int index in _partitions) _broker.Append(index, [.. Batch]);
        _broker.Files(0).DuringDeviceRead = static () => Assert.Equal("disk-reads", Thread.CurrentThread.Name);
    }

    public void Dispose() => _broker.Dispose();

    [Fact]
    public async Task A_response_ends_at_the_bound_without_waiting_for_its_minimum_size_and_gives_the_room_back()
    {
        for (int round = 0; round < 3; round++) Assert.Equal([Size, Size, 0], await FetchOutOfTurnAsync(bytesMin: 3 * Size));
    }

    [Fact]
    public async Task The_last_partition_gets_its_turn()
    {
        int[] last = new int[6];
        for (int round = 0; round < last.Length; round++) last[round] = (await FetchAsync())[2];

        Assert.Equal([0, Size], last.Distinct().Order());
    }

    [Fact]
    public async Task A_postponed_partition_has_its_offsets()
    {
        FetchResponse response = await WithinAsync(_broker.SendAsync(Request(1, _partitions)));

        FetchResponse.PartitionData last = response.Responses[0].Partitions[2];
        Assert.Equal((ErrorCode.None, 0, 1), (last.ErrorCode, last.Records?.Length ?? 0, last.HighWatermark));
    }

    [Fact]
    public async Task Consumers_that_have_stopped_reading_block_nobody_and_soon_take_no_room()
    {
        List<RequestContext> unsent = [];
        for (int count = 0; count < 20; count++) await WithinAsync(_broker.SendAsync(Request(1, _partitions), keep: unsent.Add));
        Assert.Equal([Size, 0, 0], await FetchOutOfTurnAsync());

        _broker.Advance(2 * LoadedRecords.PeriodMs);
        Assert.Equal([Size, Size, 0], await FetchOutOfTurnAsync());

        // What no longer counts is not given back a second time.
        foreach (RequestContext context in unsent) context.DisposeLeases();
        Assert.Equal([Size, Size, 0], await FetchOutOfTurnAsync());
    }

    [Fact]
    public async Task Records_in_the_page_cache_are_not_bounded()
    {
        _broker.Files(0).DuringDeviceRead = null;

        Assert.Equal([Size, Size, Size], await FetchAsync());
    }

    // The smallest of a few responses, in which no partition that would have been postponed had its turn.
    private async Task<int[]> FetchOutOfTurnAsync(int bytesMin = 1)
    {
        List<int[]> responses = [];
        for (int count = 0; count < 5; count++) responses.Add(await FetchAsync(bytesMin));
        return responses.MinBy(static sizes => sizes.Sum())!;
    }

    private Task<int[]> FetchAsync(int bytesMin = 1) => WithinAsync(_broker.FetchAsync(Request(bytesMin, _partitions)));
}
