using Confluent.Kafka;

namespace KafkaCompatBroker.Tests;

public sealed class WaitTests
{
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Waits_follow_a_group_and_their_timeouts_describe_it(GroupProtocol protocol)
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic(partitions: 2));
        Assert.Contains("The group does not exist", await TimeoutOfAsync(broker.WaitForGroupAsync("g", timeout: TimeSpan.Zero)));

        using var consumer = broker.Consumer(config => config.GroupProtocol = protocol);
        await broker.WaitForGroupAsync("g");
        string members = await TimeoutOfAsync(broker.WaitForGroupAsync("g", members: 2, TimeSpan.Zero));
        Assert.Contains("is Stable with 1 member(s).\n  client reader: subscribed to [t], assigned [t-0, t-1]", members);

        await broker.ProduceAsync("t", [new() { Value = "a" }, new() { Value = "b" }]);
        consumer.Commit(consumer.Consume(Clients.Timeout));
        string lag = await TimeoutOfAsync(broker.WaitUntilConsumedAsync("g", "t", TimeSpan.Zero));
        Assert.EndsWith("Not consumed:\n  t-0: committed offset 1, end offset 2", lag);

        Task consumed = broker.WaitUntilConsumedAsync("g", "t");
        consumer.Commit(consumer.Consume(Clients.Timeout));
        await consumed;
        consumer.Close();
        await broker.WaitForGroupAsync("g", members: 0);
    }

    [Fact]
    public async Task Only_committed_transactions_count_as_records()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        using var producer = broker.Producer(static config => config.TransactionalId = "x");
        producer.InitTransactions(Clients.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Value = "aborted" });
        Assert.Contains("It has 0 committed", await TimeoutOfAsync(broker.WaitForRecordsAsync("t", 1, TimeSpan.Zero)));
        Assert.Contains("open transaction", await TimeoutOfAsync(broker.WaitUntilConsumedAsync("g", "t", TimeSpan.Zero)));
        producer.AbortTransaction();
        producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Value = "committed" });
        producer.CommitTransaction();

        Assert.Equal("committed", Assert.Single(await broker.WaitForRecordsAsync("t")).Value);
        using var consumer = broker.Consumer();
        consumer.Commit(consumer.Consume(Clients.Timeout));
        await broker.WaitUntilConsumedAsync("g", "t");
    }

    [Fact]
    public async Task A_wait_outlasts_a_restart_and_ends_with_its_token()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();
        using CancellationTokenSource cancellation = new();
        Task endless = broker.WaitForGroupAsync("g", 1, Timeout.InfiniteTimeSpan, cancellation.Token);
        Task<IReadOnlyList<KafkaRecord>> records = broker.WaitForRecordsAsync("t");
        await broker.KillAsync();
        Assert.Contains("No broker is running", await TimeoutOfAsync(broker.WaitForRecordsAsync("t", 1, TimeSpan.Zero)));
        await broker.RestartAsync();
        await broker.ProduceAsync("t", null, "a");

        Assert.Single(await records);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => endless);
    }

    private static async Task<string> TimeoutOfAsync(Task wait) => (await Assert.ThrowsAsync<TimeoutException>(() => wait)).Message;
}
