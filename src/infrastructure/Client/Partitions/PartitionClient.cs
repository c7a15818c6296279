using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Partitions;

/// <summary>The response for one produced batch.</summary>
/// <param name="Message">The broker's explanation, of the first refused record if it names one; null without any.</param>
/// <param name="BaseOffset">The offset of the first record.</param>
public sealed record ProduceResult(ErrorCode Error, string? Message = null, long BaseOffset = -1);

/// <summary>
/// Produces, fetches and lists offsets, each at the leader of its partition. It makes one attempt; <see cref="RequestRetries"/> makes more.
/// An error of the broker is a result. Without a response, an exception is thrown for which <see cref="RequestFailures.IsNoResponse"/>
/// holds. Thread-safe.
/// </summary>
/// <param name="brokers">The connections.</param>
/// <param name="timeout">How long to wait for a response. It should exceed the timeouts inside the requests.</param>
public sealed class PartitionClient(IBrokerConnections brokers, TimeSpan timeout)
{
    private const short AllReplicas = -1;

    /// <summary>Sends any request to a broker.</summary>
    public async Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, PooledFrame? frame = null)
        where TResponse : IMessage<TResponse> => await brokers.CallAsync(brokerId, request, timeout, frame).WithoutHostPool();

    /// <summary>Appends one batch with acks=all. The leader waits for its followers for <paramref name="timeoutMs"/>.</summary>
    public async Task<ProduceResult> ProduceAsync(LedPartition partition, ReadOnlyMemory<byte> batch, int timeoutMs)
    {
        if (partition.Leader < 0) return new(ErrorCode.LeaderNotAvailable);
        ProduceRequest.PartitionProduceData data = new() { Index = partition.Index, Records = batch };
        ProduceRequest request = new()
        {
            Acks = AllReplicas,
            TimeoutMs = timeoutMs,
            TopicData = [new() { Name = partition.Topic, TopicId = partition.TopicId, PartitionData = [data] }],
        };
        ProduceResponse response = await CallAsync(partition.Leader, request).WithoutHostPool();
        if (response.Responses is not [{ PartitionResponses: [var result] }]) return new(ErrorCode.UnknownServerError);
        string? message = result.RecordErrors.FirstOrDefault()?.BatchIndexErrorMessage ?? result.ErrorMessage;
        return new(result.ErrorCode, message, result.BaseOffset);
    }

    /// <summary>Fetches once. With a frame, the records are valid until that is reused.</summary>
    public async Task<FetchResponse.PartitionData> FetchAsync(PartitionFetch fetch, PooledFrame? frame = null)
    {
        int leader = fetch.Partition.Leader;
        if (leader < 0) return new() { ErrorCode = ErrorCode.LeaderNotAvailable };
        FetchResponse response = await CallAsync(leader, fetch.CreateRequest(), frame).WithoutHostPool();
        return PartitionFetch.ResultOf(response);
    }

    /// <summary>Fetches many partitions of one leader once. With a frame, the records are valid until that is reused.</summary>
    public async Task<FetchResults> FetchAsync(FetchSeries series, IReadOnlyList<PartitionFetch> fetches, PooledFrame? frame = null)
    {
        FetchRequest request = series.CreateRequest(fetches);
        return series.ResultsOf(await CallAsync(series.Leader, request, frame).WithoutHostPool());
    }

    /// <summary>The offset of a partition at a timestamp, which may be one of the special values of <see cref="OffsetListing"/>.</summary>
    public async Task<ListedOffset> ListOffsetAsync(LedPartition partition, long timestamp, OffsetListing? listing = null) =>
        (await ListAtLeaderAsync([partition], timestamp, listing).WithoutHostPool())[0];

    /// <summary>
    /// The same for many partitions, with one request to each leader, all at once. Every partition has a result: those of a leader that
    /// does not respond have NETWORK_EXCEPTION, and nothing is thrown.
    /// </summary>
    public async Task<ListedOffset[]> ListOffsetsAsync(IEnumerable<LedPartition> partitions, long timestamp, OffsetListing? listing = null)
    {
        ListedOffset[][] ofLeaders = await Task.WhenAll(
            partitions.GroupBy(static partition => (partition.Leader, partition.LeaderEpoch)).ToArray(led => TryListAsync([.. led])))
            .WithoutHostPool();
        return [.. ofLeaders.SelectMany(static results => results)];

        async Task<ListedOffset[]> TryListAsync(LedPartition[] led)
        {
            try
            {
                return await ListAtLeaderAsync(led, timestamp, listing).WithoutHostPool();
            }
            catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
            {
                return Failed(led, ErrorCode.NetworkException);
            }
        }
    }

    /// <summary>The same without the partitions that have an error.</summary>
    public async Task<Dictionary<TopicPartition, long>> FindOffsetsAsync(
        IEnumerable<LedPartition> partitions, long timestamp, OffsetListing? listing = null) =>
        (await ListOffsetsAsync(partitions, timestamp, listing).WithoutHostPool())
            .Where(static listed => listed.Error == ErrorCode.None)
            .ToDictionary(static listed => listed.Partition, static listed => listed.Offset);

    private async Task<ListedOffset[]> ListAtLeaderAsync(LedPartition[] led, long timestamp, OffsetListing? listing)
    {
        if (led[0].Leader < 0) return Failed(led, ErrorCode.LeaderNotAvailable);
        ListOffsetsRequest request = ((listing ?? new()) with { LeaderEpoch = led[0].LeaderEpoch })
            .Request(led.Select(static partition => partition.Key), timestamp);
        ListOffsetsResponse response = await CallAsync(led[0].Leader, request).WithoutHostPool();
        ILookup<TopicPartition, ListedOffset> results = OffsetListing.Results(response).ToLookup(static listed => listed.Partition);
        return led.ToArray(partition => results[partition.Key].FirstOrDefault() ?? new(partition.Key, ErrorCode.UnknownServerError, -1));
    }

    private static ListedOffset[] Failed(LedPartition[] led, ErrorCode error) =>
        led.ToArray(partition => new ListedOffset(partition.Key, error, -1));
}
