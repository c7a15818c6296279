using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

/// <summary>A coordinator and the partitions of its transactions on different brokers.</summary>
public sealed class CrossBrokerTransactionTests
{
    [Theory]
    [InlineData(9, 4, true)]
    [InlineData(12, 5, true)]
    [InlineData(12, 5, false)]
    public async Task Partition_calls_the_coordinator_and_gets_markers(short produceVersion, short endVersion, bool isCommit)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        using TestClient coordinator = await cluster.Brokers[0].ConnectAsync();
        using TestClient data = await cluster.Brokers[1].ConnectAsync();
        await cluster.CreateTopicAsync("__transaction_state", [[1]]);
        await cluster.CreateTopicAsync("t", [[2]]);
        InitProducerIdResponse producer = await UntilAsync(
            () => coordinator.InitAsync("x"), response => response.ErrorCode == ErrorCode.None);
        Assert.Equal(ErrorCode.None, producer.ErrorCode);
        if (produceVersion < 12) Assert.Equal(ErrorCode.None, await coordinator.AddAsync("x", producer, "t", 3));

        Assert.Equal(ErrorCode.None, await data.ProduceAsync("x", producer, "t", 0, produceVersion, "a"));
        Assert.Empty(await data.UntilStableAsync("t", 0));
        EndTxnResponse ended = await coordinator.EndAsync("x", producer, isCommit, endVersion);

        Assert.Equal(ErrorCode.None, ended.ErrorCode);
        Assert.Equal(isCommit ? 0 : 1, (await data.UntilStableAsync("t", 2)).Length);
        await coordinator.UntilMarkedAsync("x");
        ErrorCode late = await data.ProduceAsync("x", producer, "t", 1, 9, "late");
        Assert.Equal(endVersion < 5 ? ErrorCode.InvalidTxnState : ErrorCode.InvalidProducerEpoch, late);
    }

    [Fact]
    public async Task Producers_that_share_the_requests_between_brokers_each_get_their_own_results()
    {
        const int Producers = 24, Rounds = 4;
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        await cluster.CreateTopicAsync("__transaction_state", [[1, 2]]);

        // The markers are years younger than the records, and one fetch reads one segment.
        await cluster.CreateTopicAsync("t", [[2, 1]], ("segment.ms", $"{long.MaxValue}"));

        await Task.WhenAll(Enumerable.Range(0, Producers).Select(number => TransactAsync($"x{number}", isCommit: number % 3 > 0)));

        using TestClient reader = await cluster.Brokers[1].ConnectAsync();
        Assert.Equal(Producers / 3 * Rounds, (await reader.UntilStableAsync("t", 2 * Producers * Rounds)).Length);

        async Task TransactAsync(string id, bool isCommit)
        {
            using TestClient coordinator = await cluster.Brokers[0].ConnectAsync();
            using TestClient data = await cluster.Brokers[1].ConnectAsync();
            InitProducerIdResponse producer = await UntilAsync(() => coordinator.InitAsync(id), init => init.ErrorCode == ErrorCode.None);
            for (int round = 0; round < Rounds; round++)
            {
                // The markers of the previous round may take longer than a request waits for them.
                Assert.Equal(ErrorCode.None, await UntilAsync(
                    () => data.ProduceAsync(id, producer, "t", 0, 12, "a"), static error => error != ErrorCode.NotEnoughReplicas));
                EndTxnResponse ended = await coordinator.EndAsync(id, producer, isCommit, 5);
                Assert.Equal(ErrorCode.None, ended.ErrorCode);
                producer = new() { ProducerId = ended.ProducerId, ProducerEpoch = ended.ProducerEpoch };
            }
        }
    }
}
