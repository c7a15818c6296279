using System.Net.Sockets;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metrics.Tests;

/// <summary>What a node reports while disks, threads or readers delay it.</summary>
public sealed class StrainTests
{
    [Fact]
    public async Task Flushes_are_counted_and_timed_also_for_Metricbeat()
    {
        const string Flushes = "kafka_log_logflushstats_logflushrateandtimems";
        await using TestBroker node = await WatchedNode.StartAsync(["log.flush.interval.messages=1", "metadata.max.idle.interval.ms=0"]);
        double before = (await node.ScrapeAsync())[Flushes + "_count"];
        await node.AppendAsync("orders", Batches.Of("a"));
        await UntilAsync(() => node.ScrapeAsync(), all => all[Flushes + "_count"] > before && all[Flushes + """{quantile="0.99"}"""] > 0);

        JsonArray responses = JsonNode.Parse(await node.HttpRequestAsync("/jolokia", """
            [{"type":"read","mbean":"kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs","attribute":["MeanRate"]},
             {"type":"read","mbean":"kafka.server:topic=*,name=BytesInPerSec,type=BrokerTopicMetrics,topic=*"}]
            """))!.AsArray();
        Assert.Equal([200, 200], responses.Select(static response => (int)response!["status"]!));
    }

    [Fact]
    public async Task The_cleaner_has_Kafkas_MBeans()
    {
        await using TestBroker node = await WatchedNode.StartAsync();

        JsonNode response = JsonNode.Parse(await node.HttpRequestAsync(
            "/jolokia", """{"type":"read","mbean":"kafka.log:type=LogCleanerManager,*"}"""))!;

        Assert.Equal(
            ["max-dirty-percent", "time-since-last-run-ms", "uncleanable-partitions-count"],
            response["value"]!.AsObject().Select(static bean => bean.Key.Split("name=")[1].Split(',')[0]).Order());
    }

    [Fact]
    public async Task A_fetch_that_waits_and_a_reader_that_stalls_are_counted()
    {
        const string Stalled = "kafka_network_requestchannel_responsequeuesize";
        await using TestBroker node = await WatchedNode.StartAsync();
        await node.CommitAsync(new string('g', 30_000), 0, 0, 0);
        using (TestClient consumer = await node.ConnectAsync())
        using (Socket reader = new(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 1024 })
        {
            await consumer.SendAsync(
                new FetchRequest { MaxWaitMs = 600_000, MinBytes = 1, Topics = [new() { Topic = "orders", Partitions = [new()] }] }, 11);
            await reader.ConnectAsync(node.Server.HttpEndpoint!);
            for (int page = 0; page < 30; page++) await reader.SendAsync("GET /metrics HTTP/1.1\r\n\r\n"u8.ToArray());
            await UntilAsync(() => node.ScrapeAsync(), static all => (all[Stalled], all[WatchedNode.Waiting("Fetch")]) == (1, 1));
        }

        await UntilAsync(() => node.ScrapeAsync(), static all => all[Stalled] == 0);
        await node.Server.KillAsync();
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(30, false)]
    public void A_node_with_a_hanging_thread_fails_the_liveness_check(int seconds, bool lives) =>
        Assert.Equal(
            lives,
            new NodeHealth(() => NodeState.Running, () => [default, new(0, TimeSpan.FromSeconds(seconds))], () => default)
                .WhyNotLive() is null);
}
