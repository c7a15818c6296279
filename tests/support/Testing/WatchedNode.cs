using System.Globalization;
using System.Net;
using KafkaCompatBroker.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Testing;

/// <summary>Helpers that drive a node with an HTTP endpoint and read its metrics.</summary>
public static class WatchedNode
{
    private static readonly HttpClient Http = new(new HttpClientHandler { AutomaticDecompression = DecompressionMethods.GZip });

    /// <summary>Properties for such a node, with more of them as key=value.</summary>
    public static Dictionary<string, string> Properties(params string[] more) =>
        more.Concat(["http.listener=127.0.0.1:0", "offsets.topic.num.partitions=1", "offsets.topic.replication.factor=1"])
            .Select(static name => name.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]);

    /// <summary>Starts one with the topic orders, of three partitions.</summary>
    public static async Task<TestBroker> StartAsync(string[]? properties = null, ILoggerFactory? log = null)
    {
        TestBroker node = await TestBroker.StartAsync(Properties(properties ?? []), log);
        await node.CreateTopicAsync("orders", 3);
        return node;
    }

    /// <summary>The name of the series that counts an API's delayed requests (its purgatory size).</summary>
    public static string Waiting(string api) => $$"""kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation="{{api}}"}""";

    public static async Task<string> HttpRequestAsync(this TestBroker node, string path, string? body = null)
    {
        string address = $"http://{node.Server.HttpEndpoint}{path}";
        using HttpResponseMessage response = await (body is null ? Http.GetAsync(address)
            : Http.PostAsync(address, new StringContent(body)));
        return await response.Content.ReadAsStringAsync();
    }

    /// <summary>Returns every series with its value. Fails if a series appears twice or the lines of a metric are not contiguous.</summary>
    public static async Task<Dictionary<string, double>> ScrapeAsync(this TestBroker node, string path = "/metrics")
    {
        string[] lines = (await node.HttpRequestAsync(path)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Distinct(lines.Where(static line => line[0] == '#'));
        return lines.Where(static line => line[0] != '#').ToDictionary(
            static line => line[..line.LastIndexOf(' ')],
            static line => double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// Scrapes until the assertion passes. A request is counted after its response is sent, and a scrape is not atomic: one series may
    /// already count what another does not.
    /// </summary>
    public static Task UntilShownAsync(this TestBroker node, Action<Dictionary<string, double>> assert, string path = "/metrics") =>
        UntilPassesAsync(async () => assert(await node.ScrapeAsync(path)));

    public static async Task AppendAsync(this TestBroker node, string topic, byte[] records, int partition = 0)
    {
        using TestClient client = await node.ConnectAsync();
        await client.CallAsync(TestRequests.Produce(topic, partition, records), 9);
    }

    /// <summary>Commits offsets of the first partitions of orders.</summary>
    public static async Task CommitAsync(this TestBroker node, string group, params long[] offsets)
    {
        using TestClient client = await node.ConnectAsync();
        OffsetCommitRequest.OffsetCommitRequestPartition[] partitions =
            [.. offsets.Select(static (offset, index) =>
                new OffsetCommitRequest.OffsetCommitRequestPartition { PartitionIndex = index, CommittedOffset = offset })];
        await UntilAsync(async () =>
        {
            await client.CallAsync(new FindCoordinatorRequest { CoordinatorKeys = [group] }, 6);
            OffsetCommitResponse committed = await client.CallAsync(
                new OffsetCommitRequest
                {
                    GroupId = group,
                    GenerationIdOrMemberEpoch = -1,
                    Topics = [new() { Name = "orders", Partitions = partitions }],
                },
                8);
            return committed.Topics[0].Partitions[0].ErrorCode == ErrorCode.None;
        });
    }
}
