using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Tests;

public sealed class RequestFaultTests
{
    [Fact]
    public async Task An_error_fails_the_next_requests_of_its_topic_and_appends_nothing()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        using var producer = broker.Producer(static config => config.MessageSendMaxRetries = 0);
        var fault = broker.InjectFault(new() { Api = KafkaApi.Produce, Topic = "t", Error = "NOT_ENOUGH_REPLICAS", Count = 2 });

        await producer.ProduceAsync("other", new() { Value = "a" });
        foreach (string value in (string[])["b", "c"])
        {
            var failure = await Assert.ThrowsAnyAsync<KafkaException>(() => producer.ProduceAsync("t", new() { Value = value }));
            Assert.Equal(ErrorCode.NotEnoughReplicas, failure.Error.Code);
        }

        await producer.ProduceAsync("t", new() { Value = "d" });
        Assert.Equal(("d", 2), (await broker.ValuesAsync(), fault.AffectedRequests));
    }

    [Theory]
    [InlineData(false, "aa")]
    [InlineData(true, "a")]
    public async Task A_dropped_response_duplicates_a_record_unless_the_producer_is_idempotent(bool isIdempotent, string values)
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        using var producer = broker.Producer(config => config.EnableIdempotence = isIdempotent);
        var fault = broker.InjectFault(new() { Api = KafkaApi.Produce, DropResponse = true });

        await producer.ProduceAsync("t", new() { Value = "a" });

        Assert.Equal((values, 1), (await broker.ValuesAsync(), fault.AffectedRequests));
    }

    [Fact]
    public async Task A_delay_holds_the_response_after_the_append_until_the_fault_is_disposed()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        using var producer = broker.Producer();
        var fault = broker.InjectFault(new() { Api = KafkaApi.Produce, Delay = Timeout.InfiniteTimeSpan });

        Task delivery = producer.ProduceAsync("t", new() { Value = "a" });
        await fault.WaitForRequestsAsync();
        Assert.Equal("a", Client.Consume(broker.BootstrapServers, "t", 1));
        Assert.False(delivery.IsCompleted);
        fault.Dispose();
        await delivery;
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_transaction_survives_a_retriable_error_of_every_api_that_it_uses()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        await broker.ProduceAsync("t", null, "a");
        KafkaApi[] ofCoordinators =
        [
            KafkaApi.JoinGroup, KafkaApi.SyncGroup, KafkaApi.OffsetFetch, KafkaApi.InitProducerId, KafkaApi.AddPartitionsToTxn,
            KafkaApi.AddOffsetsToTxn, KafkaApi.TxnOffsetCommit, KafkaApi.EndTxn,
        ];
        KafkaInjectedFault[] faults =
        [
            .. ofCoordinators.Select(api => broker.InjectFault(new() { Api = api, Error = "COORDINATOR_LOAD_IN_PROGRESS" })),
            broker.InjectFault(new() { Api = KafkaApi.FindCoordinator, Error = "COORDINATOR_NOT_AVAILABLE" }),
            broker.InjectFault(new() { Api = KafkaApi.ListOffsets, Error = "NOT_LEADER_OR_FOLLOWER" }),
            broker.InjectFault(new() { Api = KafkaApi.Fetch, Topic = "t", Error = "NOT_LEADER_OR_FOLLOWER" }),
            broker.InjectFault(new() { Topic = "out", Error = "LEADER_NOT_AVAILABLE" }),
        ];

        using var consumer = broker.Consumer();
        using var producer = broker.Producer(static config => config.TransactionalId = "x");
        producer.InitTransactions(Clients.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync("out", consumer.Consume(Clients.Timeout).Message);
        producer.SendOffsetsToTransaction([new("t", 0, 1)], consumer.ConsumerGroupMetadata, Clients.Timeout);
        producer.CommitTransaction();

        await broker.WaitUntilConsumedAsync("g", "t");
        Assert.Equal("a", Assert.Single(await broker.WaitForRecordsAsync("out")).Value);
        Assert.All(faults, static fault => Assert.Equal(1, fault.AffectedRequests));
    }

    [Fact]
    public async Task Clients_see_the_errors_of_fetches_commits_and_single_topics()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync(Clients.WithTopic());
        using var consumer = broker.Consumer();
        await broker.ProduceAsync("t", null, "a");
        ConsumeResult<string?, string> first = consumer.Consume(Clients.Timeout);

        broker.InjectFault(new() { Api = KafkaApi.OffsetCommit, Error = "OFFSET_METADATA_TOO_LARGE" });
        Assert.Equal(ErrorCode.OffsetMetadataTooLarge, Assert.ThrowsAny<KafkaException>(() => consumer.Commit(first)).Error.Code);
        broker.InjectFault(new() { Api = KafkaApi.Fetch, Error = "TOPIC_AUTHORIZATION_FAILED" });
        await broker.ProduceAsync("t", null, "b");
        var denial = Assert.Throws<ConsumeException>(() => consumer.Consume(Clients.Timeout));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, denial.Error.Code);

        broker.InjectFault(new() { Api = KafkaApi.CreateTopics, Topic = "bad", Error = "POLICY_VIOLATION" });
        using IAdminClient admin = new AdminClientBuilder(broker.GetClientProperties()).Build();
        var failure = await Assert.ThrowsAsync<CreateTopicsException>(
            () => admin.CreateTopicsAsync([new() { Name = "bad" }, new() { Name = "good" }]));
        Assert.Equal([ErrorCode.PolicyViolation, ErrorCode.NoError], failure.Results.Select(static result => result.Error.Code));
    }

    [Fact]
    public async Task A_fault_that_could_never_apply_is_refused()
    {
        await using KafkaBroker broker = await KafkaBroker.StartAsync();

        Assert.Contains("did you mean NOT_ENOUGH_REPLICAS?", Refusal(new() { Topic = "t", Error = "NotEnoughReplicas" }));
        Assert.Contains("cannot be limited to a Topic", Refusal(new() { Api = KafkaApi.Heartbeat, Topic = "t", DropResponse = true }));
        Assert.Contains("needs an Error", Refusal(new() { Api = KafkaApi.Produce }));

        string Refusal(KafkaRequestFault fault) => Assert.Throws<ArgumentException>(() => broker.InjectFault(fault)).Message;
    }

    [Fact]
    public async Task Leaders_and_coordinators_move_under_running_clients_and_replication_has_no_request_faults()
    {
        KafkaBrokerOptions options = Clients.WithTopic();
        options.Topics.Add(new() { Name = "single", ReplicationFactor = 1 });
        await using KafkaCluster cluster = await KafkaCluster.StartAsync(3, options);
        using (var fault = cluster.InjectFault(new() { Api = KafkaApi.Fetch, Error = "UNKNOWN_SERVER_ERROR", Count = int.MaxValue }))
        {
            await cluster.ProduceAsync("single", null, "kept");
            await cluster.ProduceAsync("t", null, "a");
            Assert.Equal(0, fault.AffectedRequests);
        }

        using var consumer = cluster.Consumer();
        using var producer = cluster.Producer();
        using IAdminClient admin = new AdminClientBuilder(cluster.GetClientProperties()).Build();
        consumer.Commit(consumer.Consume(Clients.Timeout));
        int before = LeaderOf("t");
        KafkaBroker leader = await cluster.MoveLeaderAsync("t");
        KafkaBroker coordinator = await cluster.MoveGroupCoordinatorAsync("g");
        KafkaBroker target = cluster.Brokers.First(broker => broker.NodeId != LeaderOf("single"));
        await cluster.MoveLeaderAsync("single", to: target);
        Assert.Same(target, await cluster.MoveTransactionCoordinatorAsync("x", target));

        Assert.NotEqual(before, leader.NodeId);
        Assert.Equal((leader.NodeId, target.NodeId, "kept"), (LeaderOf("t"), LeaderOf("single"), await cluster.ValuesAsync("single")));
        await producer.ProduceAsync("t", new() { Value = "b" });
        Assert.Equal("b", consumer.Consume(Clients.Timeout).Message.Value);
        Assert.Equal(coordinator.NodeId, (await admin.DescribeConsumerGroupsAsync(["g"])).ConsumerGroupDescriptions[0].Coordinator.Id);

        int LeaderOf(string topic) => admin.GetMetadata(topic, Clients.Timeout).Topics[0].Partitions[0].Leader;
    }
}
