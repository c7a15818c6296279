using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>Writes transactions to the first partition of a topic, without a coordinator.</summary>
internal static class LogWriting
{
    public static readonly (string, string) Unverified = ("transaction.partition.verification.enable", "false");

    /// <param name="commits">Null leaves it open.</param>
    public static async Task TransactAsync(this TestBroker broker, string topic, long producerId, bool? commits, params string[] values)
    {
        using TestClient client = await broker.ConnectAsync();
        RecordBatchOptions options = new() { ProducerId = producerId, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        var response = await client.CallAsync(TestRequests.Produce(topic, 0, Batches.Build(options, values), transaction: "t"), 9);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
        if (commits is { } result) await broker.EndTransactionAsync(topic, producerId, result);
    }

    public static async Task EndTransactionAsync(this TestBroker broker, string topic, long producerId, bool commits)
    {
        using TestClient client = await broker.ConnectAsync();
        WriteTxnMarkersRequest request = new()
        {
            Markers =
                [new() { ProducerId = producerId, TransactionResult = commits, Topics = [new() { Name = topic, PartitionIndexes = [0] }] }],
        };
        Assert.Equal(ErrorCode.None, (await client.CallAsync(request, 1)).Markers[0].Topics[0].Partitions[0].ErrorCode);
    }
}
