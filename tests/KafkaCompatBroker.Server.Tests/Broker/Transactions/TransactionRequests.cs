using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

/// <summary>The requests that a transactional producer and a consumer of its records send to brokers.</summary>
internal static class TransactionRequests
{
    public static Task<InitProducerIdResponse> InitAsync(this TestClient client, string id, short version = 5, int timeoutMs = 60_000) =>
        client.CallAsync(new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = timeoutMs }, version);

    public static async Task<ErrorCode> AddAsync(
        this TestClient client, string id, InitProducerIdResponse producer, string topic, short version)
    {
        AddPartitionsToTxnRequest.AddPartitionsToTxnTopic[] topics = [new() { Name = topic, Partitions = [0] }];
        AddPartitionsToTxnRequest request = version < 4
            ? new()
            {
                V3AndBelowTransactionalId = id,
                V3AndBelowProducerId = producer.ProducerId,
                V3AndBelowProducerEpoch = producer.ProducerEpoch,
                V3AndBelowTopics = topics,
            }
            : new()
            {
                Transactions = [new()
            {
                TransactionalId = id, ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, Topics = topics,
            }]
            };
        AddPartitionsToTxnResponse response = await client.CallAsync(request, version);
        return (version < 4 ? response.ResultsByTopicV3AndBelow
            : response.ResultsByTransaction[0].TopicResults)[0].ResultsByPartition[0].PartitionErrorCode;
    }

    public static async Task<ErrorCode> ProduceAsync(
        this TestClient client, string id, InitProducerIdResponse producer, string topic, int sequence, short version,
        params string[] values)
    {
        RecordBatchOptions options =
            new()
            {
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.ProducerEpoch,
                BaseSequence = sequence,
                IsTransactional = true,
            };
        ProduceResponse response = await client.CallAsync(
            TestRequests.Produce(topic, 0, Batches.Build(options, values), transaction: id), version);
        return response.Responses[0].PartitionResponses[0].ErrorCode;
    }

    public static Task<EndTxnResponse> EndAsync(
        this TestClient client, string id, InitProducerIdResponse producer, bool isCommit, short version) =>
        client.CallAsync(
            new EndTxnRequest
            {
                TransactionalId = id,
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.ProducerEpoch,
                Committed = isCommit,
            },
            version);

    /// <summary>Waits until no markers are in flight: the EndTxn response is sent before they are written.</summary>
    public static Task UntilMarkedAsync(this TestClient coordinator, string id) => UntilAsync(
        async () => (await coordinator.CallAsync(
            new DescribeTransactionsRequest { TransactionalIds = [id] }, 0)).TransactionStates[0].TransactionState,
        static state => state is not ("PrepareCommit" or "PrepareAbort"));

    /// <summary>Waits until the last stable offset reaches the given offset, and returns the aborted transactions.</summary>
    public static async Task<FetchResponse.AbortedTransaction[]> UntilStableAsync(this TestClient client, string topic, long offset)
    {
        FetchRequest request = new()
        {
            MaxWaitMs = 0,
            MinBytes = 1,
            MaxBytes = 1_000_000,
            IsolationLevel = 1,
            Topics = [new() { Topic = topic, Partitions = [new() { Partition = 0, FetchOffset = 0, PartitionMaxBytes = 1_000_000 }] }],
        };
        FetchResponse.PartitionData stable = await UntilAsync(
            async () => (await client.CallAsync(request, 12)).Responses[0].Partitions[0],
            partition => partition.LastStableOffset == offset,
            partition => $"the last stable offset is {partition.LastStableOffset}, not {offset}");
        return stable.AbortedTransactions ?? [];
    }
}
