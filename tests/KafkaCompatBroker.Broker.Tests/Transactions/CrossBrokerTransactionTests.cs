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
}
