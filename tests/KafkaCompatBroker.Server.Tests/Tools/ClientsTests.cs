using System.Text.Json.Nodes;
using Confluent.Kafka;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using AclOperation = KafkaCompatBroker.Metadata.Security.AclOperation;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The rates of clients over all brokers, as the command and the console measure them.</summary>
public sealed class ClientsTests
{
    [Fact]
    public async Task The_rates_are_what_real_clients_send_and_receive_between_the_two_responses()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        int[] ids = [.. cluster.Brokers.Select(static broker => broker.Server.NodeId)];
        await cluster.CreateTopicAsync("orders", [[ids[0]], [ids[1]]]);
        using IProducer<Null, byte[]> heavy = Producer(cluster.Brokers[0], "heavy");
        await ProduceAsync(heavy, count: 10, bytes: 100_000);
        List<(int Broker, long NowMs)> times = [];

        ClientRates rates = await ClientRates.MeasureAsync(ids, AskAsync, async () =>
        {
            await ProduceAsync(heavy, count: 30, bytes: 10_000);
            using IProducer<Null, byte[]> brief = Producer(cluster.Brokers[0], "brief");
            await ProduceAsync(brief, count: 2, bytes: 100);
            using TestClient reader = await cluster.Brokers[0].ConnectAsync();
            reader.ClientId = "reader";
            await reader.CallAsync(TestRequests.Fetch("orders", 0), 12);
        });

        double[] seconds = [.. times.GroupBy(static time => time.Broker, static (_, two) => (two.Last().NowMs - two.First().NowMs) / 1e3)];
        Expect("heavy", static client => client.BytesIn, 300_000, 310_000);
        Expect("heavy", static client => client.Requests, 30, 40);
        Expect("brief", static client => client.BytesIn, 200, 2_000);
        Expect("reader", static client => client.BytesOut, 650_000, 660_000);
        Assert.Empty(rates.UnavailableBrokers.Concat(rates.UnsupportedBrokers));

        void Expect(string clientId, Func<ClientRate, double> rate, int least, int most) => Assert.InRange(
            rate(Assert.Single(rates.Clients, client => client.ClientId == clientId)), least / seconds.Max() * 0.999, most / seconds.Min());

