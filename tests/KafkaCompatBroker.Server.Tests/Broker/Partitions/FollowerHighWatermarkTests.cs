using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>When follower 2 learns a new high watermark. It has fetched one record, and so has follower 3.</summary>
public sealed class FollowerHighWatermarkTests : IDisposable
{
    private readonly FetchFixture _broker = new(2, 3);

    public void Dispose() => _broker.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_next_records_carry_the_high_watermark(bool isLastToAcknowledge)
    {
        Task<FetchResponse> fetch = await CommitAsync(isLastToAcknowledge);
        _broker.Advance(249);
        Assert.False(fetch.IsCompleted);

        _broker.Append(0, Batches.Of("b"));

        Assert.Equal((1, Batches.Of("b").Length), Result(await WithinAsync(fetch)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_records_the_high_watermark_is_sent_long_before_the_fetch_expires(bool isLastToAcknowledge)
    {
        Task<FetchResponse> fetch = await CommitAsync(isLastToAcknowledge);

        _broker.Advance(250);

        Assert.Equal((1, 0), Result(await WithinAsync(fetch)));
    }

    [Fact]
    public async Task A_new_high_watermark_does_not_extend_the_wait_of_a_fetch()
    {
        _broker.Append(0, Batches.Of("a"));
        int session = (await FetchAsync(2, offset: 0, session: 0, epoch: 0)).SessionId;
        Task<FetchResponse> fetch = FetchAsync(2, offset: 1, session, epoch: 1, waitMs: 500);
        _broker.Advance(490);
        await FetchAsync(3, offset: 1, session: 0, epoch: -1, waitMs: 0);

        _broker.Advance(10);

        Assert.Equal((1, 0), Result(await WithinAsync(fetch)));
    }

    private static (long HighWatermark, int Bytes) Result(FetchResponse response)
    {
        FetchResponse.PartitionData partition = Assert.Single(Assert.Single(response.Responses).Partitions);
        return (partition.HighWatermark, partition.Records?.Length ?? 0);
    }

    private async Task<Task<FetchResponse>> CommitAsync(bool isLastToAcknowledge)
    {
        _broker.Append(0, Batches.Of("a"));
        int session = (await FetchAsync(2, offset: 0, session: 0, epoch: 0)).SessionId;
        if (isLastToAcknowledge) await FetchAsync(3, offset: 1, session: 0, epoch: -1, waitMs: 0);
        Task<FetchResponse> fetch = FetchAsync(2, offset: 1, session, epoch: 1);
        if (!isLastToAcknowledge) await FetchAsync(3, offset: 1, session: 0, epoch: -1, waitMs: 0);
        Assert.Equal(1, _broker.Partition(0).HighWatermark);
        return fetch;
    }

    private Task<FetchResponse> FetchAsync(int follower, long offset, int session, int epoch, int waitMs = 60_000)
    {
        FetchRequest request = Request(1, 0);
        (request.ReplicaId, request.SessionId, request.SessionEpoch, request.MaxWaitMs) = (follower, session, epoch, waitMs);
        request.Topics[0].Partitions[0].FetchOffset = offset;
        return _broker.SendAsync(request, connectionId: follower);
    }
}
