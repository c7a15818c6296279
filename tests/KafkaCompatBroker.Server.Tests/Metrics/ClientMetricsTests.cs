using System.Text;
using KafkaCompatBroker.Broker.Handlers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Telemetry;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Records.Compression;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Metrics.Tests;

public sealed class ClientMetricsTests
{
    private const string Name = "org.apache.kafka.sent";
    private const int IntervalMs = 3_600_000;

    private readonly ClientMetrics _metrics = new(new("client-metrics-tests"), TimeProvider.System);

    [Fact]
    public async Task Pushes_are_offered_while_a_subscription_exists_and_their_content_stays_text()
    {
        await using TestBroker node = await WatchedNode.StartAsync();
        using TestClient client = await node.ConnectAsync();
        Assert.False(await IsOfferedAsync(client));
        await SubscribeAsync(client, "*");
        Assert.True(await IsOfferedAsync(client));

        await PushAsync(client, Gauge(Name, ("a.b", "\"}\nup 0"), ("a-b", "twice"), ("client_id", "forged"), ("x\"", "y")));
        await PushAsync(client, Gauge("up"));
        await PushAsync(client, Gauge($"{Name} 1\nup"));
        await PushAsync(client, [0xFF]);
        await PushAsync(client, new byte[2_000_000]);
        Dictionary<string, double> series = await node.ScrapeAsync("/metrics/clients");
        Assert.Equal([1, 2, 1.5], series.Values);
        Assert.Matches("""^org_apache_kafka_sent\{client_id="(?!forged).*_version="[^"]*",a_b="\\"}\\nup 0"}$""", series.Keys.Last());
        using Browser console = new(node);
        Assert.Equal(["1.5"], await console.ListAsync("clients/metrics", "value"));

        await SubscribeAsync(client, null);
        Assert.False(await IsOfferedAsync(client));
    }

    [Fact]
    public async Task Deltas_add_up_and_a_client_that_pushes_no_more_is_forgotten()
    {
        TelemetryClient client = NewClient();
        _metrics.Take(client, IntervalMs, [new(Name, [], 2, IsCounter: true, IsDelta: true)]);
        _metrics.Take(client, IntervalMs, [new(Name, [], 3, IsCounter: true, IsDelta: true)]);
        Assert.Equal([1, 0, 5], await ReadAsync());

        _metrics.Take(client, 1, [new(Name, [], 3, IsCounter: true, IsDelta: true)]);
        await UntilAsync(ReadAsync, static values => values is [0, 0]);
    }

    [Theory]
    [InlineData(1_010, 1, 1_000)]
    [InlineData(30, 1_000, 22)]
    public async Task Clients_beyond_the_limit_are_counted_and_not_kept(int clients, int values, int kept)
    {
        List<PushedValue> push =
            [.. Enumerable.Range(0, values).Select(static index => new PushedValue(Name, [new("k", $"{index,255}")], 1, false, false))];
        for (int client = 0; client < clients; client++) _metrics.Take(NewClient(), IntervalMs, push);
        Assert.Equal([kept, clients - kept], (await ReadAsync())[..2]);
    }

    [Fact]
    public void A_damaged_push_is_read_or_refused()
    {
        Random random = new(714);
        HashSet<Type?> outcomes = [];
        for (int round = 0; round < 2_000; round++)
        {
            byte[] push = Gauge(Name, ("a", "b"));
            push[random.Next(push.Length)] = (byte)random.Next(256);
            outcomes.Add(Record.Exception(() => PushedMetrics.Read(push))?.GetType());
        }

        Assert.Equal(new HashSet<Type?> { null, typeof(FormatException) }, outcomes);
    }

    private static TelemetryClient NewClient() => new(RandomId.Next(), "c", "s", "1", "127.0.0.1", "1");

    private static byte[] Field(int number, params byte[][] parts) =>
        [(byte)((number << 3) | 2), (byte)checked((sbyte)parts.Sum(static part => part.Length)), .. parts.SelectMany(static part => part)];

    private static byte[] Text(string text) => Field(1, Encoding.UTF8.GetBytes(text));

    /// <summary>MetricsData with one gauge, whose value is 1.5.</summary>
    private static byte[] Gauge(string name, params (string Key, string Value)[] labels)
    {
        byte[] value = [(4 << 3) | 1, .. BitConverter.GetBytes(1.5)];
        byte[] point = Field(1, [value, .. labels.Select(static label => Field(7, Text(label.Key), Field(2, Text(label.Value))))]);
        return Field(1, Field(2, Field(2, Text(name), Field(5, point))));
    }

    private static async Task<bool> IsOfferedAsync(TestClient client) =>
        (await client.CallAsync(new ApiVersionsRequest(), 0)).ApiKeys.Any(static api => api.ApiKey == (short)ApiKey.PushTelemetry);

    private static async Task SubscribeAsync(TestClient client, string? metrics)
    {
        IncrementalAlterConfigsRequest.AlterableConfig change =
            new() { Name = "metrics", Value = metrics, ConfigOperation = (sbyte)(metrics is null ? 1 : 0) };
        await client.CallAsync(
            new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = 16, ResourceName = "all", Configs = [change] }] }, 1);
    }

    private static async Task PushAsync(TestClient client, byte[] metrics)
    {
        GetTelemetrySubscriptionsResponse terms = await client.CallAsync(new GetTelemetrySubscriptionsRequest(), 0);
        PushTelemetryResponse response = await client.CallAsync(
            new PushTelemetryRequest
            {
                ClientInstanceId = terms.ClientInstanceId,
                SubscriptionId = terms.SubscriptionId,
                CompressionType = (sbyte)CompressionType.Gzip,
                Metrics = CompressionCodecs.For(CompressionType.Gzip).Compress(metrics),
            },
            0);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }

    /// <summary>Clients, dropped pushes, then what was pushed.</summary>
    private async Task<List<double>> ReadAsync()
    {
        MetricSamples read = new(new ObservationConfig("", null, 1), static _ => true);
        await _metrics.WriteAsync(read);
        return read.Samples.ConvertAll(static sample => sample.Value);
    }
}
