using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Broker.Membership;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Broker.Tests.Cluster;

/// <summary>
/// The controller fences a dead node without waiting for its session timeout. Sessions are so long here that none expires.
/// </summary>
public sealed class BrokerWatchTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly Dictionary<string, string> LongSessions = new() { ["broker.session.timeout.ms"] = "600000" };

    [Fact]
    public async Task Only_a_broker_that_disconnected_and_stopped_listening_is_fenced()
    {
        await using TestBroker node = await TestBroker.StartAsync(LongSessions);
        using FakeFollower neverReached = await FakeFollower.StartAsync(2, node);
        using FakeFollower listening = await FakeFollower.StartAsync(3, node, listens: true);
        using FakeFollower connected = await FakeFollower.StartAsync(4, node, listens: true);
        using FakeFollower dead = await FakeFollower.StartAsync(5, node, listens: true);
        using FakeFollower proxied = await FakeFollower.StartAsync(6, node, listens: true, isBehindProxy: true);
        await Task.WhenAll(AcceptProbeAsync(listening), AcceptProbeAsync(connected), AcceptProbeAsync(dead));

        proxied.Dispose();
        neverReached.Disconnect();
        connected.Listener.Dispose();
        listening.Disconnect();
        for (int knock = 0; knock < 3; knock++) await AcceptProbeAsync(listening);
        dead.Dispose();

        Assert.Equal((int[])[1, 2, 3, 4, 6], await BrokersWithoutAsync(node, dead.Id));
    }

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", 9092, true)]
    [InlineData("127.0.0.1", "localhost", 9092, true)]
    [InlineData("0.0.0.0", "127.0.0.2", 9092, true)]
    [InlineData("127.0.0.1", "127.0.0.1", 19092, false)]
    [InlineData("127.0.0.1", "127.0.0.2", 9092, false)]
    public async Task A_listener_is_direct_when_it_is_advertised_where_it_is_bound(string bound, string host, ushort port, bool isDirect)
    {
        string[] direct = await OwnSockets.FindAsync(
            [new NodeEndpoint("A", host, port, 0)], new Dictionary<string, IPEndPoint> { ["A"] = new(IPAddress.Parse(bound), 9092) });

        Assert.Equal(isDirect, direct.Contains("A"));
    }

    [Fact]
    public async Task A_controller_with_early_fencing_turned_off_waits_for_the_end_of_the_session()
    {
        await using TestBroker node = await TestBroker.StartAsync(
            new Dictionary<string, string> { ["broker.session.timeout.ms"] = "1500", ["broker.early.fencing.enable"] = "false" });
        using FakeFollower silent = await FakeFollower.StartAsync(2, node, listens: true);

        await BrokersWithoutAsync(node, silent.Id);

        Assert.False(silent.Listener.Poll(0, SelectMode.SelectRead), "the controller has probed the listener");
    }

    [Fact]
    public async Task Next_controller_fences_a_broker_that_died_with_the_last_and_the_others_stop_without_quorum()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, LongSessions);
        // The next controller watches only the brokers that it has seen alive.
        foreach (TestBroker node in quorum.Brokers) await UntilAsync(() => BrokersAsync(node), static ids => ids.Length == 3);
        using TestClient client = await quorum.Brokers[0].ConnectAsync();
        DescribeQuorumResponse described = await client.CallAsync(
            new DescribeQuorumRequest { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }] }, 0);
        int leader = described.Topics[0].Partitions[0].LeaderId;

        await quorum.Brokers[leader - 1].Server.KillAsync();

        Assert.Equal(2, (await BrokersWithoutAsync(quorum.Brokers[leader % 3], leader)).Length);
        foreach (TestBroker node in quorum.Brokers) await node.Server.StopAsync().WaitAsync(Deadline);
    }

    [Theory]
    [InlineData("librdkafka", "fails", true, true)]
    [InlineData("confluent-kafka-dotnet", "stops", false, true)]
    [InlineData("confluent-kafka-python", "stops", false, true, true)]
    [InlineData("librdkafka", "stops without partitions", false, true)]
    [InlineData("streamiz-dotnet", "fails", true, true)]
    [InlineData("karafka v2.5-rdkafka-ruby-v0.22", "fails", true, true)]
    [InlineData("apache-kafka-java", "fails", false, false)]
    public async Task A_just_fenced_broker_is_still_listed_for_librdkafka_unless_that_delays_a_listing_of_groups(
        string software, string ending, bool isListedForAdmin, bool isListedForProducer, bool onlyFindsCoordinator = false)
    {
        await using TestBroker node = await TestBroker.StartAsync(LongSessions);
        using FakeFollower dead = await FakeFollower.StartAsync(2, node, listens: true);
        await AcceptProbeAsync(dead);
        using TestClient client = await node.ConnectAsync();
        string[] words = [.. software.Split(' '), "2.15.1"];
        await client.CallAsync(new ApiVersionsRequest { ClientSoftwareName = words[0], ClientSoftwareVersion = words[1] }, 3);
        if (ending != "stops without partitions") await client.CallAsync(TestRequests.CreateTopic("t", [[dead.Id, 1]]), 7);
        await UntilAsync(async () =>
        {
            await dead.HeartbeatAsync(wantsFence: ending == "fails", wantsShutDown: ending != "fails");
            return !(await BrokersAsync(node)).Contains(dead.Id);
        });

        await client.CallAsync(new FindCoordinatorRequest { Key = "group" }, 2);
        Assert.Equal(isListedForAdmin, await IsListedAsync("t"));
        if (onlyFindsCoordinator) await client.CallAsync(new FindCoordinatorRequest { Key = "transaction", KeyType = 1 }, 2);
        else await client.CallAsync(TestRequests.Produce("absent", 0, Batches.Of("a"), acks: 1), 9);
        Assert.Equal(isListedForProducer, await IsListedAsync("t"));
        Assert.False(await IsListedAsync());
        await client.CallAsync(new ListGroupsRequest(), 4);
        Assert.False(await IsListedAsync("t"));

        async Task<bool> IsListedAsync(params string[] topics)
        {
            MetadataRequest request = new() { AllowAutoTopicCreation = false };
            request.Topics = [.. topics.Select(static name => new MetadataRequest.MetadataRequestTopic { Name = name })];
            return (await client.CallAsync(request, 13)).Brokers.Any(broker => broker.NodeId == dead.Id);
        }
    }

    private static async Task AcceptProbeAsync(FakeFollower broker) => (await broker.Listener.AcceptAsync().WaitAsync(Deadline)).Dispose();

    private static Task<int[]> BrokersWithoutAsync(TestBroker node, int gone) =>
        UntilAsync(() => BrokersAsync(node), ids => !ids.Contains(gone), _ => $"broker {gone} is not fenced");

    private static async Task<int[]> BrokersAsync(TestBroker node)
    {
        using TestClient client = await node.ConnectAsync();
        MetadataResponse response = await client.CallAsync(new MetadataRequest { Topics = [] }, 12);
        return [.. response.Brokers.Select(static broker => broker.NodeId)];
    }
}
