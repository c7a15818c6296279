using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using static KafkaCompatBroker.Tiering.Tests.TestPartition;

namespace KafkaCompatBroker.Tiering.Tests;

public sealed class LateRetryTests : IDisposable
{
    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_retry_whose_batch_is_only_remote_gets_its_original_offset()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, _store.PropertiesWith());
        TestPartition partition = new(cluster.Brokers[0]);
        await partition.FillAsync();
        await partition.Broker.RestartAsync();
        await UntilPassesAsync(() => partition.AssertRecordsAsync(0, 13));

        for (int offset = 0; offset < 12; offset++)
        {
            RecordBatchOptions options = new() { ProducerId = ProducerId, ProducerEpoch = 0, BaseSequence = offset };
            Assert.Equal(offset, await partition.ProduceAsync(BatchAt(offset, options)));
        }

        await partition.ProduceAsync(13, 14);
    }

    [Fact]
    public async Task Before_the_first_election_such_a_batch_is_out_of_order_as_in_Kafka()
    {
        await using TestBroker broker = await TestBroker.StartAsync(_store.PropertiesWith());
        TestPartition partition = new(broker);
        await partition.CreateAsync();
        await partition.ProduceAsync(0, 6);

        byte[] first = BatchAt(0, new() { ProducerId = ProducerId, ProducerEpoch = 0, BaseSequence = 0 });
        ProduceResponse response = await partition.CallAsync(TestRequests.Produce(partition.Topic, 0, first), 9);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, response.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
