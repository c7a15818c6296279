using System.Net;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class EndpointTests : IAsyncLifetime
{
    private readonly HttpClient _http = new(new HttpClientHandler { AutomaticDecompression = DecompressionMethods.GZip });
    private TestBroker _broker = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(WatchedNode.Properties());
        _http.BaseAddress = new Uri($"http://{_broker.Server.HttpEndpoint}");
    }

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Metrics_report_the_traffic_of_a_topic()
    {
        await _broker.CreateTopicAsync("orders", 2);
        using TestClient client = await _broker.ConnectAsync();
        byte[] records = Batches.Of("a", "b", "c");
        await _broker.AppendAsync("orders", records);
        await _broker.AppendAsync("missing", records);
        await client.CallAsync(
            new FetchRequest
            {
                ReplicaId = -1,
                MaxBytes = 1 << 20,
                Topics = [new() { Topic = "orders", Partitions = [new() { Partition = 0, PartitionMaxBytes = 1 << 20 }] }],
            },
            12);

        await _broker.UntilShownAsync(series =>
        {
            const string Traffic = "kafka_server_brokertopicmetrics_";
            Assert.Equal(3, series[Traffic + """messagesin_total{topic="orders"}"""]);
            Assert.Equal(3, series[Traffic + "messagesin_total"]);
            Assert.Equal(records.Length, series[Traffic + """bytesin_total{topic="orders"}"""]);
            Assert.Equal(records.Length, series[Traffic + """bytesout_total{topic="orders"}"""]);
            Assert.Equal(1, series[Traffic + """totalproducerequests_total{topic="orders"}"""]);
            Assert.Equal(1, series[Traffic + """totalfetchrequests_total{topic="orders"}"""]);
            Assert.Equal(3, series["""kafka_topic_partition_current_offset{topic="orders",partition="0"}"""]);
            Assert.Equal(0, series["""kafka_topic_partition_current_offset{topic="orders",partition="1"}"""]);
            Assert.Equal(2, series["""kafka_topic_partitions{topic="orders"}"""]);
            Assert.Equal(2, series["kafka_server_replicamanager_leadercount"]);
            Assert.Equal(0, series["kafka_server_replicamanager_underreplicatedpartitions"]);
            Assert.Equal(1, series["kafka_controller_kafkacontroller_activecontrollercount"]);
            Assert.Equal(3, series["kafka_server_kafkaserver_brokerstate"]);
            Assert.Equal(1, series["""kafka_server_socket_server_metrics_connection_count{listener="PLAINTEXT"}"""]);
        });
    }

    [Fact]
    public async Task Requests_are_counted_by_version_and_error_and_timed()
    {
        await _broker.CreateTopicAsync("orders");
        using TestClient client = await _broker.ConnectAsync();
        await _broker.AppendAsync("orders", Batches.Of("a"));
        await _broker.AppendAsync("missing", Batches.Of("a"));
        FetchRequest inVain = new()
        {
            ReplicaId = -1,
            MaxWaitMs = 30,
            MinBytes = 1,
            Topics = [new() { Topic = "orders", Partitions = [new() { FetchOffset = 1, PartitionMaxBytes = 1 }] }],
        };
        await client.CallAsync(inVain, 12);

        const string Requests = "kafka_network_requestmetrics_";
        await _broker.UntilShownAsync(static series =>
        {
            Assert.Equal(1, series["""kafka_request_duration_seconds_count{request="FetchConsumer"}"""]);
            Assert.Equal(2, series[Requests + """requests_total{request="Produce",version="9"}"""]);
            Assert.Equal(1, series[Requests + """errors_total{request="Produce",error="NONE"}"""]);
            Assert.Equal(1, series[Requests + """errors_total{request="Produce",error="UNKNOWN_TOPIC_OR_PARTITION"}"""]);
            Assert.Equal(1, series[Requests + """requests_total{request="FetchConsumer",version="12"}"""]);
            Assert.Equal(1, series[Requests + """requests_total{request="Fetch",version="12"}"""]);
            Assert.Equal(0, series[Requests + """requests_total{request="FetchFollower",version="18"}"""]);
            Assert.NotEqual(0, series[Requests + """localtimems{request="Produce",quantile="0.99"}"""]);
            Assert.NotEqual(0, series["""kafka_server_socket_server_metrics_connection_creation_total{listener="PLAINTEXT"}"""]);
        });

        // The wait for records is remote time, unless the handler's thread stood still through it.
        await UntilPassesAsync(async () =>
        {
            await client.CallAsync(inVain, 12);
            Dictionary<string, double> series = await _broker.ScrapeAsync();
            Assert.InRange(
                series[Requests + """remotetimems{request="Fetch",quantile="0.50"}"""], 20,
                series[Requests + """totaltimems{request="Fetch",quantile="0.50"}"""]);
        });
    }

    [Fact]
    public async Task Counts_of_a_deleted_topic_stay_in_the_sum()
    {
        await _broker.CreateTopicAsync("gone");
        using TestClient client = await _broker.ConnectAsync();
        await _broker.AppendAsync("gone", Batches.Of("a", "b"));
        await client.CallAsync(new DeleteTopicsRequest { TopicNames = ["gone"], TimeoutMs = 10_000 }, 5);

        await _broker.UntilShownAsync(series =>
        {
            Assert.Equal(2, series["kafka_server_brokertopicmetrics_messagesin_total"]);
            Assert.DoesNotContain(series.Keys, static name => name.Contains("gone", StringComparison.Ordinal));
        });
    }

    [Fact]
    public async Task Lag_is_what_a_group_has_not_committed()
    {
        const string Group = "g\"\\\n<b>";
        await _broker.CreateTopicAsync("orders", 3);
        await _broker.AppendAsync("orders", Batches.Of("a", "b", "c"));
        await _broker.CommitAsync(Group, 1, 0);

        await _broker.UntilShownAsync(series =>
        {
            const string Labels = "{consumergroup=\"g\\\"\\\\\\n<b>\",topic=\"orders\"";
            Assert.Equal(2, series[$"kafka_consumergroup_lag{Labels},partition=\"0\"}}"]);
            Assert.Equal(0, series[$"kafka_consumergroup_lag{Labels},partition=\"1\"}}"]);
            Assert.Equal(2, series[$"kafka_consumergroup_lag_sum{Labels}}}"]);
            Assert.Equal(1, series[$"kafka_consumergroup_current_offset{Labels},partition=\"0\"}}"]);
            Assert.DoesNotContain($"kafka_consumergroup_lag{Labels},partition=\"2\"}}", series.Keys);
            Assert.InRange(
                series[$"kafka_consumer_lag_millis{Labels},partition=\"0\"}}"], 1,
                DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - Batches.TimestampMs);
            Assert.Equal(0, series[$"kafka_consumer_lag_millis{Labels},partition=\"1\"}}"]);
            Assert.Equal(1, series["kafka_coordinator_group_groupmetadatamanager_numgroupsempty"]);
            Assert.Equal(1, series["kafka_brokers"]);
        });
    }

    [Fact]
    public async Task Stopping_is_unsafe_while_a_partition_has_its_only_replica_here()
    {
        Assert.Equal("""{"status":"stoppable"}""", await _http.GetStringAsync("/health/stoppable?accept=unavoidable"));
        await _broker.CreateTopicAsync("orders", 2);
        using HttpResponseMessage response = await _http.GetAsync("/health/stoppable");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.EndsWith(""","partitions":["orders-0","orders-1"]}""", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal("""{"status":"stoppable"}""", await _http.GetStringAsync("/health/stoppable?accept=unavoidable"));
    }

    [Fact]
    public async Task One_role_can_be_queried()
    {
        string broker = await _http.GetStringAsync("/metrics?collect=broker");
        string controller = await _http.GetStringAsync("/metrics?collect=controller");
        Assert.Contains("replicamanager_partitioncount", broker, StringComparison.Ordinal);
        Assert.DoesNotContain("activecontrollercount", broker, StringComparison.Ordinal);
        Assert.DoesNotContain("replicamanager_partitioncount", controller, StringComparison.Ordinal);
        Assert.Contains("activecontrollercount", controller, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/health/live", 200)]
    [InlineData("/health/ready", 200)]
    [InlineData("/healthz", 200)]
    [InlineData("/v1/ready", 204)]
    [InlineData("/v1/broker-state/", 200)]
    [InlineData("/elsewhere", 404)]
    public async Task Health_is_reported_under_the_usual_paths(string path, int status)
    {
        using HttpResponseMessage response = await _http.GetAsync(path);
        Assert.Equal(status, (int)response.StatusCode);
    }

    [Theory]
    [InlineData("POST /metrics HTTP/1.1\r\n\r\n", "405")]
    [InlineData("GET /metrics HTTP/1.1\r\nContent-Length: 5\r\n\r\n", "400")]
    [InlineData("GET http://elsewhere/ HTTP/1.1\r\n\r\n", "400")]
    [InlineData("nonsense\r\n\r\n", "400")]
    [InlineData("GET /health/live HTTP/1.0\r\n\r\n", "200")]
    public async Task Any_other_input_gets_a_response_and_the_connection_is_closed(string request, string status)
    {
        using TcpClient socket = new();
        await socket.ConnectAsync(_broker.Server.HttpEndpoint!);
        NetworkStream stream = socket.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(request));
        string response = await new StreamReader(stream).ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(20));
        Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_use_is_a_warning()
    {
        using LineLog log = new();
        string taken = _broker.Server.HttpEndpoint!.ToString();
        await using TestBroker second = await TestBroker.StartAsync(new Dictionary<string, string> { ["http.listener"] = taken }, log);
        Assert.Null(second.Server.HttpEndpoint);
        string warning = $"http.listener: cannot serve metrics and health checks on {taken}";
        Assert.Contains(log.Lines, line => line.StartsWith($"Warning {warning}", StringComparison.Ordinal));
    }
}