        async Task<DescribeClientsResponse?> AskAsync(int id)
        {
            DescribeClientsResponse response = await DescribeAsync(cluster.Brokers[Array.IndexOf(ids, id)]);
            lock (times) times.Add((id, response.NowMs));
            return response;
        }
    }

    [Fact]
    public async Task A_broker_that_restarts_between_the_two_responses_is_missing()
    {
        await using TestBroker broker = await TestBroker.StartAsync();

        ClientRates rates = await ClientRates.MeasureAsync([1], async _ => await DescribeAsync(broker), broker.RestartAsync);

        Assert.Empty(rates.Clients);
        Assert.Equal([1], rates.UnavailableBrokers);
    }

    [Fact]
    public async Task Rows_that_expire_give_no_wrong_rate_and_brokers_without_two_close_responses_are_missing()
    {
        Queue<DescribeClientsResponse?>[] responses =
        [
            new([At(0, (1, "returns", 900), (2, "expires", 50), (3, "gone", 70)), At(2_000, (4, "returns", 100), (3, "gone", 70))]),
            new([At(5_000, (1, "returns", 10)), At(6_000, (1, "returns", 17))]),
            new([ClientRates.Unsupported]),
            new([null]),
            new([At(0), null]),
            new([At(0), At(60_000, (1, "late", 5))]),
        ];

        ClientRates rates = await ClientRates.MeasureAsync(
            Enumerable.Range(0, responses.Length), id => Task.FromResult(responses[id].Dequeue()), static () => Task.CompletedTask);

        Assert.Equal([("returns", 57.0)], rates.Clients.Select(static client => (client.ClientId!, client.BytesIn)));
        Assert.Equal([2], rates.UnsupportedBrokers);
        Assert.Equal([3, 4, 5], rates.UnavailableBrokers);

        static DescribeClientsResponse At(long nowMs, params (long Id, string Name, long Bytes)[] rows) => new()
        {
            NowMs = nowMs,
            Clients = Array.ConvertAll(
                rows, static row => new DescribeClientsResponse.ClientData { RowId = row.Id, ClientId = row.Name, BytesIn = row.Bytes }),
        };
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_command_and_the_console_show_throttling_hide_the_cluster_and_name_a_broker_that_is_down()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, Browser.Properties());
        (TestBroker first, int downId) = (cluster.Brokers[0], cluster.Brokers[2].Server.NodeId);
        await cluster.CreateTopicAsync("orders", [[first.Server.NodeId, cluster.Brokers[1].Server.NodeId]]);
        string server = $"--bootstrap-server 127.0.0.1:{first.Port}";
        await ToolRun.OutputAsync($"configs {server} --alter --entity-type clients --entity-name heavy --add-config producer_byte_rate=1");
        await cluster.UntilAgreedAsync();
        await cluster.Brokers[2].Server.StopAsync();
        using TestClient heavy = await first.ConnectAsync();
        heavy.ClientId = "heavy";
        await heavy.CallAsync(TestRequests.Produce("orders", 0, Batches.Of(new string('x', 10_000))), 9);
        using Browser console = new(first);

        Task<JsonNode> page = console.CallAsync("clients", new { sort = "throttledMs", descending = true });
        Task<string> all = ToolRun.OutputAsync($"clients {server} --seconds 1 --internal --sort throttled");
        CommandResult result = await ToolRun.ToEndAsync($"clients {server} --seconds 1 --json --sort throttled");

        JsonNode json = JsonNode.Parse(result.Succeeded().Output)!;
        Assert.Contains($"missing: {downId}. They are down", result.Errors);
        Assert.Matches(@"^CLIENT-ID .*\nheavy +ANONYMOUS +127\.0\.0\.1 (.*\n)+broker-\d+-fetcher", await all);
        Check(json, "clients", "throttledMsPerSecond");
        Check(await page, "rows", "throttledMs");
        Assert.Contains(await console.ListAsync("clients", "clientId", new { @internal = true }), static id => id.Contains("-fetcher-"));

        void Check(JsonNode list, string rows, string throttled)
        {
            Assert.Equal(("heavy", true), ((string?)list[rows]![0]!["clientId"], (double)list[rows]![0]![throttled]! > 0));
            Assert.All(list[rows]!.AsArray().Skip(1), row => Assert.Equal(0, (double)row![throttled]!));
            Assert.DoesNotMatch("-fetcher-|kafka-console", list.ToJsonString());
            Assert.Equal($"[{downId}] []", $"{list["unavailableBrokers"]!.ToJsonString()} {list["unsupportedBrokers"]!.ToJsonString()}");
        }
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task The_command_needs_Describe_on_the_cluster_and_shows_the_user()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync();
        using ScratchDirectory files = new();
        string file = files.Write("ann.properties", """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret";
            """);
        string line = $"clients --seconds 1 --bootstrap-server {broker.Server.Endpoints["CLIENTS"]} --command-config {file}";

        CommandResult refused = await ToolRun.ToEndAsync(line);
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Cluster, AclNames.Cluster);

        Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("needs Describe on the cluster", refused.Errors);
        Assert.Matches("adminclient-1 +ann ", await ToolRun.OutputAsync(line));
    }

    [Theory]
    [InlineData("--sort size", "must be bytes-in")]
    [InlineData("--seconds 0", "between 1 and 30")]
    [InlineData("--seconds 31", "between 1 and 30")]
    public async Task Invalid_options_are_refused_before_it_connects(string options, string expected)
    {
        CommandResult result = await ToolRun.ToEndAsync($"clients --bootstrap-server portless {options}");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Errors);
    }

    private static async Task<DescribeClientsResponse> DescribeAsync(TestBroker broker)
    {
        using TestClient client = await broker.ConnectAsync();
        return await client.CallAsync(new DescribeClientsRequest(), 0);
    }

    private static IProducer<Null, byte[]> Producer(TestBroker broker, string clientId) => new ProducerBuilder<Null, byte[]>(
        new ProducerConfig { BootstrapServers = $"127.0.0.1:{broker.Port}", ClientId = clientId, LingerMs = 0 }).Build();

    /// <summary>One request for each record, to the two partitions in turn.</summary>
    private static async Task ProduceAsync(IProducer<Null, byte[]> producer, int count, int bytes)
    {
        for (int at = 0; at < count; at++)
        {
            await producer.ProduceAsync(new TopicPartition("orders", at % 2), new() { Value = new byte[bytes] });
        }
    }
}
