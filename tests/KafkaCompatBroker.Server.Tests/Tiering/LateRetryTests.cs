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
}
