using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client.Tests;

public sealed class PartitionClientTests
{
    private static readonly Uuid TopicId = new(1, 2);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Offsets_are_listed_with_one_request_to_each_leader_and_every_partition_has_a_result()
    {
        Brokers brokers = new((broker, request) => broker == 3 ? throw new IOException() : Listed((ListOffsetsRequest)request, broker));

        ListedOffset[] results = await new PartitionClient(brokers, Long)
            .ListOffsetsAsync([Led(0, 1), Led(1, 2), Led(2, 1), Led(3, 3), Led(4, -1), Led(9, 2)], OffsetListing.Latest);

        Assert.Equal([1, 2, 3], brokers.Called);
        Assert.Equal(
            ["0 None 100", "1 None 201", "2 None 102", "3 NetworkException -1", "4 LeaderNotAvailable -1", "9 UnknownServerError -1"],
            results.Select(result => FormattableString.Invariant($"{result.Partition.Partition} {result.Error} {result.Offset}")).Order());
    }

    [Fact]
    public async Task A_batch_goes_to_the_leader_with_acks_all_and_the_error_of_a_record_is_the_message()
    {
        ProduceRequest? sent = null;
        ProduceResponse.PartitionProduceResponse refusal = new()
        {
            ErrorCode = ErrorCode.InvalidRecord,
            ErrorMessage = "of the batch",
            RecordErrors = [new() { BatchIndexErrorMessage = "of the record" }],
        };
        Brokers brokers = new((_, request) =>
        {
            sent = (ProduceRequest)request;
            return new ProduceResponse { Responses = [new() { PartitionResponses = [refusal] }] };
        });

        ProduceResult result = await new PartitionClient(brokers, Long).ProduceAsync(Led(5, 2), new byte[3], 700);

        Assert.Equal([2], brokers.Called);
        Assert.Equal((-1, 700), (sent!.Acks, sent.TimeoutMs));
        Assert.Equal((TopicId, 5), (sent.TopicData[0].TopicId, sent.TopicData[0].PartitionData[0].Index));
        Assert.Equal((ErrorCode.InvalidRecord, "of the record"), (result.Error, result.Message));
    }

    [Theory]
    [InlineData(ErrorCode.None, ErrorCode.ThrottlingQuotaExceeded)]
    [InlineData(ErrorCode.FetchSessionTopicIdError, ErrorCode.FetchSessionTopicIdError)]
    public async Task A_fetch_response_without_the_partition_is_an_error(ErrorCode ofResponse, ErrorCode expected)
    {
        Brokers brokers = new((_, _) => new FetchResponse { ErrorCode = ofResponse });

        Assert.Equal(expected, (await new PartitionClient(brokers, Long).FetchAsync(new(Led(0, 1), 0, 1))).ErrorCode);
    }

    [Fact]
    public async Task Nothing_is_sent_without_a_leader()
    {
        Brokers brokers = new((_, _) => throw new InvalidOperationException());
        PartitionClient client = new(brokers, Long);

        Assert.Equal(ErrorCode.LeaderNotAvailable, (await client.ProduceAsync(Led(0, -1), default, 0)).Error);
        Assert.Equal(ErrorCode.LeaderNotAvailable, (await client.FetchAsync(new(Led(0, -1), 0, 1))).ErrorCode);
    }

    [Fact]
    public async Task A_timeout_fails_a_fetch_and_a_produce_and_leaves_an_offset_out()
    {
        Brokers brokers = new((_, _) => throw new TimeoutException());
        PartitionClient client = new(brokers, Long);

        await Assert.ThrowsAsync<TimeoutException>(() => client.FetchAsync(new(Led(0, 1), 0, 1)));
        await Assert.ThrowsAsync<TimeoutException>(() => client.ProduceAsync(Led(0, 2), default, 0));
        Assert.Empty(await client.FindOffsetsAsync([Led(0, 3)], OffsetListing.Latest));

        Assert.Equal([1, 2, 3], brokers.Called);
    }

    [Theory]
    [InlineData(ErrorCode.None, 300, 3)]
    [InlineData(ErrorCode.MessageTooLarge, 300, 3)]
    [InlineData(ErrorCode.LeaderNotAvailable, -1, 1)]
    public async Task Retries_follow_the_leader_until_a_final_result_or_their_timeout(ErrorCode last, int timeoutSeconds, int attempts)
    {
        Brokers brokers = new((broker, _) => broker == 1 ? throw new IOException() : new ProduceResponse
        {
            Responses = [new() { PartitionResponses = [new() { ErrorCode = broker == 2 ? ErrorCode.NotLeaderOrFollower : last }] }],
        });
        PartitionClient client = new(brokers, Long);
        int leader = 0;

        ProduceResult result = await new RequestRetries(TimeProvider.System, TimeSpan.FromSeconds(timeoutSeconds)).RunAsync(
            async () => await client.ProduceAsync(Led(0, ++leader), default, 0),
            produced => produced.Error,
            new(ErrorCode.LeaderNotAvailable));

        Assert.Equal(last, result.Error);
        Assert.Equal(Enumerable.Range(1, attempts), brokers.Called);
    }

    private static LedPartition Led(int index, int leader) => new("t", TopicId, index, leader);

    // The response lacks partition 9.
    private static ListOffsetsResponse Listed(ListOffsetsRequest request, int broker) => new()
    {
        Topics =
        [
            new()
            {
                Name = "t",
                Partitions =
                [
                    .. from index in request.Topics[0].Partitions.Select(partition => partition.PartitionIndex)
                       where index != 9
                       let offset = (100 * broker) + index
                       select new ListOffsetsResponse.ListOffsetsPartitionResponse { PartitionIndex = index, Offset = offset },
                ],
            },
        ],
    };

    private sealed class Brokers(Func<int, IMessage, IMessage> respond) : IBrokerConnections
    {
        public List<int> Called { get; } = [];

        public Task<TResponse> CallAsync<TResponse>(int brokerId, IRequestFor<TResponse> request, TimeSpan timeout, PooledFrame? frame)
            where TResponse : IMessage<TResponse>
        {
            Called.Add(brokerId);
            return Task.FromResult((TResponse)respond(brokerId, request));
        }
    }
}
