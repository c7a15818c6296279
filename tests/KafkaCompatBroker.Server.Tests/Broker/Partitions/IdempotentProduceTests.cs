using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class IdempotentProduceTests : OneBrokerTests
{
    [Fact]
    public async Task A_retry_older_than_five_batches_gets_its_original_offset_after_a_leader_change()
    {
        await Broker.CreateTopicAsync("t");
        await AppendAsync(from: 0, to: 5);
        await RestartAsync();

        // The producer snapshot holds only the last batch.
        Assert.Equal((ErrorCode.None, 1), await ProduceAsync(1));
        await AppendAsync(from: 5, to: 25);
        for (int sequence = 0; sequence < 5; sequence++)
        {
            Assert.Equal((ErrorCode.None, sequence), await ProduceAsync(sequence));
        }

        Assert.Equal((ErrorCode.None, 25), await ProduceAsync(25));
    }

    [Fact]
    public async Task An_old_sequence_that_is_not_in_the_log_is_not_acknowledged()
    {
        await Broker.CreateTopicAsync("t");
        await AppendAsync(from: 3, to: 15);
        await RestartAsync();

        Assert.Equal((ErrorCode.OutOfOrderSequenceNumber, -1), await ProduceAsync(2));
        Assert.Equal((ErrorCode.None, 0), await ProduceAsync(3));
    }

    [Fact]
    public async Task Pipelined_batches_do_not_overtake_one_that_arrived_before_the_topic_existed()
    {
        Assert.Equal((ErrorCode.UnknownTopicOrPartition, -1), await ProduceAsync(0));
        await Broker.CreateTopicAsync("t");

        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(1));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(2));
        await AppendAsync(from: 0, to: 3);
    }

    [Fact]
    public async Task After_an_election_a_later_batch_does_not_overtake_the_first_one()
    {
        await Broker.CreateTopicAsync("t");
        await RestartAsync();

        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(1));
        await AppendAsync(from: 0, to: 3);
    }

    [Fact]
    public async Task After_an_election_a_forgotten_producer_continues_with_its_retry()
    {
        await Broker.CreateTopicAsync("t");
        await RestartAsync();

        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(40));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(41));
        await AppendAsync(from: 40, to: 43);
    }

    [Fact]
    public async Task After_an_election_a_forgotten_producer_of_KafkaJS_is_not_refused()
    {
        await Broker.CreateTopicAsync("t");
        await RestartAsync();

        Assert.Equal((ErrorCode.None, 0), await ProduceAsync(40, version: 7));
    }

    [Fact]
    public async Task A_producer_that_gave_up_the_refused_batch_continues_with_its_next_retry()
    {
        Assert.Equal((ErrorCode.UnknownTopicOrPartition, -1), await ProduceAsync(40));
        await Broker.CreateTopicAsync("t");

        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(41));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(42));
        await AppendAsync(from: 41, to: 43);
    }

    [Fact]
    public async Task A_producer_that_gave_up_all_refused_batches_continues_with_the_retry_of_a_later_one()
    {
        Assert.Equal((ErrorCode.UnknownTopicOrPartition, -1), await ProduceAsync(40));
        await Broker.CreateTopicAsync("t");

        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(41));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(42));
        await AppendAsync(from: 42, to: 44);
    }

    // On OUT_OF_ORDER_SEQUENCE_NUMBER librdkafka raises its epoch, and sends its unacknowledged batches again as new ones.
    [Fact]
    public async Task A_batch_behind_one_that_met_a_full_disk_gets_a_retriable_error_and_is_not_out_of_order()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions { Topics = { new() { Name = "t" } } });
        Client.Dispose();
        Client = await TestClient.ConnectAsync(new Uri($"tcp://{broker.BootstrapServers}").Port);
        await AppendAsync(from: 0, to: 1);

        broker.FillDisk();
        for (int attempt = 0; attempt < 2; attempt++)
        {
            Assert.Equal((ErrorCode.KafkaStorageError, -1), await ProduceAsync(1));
            Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(2));
            Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(3));
        }

        broker.FreeDisk();
        Assert.Equal((ErrorCode.None, 1), await UntilAsync(() => ProduceAsync(1), static got => got.Error != ErrorCode.KafkaStorageError));
        await AppendAsync(from: 2, to: 4);

        // The producer runs out of retries for 4 and 5, so the gap is real.
        broker.FillDisk();
        Assert.Equal((ErrorCode.KafkaStorageError, -1), await ProduceAsync(4));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(5));
        broker.FreeDisk();
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await ProduceAsync(6));
        Assert.Equal((ErrorCode.OutOfOrderSequenceNumber, -1), await ProduceAsync(6));
    }

    private async Task RestartAsync()
    {
        await Broker.RestartAsync();
        Client.Dispose();
        Client = await Broker.ConnectAsync();
    }

    private async Task AppendAsync(int from, int to)
    {
        for (int sequence = from; sequence < to; sequence++)
        {
            Assert.Equal(ErrorCode.None, (await ProduceAsync(sequence)).Error);
        }
    }

    private async Task<(ErrorCode Error, long Offset)> ProduceAsync(int sequence, short version = 9)
    {
        ProduceRequest request = TestRequests.Produce("t", 0, Batches.Idempotent(7, 0, sequence, "a"), timeoutMs: 60_000);
        ProduceResponse response = await Client.CallAsync(request, version);
        ProduceResponse.PartitionProduceResponse partition = response.Responses[0].PartitionResponses[0];
        return (partition.ErrorCode, partition.BaseOffset);
    }
}
