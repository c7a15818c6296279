using System.Globalization;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>What client properties do to the records that tools write and read.</summary>
[Collection(nameof(ToolCluster))]
public sealed class ClientPropertyTests(ToolCluster cluster) : IDisposable
{
    private const string Keyed = "--reader-property parse.key=true --reader-property key.separator=:";

    private readonly ScratchDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("", 1)]
    [InlineData("--command-property partitioner.ignore.keys=true --batch-size 0", 3)]
    [InlineData("--command-property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner", 3)]
    public async Task Records_with_one_key_are_spread_as_the_partitioner_says(string options, int partitionsUsed)
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2,1");
        await cluster.RunAsync($"console-producer --topic {topic} {Keyed} {options}", string.Concat(Enumerable.Repeat("key:value\n", 9)));
        Assert.Equal(Enumerable.Repeat(9L / partitionsUsed, partitionsUsed), (await EndsAsync(topic)).Where(static end => end > 0));
    }

    [Theory]
    [InlineData("small-unacknowledged", "max.message.bytes=17000", "0")]
    [InlineData("small-acknowledged", "max.message.bytes=17000", "all")]
    public async Task Batches_fit_wherever_those_of_Apache_Kafka_do(string topic, string config, string acks)
    {
        await cluster.RunAsync($"topics --create --topic {topic} --config {config}");

        // A long line after many short ones must begin a new batch.
        string lines = string.Concat(Enumerable.Range(1, 2000).Select(number => new string('x', number % 100 == 0 ? 9000 : 100) + "\n"));
        await cluster.RunAsync($"console-producer --topic {topic} --request-required-acks {acks}", lines);
        await cluster.UntilShownAsync($"get-offsets --topic {topic}", ":0:2000");
    }

    [Fact]
    public async Task A_share_consumer_with_a_record_limit_acquires_only_what_it_prints()
    {
        string topic = await cluster.NewTopicAsync("a\nb\nc\n");
        await cluster.UntilShownAsync($"share-groups --reset-offsets --group {topic} --topic {topic} --to-earliest --execute", "NEW-");
        string take = $"console-share-consumer --topic {topic} --group {topic} --formatter-property print.delivery=true --max-messages 1 "
            + "--command-property share.acquire.mode=record_limit --command-property max.poll.records=1";
        Assert.Equal("Delivery:1\ta\n", await cluster.RunAsync(take));
        Assert.Equal("Delivery:1\tb\n", await cluster.RunAsync(take));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0.0.0.0")]
    [InlineData("PLAINTEXT://")]
    public async Task A_bootstrap_server_without_a_host_is_this_machine(string host) => Assert.StartsWith(
        "Cluster ID: ", await ToolRun.OutputAsync($"cluster cluster-id -b={host}:{cluster.Nodes.Brokers[0].Port}"));

    [Fact]
    public async Task The_metrics_of_performance_tests_agree_with_what_was_sent()
    {
        string topic = await cluster.NewTopicAsync();
        string sent = await cluster.RunAsync(
            $"producer-perf-test --topic {topic} --num-records 100 --record-size 1000 --throughput -1 --print-metrics "
            + "--command-property batch.size=10000");
        Assert.Equal(100, Metric(sent, "producer-metrics:record-send-total"));
        Assert.Equal(0, Metric(sent, "producer-metrics:record-error-rate"));
        Assert.Equal(1, Metric(sent, "producer-metrics:compression-rate-avg"));
        Assert.InRange(Metric(sent, "producer-metrics:batch-size-max"), 9000, 10000);
        Assert.Equal(12, Metric(sent, "producer-metrics:request-total"));
        Assert.Contains($"producer-topic-metrics:byte-total:{{client-id=perf-producer-client, topic={topic}}}", sent);

        string read = await cluster.RunAsync($"consumer-perf-test --topic {topic} --num-records 100 --timeout 80000 --print-metrics");
        Assert.Equal(100, Metric(read, "consumer-fetch-manager-metrics:records-consumed-total"));
        Assert.Equal(Metric(sent, "producer-topic-metrics:byte-total"), Metric(read, "consumer-fetch-manager-metrics:fetch-size-max"));
    }

    [Fact]
    public async Task Client_properties_come_from_config_providers_and_are_trimmed()
    {
        string topic = await cluster.NewTopicAsync("a\n");
        _files.Write("group", $"{topic}\n");
        string file = _files.Write("client.properties", $$"""
            config.providers=dir,env
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            group.id=${dir:{{_files.Path}}:group}
            """);
        string read = $"console-consumer --topic {topic} --group {topic} --from-beginning --max-messages 1 --command-config {file} "
            + "--command-property isolation.level=${env:LEVEL} --formatter-property line.separator=\t";
        Assert.Equal("a\t", await cluster.RunAsync(read));
    }

    [Fact]
    public async Task A_payload_delimiter_is_a_regular_expression()
    {
        string topic = await cluster.NewTopicAsync();
        Assert.Contains("Number of records read: 3", await cluster.RunAsync(
            $"producer-perf-test --topic {topic} --num-records 1 --throughput -1 --payload-file {_files.Write("values", "a|b\tc")} "
            + @"--payload-delimiter \||\t"));
    }

    private static double Metric(string output, string name) =>
        double.Parse(Regex.Match(output, $@"\n{name}:\{{.*\}} +: (.*)\n").Groups[1].Value, CultureInfo.InvariantCulture);

    private async Task<IEnumerable<long>> EndsAsync(string topic) => (await cluster.RunAsync($"get-offsets --topic {topic}"))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => long.Parse(line.Split(':')[2]));
}
