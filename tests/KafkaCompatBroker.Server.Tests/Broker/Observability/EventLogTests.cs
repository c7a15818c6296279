using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Observability;

/// <summary>The lines that a node logs in normal operation, in the words that operators search for.</summary>
public sealed class EventLogTests : IAsyncLifetime
{
    private readonly LineLog _log = new();
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(WatchedNode.Properties("group.initial.rebalance.delay.ms=0"), _log);
        _client = await _broker.ConnectAsync();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Stopping_the_only_broker_logs_no_warning()
    {
        await _broker.CreateTopicAsync("orders", 3);
        await _broker.Server.StopAsync();
        Assert.DoesNotContain(_log.Lines, static line => line.StartsWith("Warning", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_refused_change_of_the_group_protocol_is_logged_once()
    {
        JoinGroupRequest join = new()
        {
            GroupId = "g",
            SessionTimeoutMs = 600_000,
            RebalanceTimeoutMs = 600_000,
            ProtocolType = "connect",
            Protocols = [new() { Name = "default" }],
        };
        await _client.CallAsync(new FindCoordinatorRequest { Key = "g" }, 2);
        await UntilAsync(async () => (await _client.CallAsync(join, 3)).ErrorCode == ErrorCode.None);
        ConsumerGroupHeartbeatRequest upgrade =
            new() { GroupId = "g", MemberId = "m", RebalanceTimeoutMs = 1_000, SubscribedTopicNames = ["t"], TopicPartitions = [] };

        for (int count = 0; count < 3; count++) Assert.Equal(ErrorCode.GroupIdNotFound, (await _client.CallAsync(upgrade, 1)).ErrorCode);

        Assert.Single(_log.Lines, static line => line.Contains("Cannot upgrade classic group g", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_quorum_election_is_logged()
    {
        await _log.FindAsync("Completed transition to leader of the metadata quorum in epoch 1");
        await _log.FindAsync("Becoming the active controller at epoch 1");
    }

    [Fact]
    public async Task Topics_and_their_configs_are_logged()
    {
        await _broker.CreateTopicAsync("orders", 2, ("retention.ms", "1000"));
        await _client.CallAsync(
            new CreatePartitionsRequest { TimeoutMs = 10_000, Topics = [new() { Name = "orders", Count = 3, Assignments = null }] }, 3);
        await _client.CallAsync(new DeleteTopicsRequest { TopicNames = ["orders"], TimeoutMs = 10_000 }, 5);

        await _log.FindAsync("Information Created topic orders with topic ID ");
        await _log.FindAsync("Set configuration retention.ms of Topic 'orders' to 1000");
        await _log.FindAsync("Topic orders has 3 partitions instead of 2");
        await _log.FindAsync("Deleted topic orders");
        Assert.DoesNotContain(_log.Lines, static line => line.Contains("Removed configuration", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_failed_append_is_logged_and_counted_and_a_client_error_is_not()
    {
        await _broker.CreateTopicAsync("orders", 1, ("max.message.bytes", "100"));
        await _broker.AppendAsync("orders", Batches.Of(new string('x', 200)));
        await _broker.AppendAsync("orders", Batches.Idempotent(7, 0, 0, "a"));
        await _broker.AppendAsync("orders", Batches.Idempotent(7, 0, 5, "b"));

        Assert.StartsWith(
            "Error Error processing append operation on partition orders-0: OutOfOrderSequenceNumber",
            await _log.FindAsync("Error processing append"), StringComparison.Ordinal);
        Assert.Single(_log.Lines, static line => line.Contains("Error processing append", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Rebalances_are_logged_with_their_reason()
    {
        JoinGroupRequest join = new()
        {
            GroupId = "g",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = 10_000,
            ProtocolType = "consumer",
            GroupInstanceId = "one",
            Reason = "somebody pulled the plug",
            Protocols = [new() { Name = "range" }],
        };
        await _broker.CreateTopicAsync("orders");
        await _broker.CommitAsync("other", 0);
        JoinGroupResponse joined = await _client.CallAsync(join, 9);

        Assert.Equal(ErrorCode.None, joined.ErrorCode);
        string began = await _log.FindAsync("Preparing to rebalance group g with old generation 0");
        Assert.Contains($"adding new member {joined.MemberId}; client reason: somebody pulled the plug", began, StringComparison.Ordinal);
        await _log.FindAsync("Stabilized group g generation 1 with 1 members");
    }
}
