using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security;

namespace KafkaCompatBroker.Metrics.Tests;

/// <summary>The same numbers for each kind of reader, and what an operator may change about them.</summary>
public sealed class SeriesTests
{
    private const string Traffic = "kafka_server_brokertopicmetrics_";
    private const string MessagesIn = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";

    [Fact]
    public async Task Confluents_names_are_on_a_separate_page()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        await node.AppendAsync("orders", Batches.Of("a", "b"));

        Dictionary<string, double> confluent = await node.ScrapeAsync("/metrics/confluent");
        Assert.Equal(2, confluent[Traffic + """messagesinpersec{topic="orders"}"""]);
        Assert.Equal(1, confluent["kafka_server_raft_metrics_current_leader"]);
        Assert.Equal(0, confluent["""kafka_server_replicafetchermanager_maxlag{clientid="Replica"}"""]);
        Assert.DoesNotContain(Traffic + "messagesin_total", confluent.Keys);
        Assert.DoesNotContain("persec", await node.HttpRequestAsync("/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_long_page_arrives_whole()
    {
        string group = new('g', 30_000);
        await using TestBroker node = await WatchedNode.StartAsync();
        await node.CommitAsync(group, 1, 2, 3);
        Dictionary<string, double> series = await node.ScrapeAsync();
        Assert.Equal(6, series[$$"""kafka_consumergroup_current_offset_sum{consumergroup="{{group}}",topic="orders"}"""]);
    }

    [Fact]
    public async Task Batches_that_are_rebuilt_or_too_large_are_counted()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        await node.CreateTopicAsync("packed", 1, ("compression.type", "gzip"), ("max.message.bytes", "1000"));
        byte[] large = Batches.Of(new string('x', 2_000));
        await node.AppendAsync("orders", Batches.Of("a"));
        await node.AppendAsync("packed", Batches.Of(new string('x', 500), "b"));
        await node.AppendAsync("packed", large);

        await node.UntilShownAsync(series =>
        {
            Assert.Equal(2, series[Traffic + "producemessageconversions_total"]);
            Assert.Equal(large.Length, series[Traffic + """bytesrejected_total{topic="packed"}"""]);
            Assert.Equal(
                series["""kafka_log_log_size{topic="packed",partition="0"}"""], series[Traffic + """bytesin_total{topic="packed"}"""]);
        });
    }

    [Fact]
    public async Task Aggregated_lag_still_reports_records_and_time()
    {
        await using TestBroker node = await WatchedNode.StartAsync(["metrics.series.max=2"]);
        await node.AppendAsync("orders", Batches.Of("a"));
        await node.AppendAsync("orders", Batches.Of("a", "b", "c"), partition: 1);
        await node.CommitAsync("g", 0, 0, 0);

        Dictionary<string, double> series = await node.ScrapeAsync();
        Assert.Equal(4, series["""kafka_consumergroup_lag{consumergroup="g",topic="orders",partition="all"}"""]);
        Assert.NotEqual(0, series["""kafka_consumer_lag_millis{consumergroup="g",topic="orders",partition="1"}"""]);
        Assert.Equal(1, series["""kafka_metrics_folded{family="kafka_consumergroup_lag"}"""]);
        Assert.Equal(1, (await node.ScrapeAsync())["""kafka_log_events_total{level="WARN",logger="kafka.server.BrokerServer"}"""]);
    }

    [Fact]
    public async Task Too_many_groups_have_one_lag_and_the_ages_of_those_furthest_behind()
    {
        await using TestBroker node = await WatchedNode.StartAsync(["metrics.series.max=2"]);
        await node.AppendAsync("orders", Batches.Of("a", "b", "c"));
        for (int offset = 0; offset < 4; offset++) await node.CommitAsync($"g{offset}", offset);

        Dictionary<string, double> series = await node.ScrapeAsync();
        Assert.Equal(6, series["""kafka_consumergroup_lag_sum{consumergroup="all",topic="all"}"""]);
        Assert.Equal(
            [
                """kafka_consumer_lag_millis{consumergroup="g0",topic="orders",partition="0"}""",
                """kafka_consumer_lag_millis{consumergroup="g1",topic="orders",partition="0"}""",
            ],
            series.Keys.Where(static name => name.Contains("consumergroup=\"g", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Properties_add_labels_and_leave_out_topics_groups_and_the_names_of_a_JVM()
    {
        await using TestBroker node = await WatchedNode.StartAsync(
            ["metrics.labels=env=d\"v, topic=x", "metrics.topics.exclude=__.*", "metrics.groups.include=shop", "metrics.jvm.names=false"]);
        await node.CommitAsync("shop", 0, -1);
        await node.CommitAsync("shop2", 0);

        Dictionary<string, double> series = await node.ScrapeAsync();
        Assert.Equal(
            """kafka_consumergroup_lag{consumergroup="shop",topic="orders",partition="0",env="d\"v"}""",
            Assert.Single(series.Keys, static name => name.StartsWith("kafka_consumergroup_lag{", StringComparison.Ordinal)));
        Assert.Equal(4, series["""kafka_server_replicamanager_partitioncount{env="d\"v",topic="x"}"""]);
        Assert.All(series.Keys, static name => Assert.DoesNotMatch("^jvm_|__consumer_offsets", name));
    }

    [Theory]
    [InlineData("metrics.labels", "a b=c")]
    [InlineData("metrics.labels", "a=1,a=2")]
    [InlineData("metrics.topics.include", "[")]
    [InlineData("metrics.series.max", "0")]
    [InlineData("log.format", "xml")]
    [InlineData("log.levels", "root=LOUD")]
    [InlineData("http.listener", "9404")]
    public void A_bad_property_is_refused_by_its_name(string name, string value) => Assert.StartsWith(
        $"{name}={value}: ", Assert.Throws<BrokerConfigException>(
            () => ObservationConfig.Read(new Dictionary<string, string> { [name] = value })).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_quota_reports_its_usage_and_throttle_time()
    {
        await using TestBroker node = await WatchedNode.StartAsync(["quota.window.size.seconds=100"]);
        using TestClient client = await node.ConnectAsync();
        await client.CallAsync(ConfigRequests.AlterQuotas([("user", "ANONYMOUS")], [("producer_byte_rate", 1)]), 1);
        await node.AppendAsync("orders", Batches.Of(new string('x', 5_000)));

        Dictionary<string, double> usual = await node.ScrapeAsync();
        Assert.InRange(usual["""kafka_server_quota_byte_rate{resource="Produce",user="ANONYMOUS",clientId=""}"""], 4, 6);
        Dictionary<string, double> confluent = await node.ScrapeAsync("/metrics/confluent");
        Assert.InRange(confluent["""kafka_server_produce_throttle_time{user="ANONYMOUS",client_id=""}"""], 4e6, 5e6);
        await node.Server.KillAsync();
    }

    [Fact]
    public async Task The_meter_reports_current_lag_without_an_endpoint()
    {
        await using TestBroker node = await TestBroker.StartAsync(
            new Dictionary<string, string>(WatchedNode.Properties()) { ["http.listener"] = "" });
        await node.CreateTopicAsync("orders");
        await node.CommitAsync("on-the-meter", 0);
        List<double> lags = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, listening) =>
        {
            if (instrument is { Name: "kafka.consumer_group.lag", Meter.Name: "KafkaCompatBroker" })
            {
                listening.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            if (tags.ToArray().Contains(new("group", "on-the-meter"))) lags.Add(value);
        });
        listener.Start();

        listener.RecordObservableInstruments();
        await node.AppendAsync("orders", Batches.Of("a", "b"));
        listener.RecordObservableInstruments();
        Assert.Equal([0, 2], lags);
    }

    [Fact]
    public async Task MBeans_are_read_as_through_Jolokia()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        await node.AppendAsync("orders", Batches.Of("a", "b"));

        await node.UntilShownAsync(static series => Assert.Equal(1, series["""kafka_request_duration_seconds_count{request="Produce"}"""]));
        Assert.Equal(2, (int)JsonNode.Parse(await node.HttpRequestAsync($"/jolokia/read/{MessagesIn}/Count"))!["value"]!);
        JsonArray responses = JsonNode.Parse(await node.HttpRequestAsync("/jolokia/", $$"""
            [{"type":"read","mbean":"{{MessagesIn}},topic=*","attribute":["Count"]},
             {"type":"read","mbean":"kafka.server:type=raft-metrics","attribute":["current-state","current-leader"]},
             {"type":"search","mbean":"kafka.*:name=Size,partition=2,*"},
             {"type":"read","mbean":"kafka.network:request=Produce,type=RequestMetrics,name=TotalTimeMs"},
             {"type":"read","mbean":"{{MessagesIn}},topic=missing"},
             {"type":"read","mbean":"{{MessagesIn}}","attribute":"Missing"},
             {"type":"exec","mbean":"java.lang:type=Memory","operation":"gc"}]
            """))!.AsArray();
        Assert.Equal([200, 200, 200, 200, 404, 404, 403], responses.Select(static response => (int)response!["status"]!));
        Assert.Equal("""{"kafka.server:name=MessagesInPerSec,topic=orders,type=BrokerTopicMetrics":{"Count":2}}""", ValueOf(0));
        Assert.Equal("""{"current-state":"leader","current-leader":1.0}""", ValueOf(1));
        Assert.Equal("""["kafka.log:name=Size,partition=2,topic=orders,type=Log"]""", ValueOf(2));
        Assert.Matches("""999thPercentile":\d+\.\d+,"Count":1}""", ValueOf(3));
        foreach (string nonsense in (string[])["{", "[1]", """{"type":7}""", """{"type":"read","mbean":"no name"}"""])
        {
            Assert.Equal(400, (int)JsonNode.Parse(await node.HttpRequestAsync("/jolokia", nonsense))!["status"]!);
        }

        string ValueOf(int index) => responses[index]!["value"]!.ToJsonString();
    }

    [Fact]
    public async Task One_page_has_the_lag_and_the_offsets_of_all_brokers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, WatchedNode.Properties("metrics.topics.exclude=__.*"));
        (TestBroker first, TestBroker second) = (cluster.Brokers[0], cluster.Brokers[1]);
        await first.CreateTopicAsync("orders", 2);
        using TestClient client = await first.ConnectAsync();
        FindCoordinatorResponse found = await UntilAsync(
            () => client.CallAsync(new FindCoordinatorRequest { Key = "g" }, 3),
            static response => response.NodeId > 0);
        await cluster.Brokers[found.NodeId - 1].CommitAsync("g", 1, 0);
        await UntilAsync(async () =>
        {
            await Task.WhenAll(cluster.Brokers.Select(static broker => broker.AppendAsync("orders", Batches.Of("a", "b"))));
            return (await first.ScrapeAsync("/metrics/cluster"))
                .GetValueOrDefault("""kafka_topic_partition_current_offset{topic="orders",partition="0"}""") > 0;
        });

        foreach (TestBroker broker in cluster.Brokers)
        {
            await UntilAsync(async () => OfExporter([.. await first.ScrapeAsync(), .. await second.ScrapeAsync()])
                .SequenceEqual(OfExporter(await broker.ScrapeAsync("/metrics/cluster"))));
        }

        static IEnumerable<string> OfExporter(IEnumerable<KeyValuePair<string, double>> series) => series
            .Where(static entry => entry.Key.Split('_') is ["kafka", "topic" or "consumergroup" or "broker", ..] or ["kafka", "brokers"])
            .Select(static entry => $"{entry}").Order(StringComparer.Ordinal);
    }

    [Fact]
    public async Task A_node_in_maintenance_counts_as_stopped()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, WatchedNode.Properties());
        AlterBalanceRequest maintenance =
            new() { Operation = (sbyte)BalanceOperation.Maintenance, BrokerId = quorum.Brokers[0].Server.NodeId };
        using NodeConnection connection = new(new("127.0.0.1", quorum.Brokers[0].Port), "test", NodeSecurity.None);
        await UntilAsync(
            () => connection.CallAsync(maintenance, TimeSpan.FromMinutes(1)),
            static response => response.ErrorCode == ErrorCode.None);

        await UntilAsync(
            () => quorum.Brokers[1].HttpRequestAsync("/health/stoppable"),
            static said => said.Contains("1 others have all metadata and are not in maintenance", StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_second_controller_of_three_may_stop()
    {
        await using var quorum = await TestCluster.StartVotersAsync(3, isDynamic: false, WatchedNode.Properties());
        foreach (TestBroker node in quorum.Brokers)
        {
            await UntilAsync(() => node.HttpRequestAsync("/health/stoppable"), static said => said == """{"status":"stoppable"}""");
            Assert.Equal(0, (await node.ScrapeAsync())["""kafka_request_duration_seconds_count{request="FetchConsumer"}"""]);
        }

        await quorum.Brokers[0].Server.StopAsync();
        foreach (TestBroker node in quorum.Brokers.Skip(1))
        {
            await UntilAsync(
                () => node.HttpRequestAsync("/health/stoppable"),
                static said => said.Contains("of 3 controllers 2 are needed, and 1 others", StringComparison.Ordinal));
        }
    }
}
