using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using static KafkaCompatBroker.Broker.Tests.Partitions.FetchFixture;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class CommittedFetchTests
{
    private const int Transactions = 40;

    [Fact]
    public async Task Aborted_transactions_that_are_only_in_their_file_are_read_on_a_disk_thread()
    {
        using FetchFixture broker = new();
        Partition partition = broker.Partition(0);
        for (int producer = 0; producer < Transactions; producer++)
        {
            RecordBatchOptions options = new() { ProducerId = producer, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
            byte[] records = Batches.Build(options, "a");
            byte[] marker = ControlRecords.EndTransactionMarker(commit: false, producer, 0, 0, Batches.TimestampMs);
            Assert.Equal(ErrorCode.None, partition.AppendOfCoordinator(records, 0, Batches.TimestampMs, out _).Error);
            Assert.Equal(ErrorCode.None, partition.AppendMarker(marker, 0, Batches.TimestampMs, out _).Error);
        }

        await UntilAsync(() =>
        {
            partition.Log.Tick(Batches.TimestampMs, idleMs: long.MaxValue);
            return partition.Log.ReadAbortedTransactions(0, 1, onlyCached: true, out _) == ReadStatus.Cold;
        });
        string? thread = null;
        broker.Files(0).BeforeOpen = _ => thread = Thread.CurrentThread.Name;
        FetchRequest request = Request(1, 0);
        request.IsolationLevel = 1;

        FetchResponse.PartitionData found = (await WithinAsync(broker.SendAsync(request))).Responses[0].Partitions[0];

        Assert.Equal("disk-reads", thread);
        Assert.Equal(partition.Log.SizeBytes, found.Records!.Value.Length);
        Assert.Equal(Enumerable.Range(0, Transactions), found.AbortedTransactions!.Select(static aborted => (int)aborted.ProducerId));
    }
}
