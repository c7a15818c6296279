using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>One node as a side of a copy, written and read with librdkafka.</summary>
internal sealed class CopiedCluster(TestBroker node, TestBroker? controller = null) : IAsyncDisposable
{
    public static readonly string[] Authorizer =
        ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"];

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly string[] Small =
    [
        "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=1", "transaction.state.log.replication.factor=1",
        "transaction.state.log.min.isr=1", "transaction.state.log.num.partitions=1", "group.initial.rebalance.delay.ms=0",
        "share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1",
        "share.coordinator.state.topic.num.partitions=1",
    ];

    public TestBroker Node => node;

    public string Servers => $"127.0.0.1:{node.Port}";

    public static async Task<CopiedCluster> StartAsync(params string[] properties) => new(await TestBroker.StartAsync(
        Small.Concat(properties).Select(static pair => pair.Split('=', 2))
            .ToDictionary(static parts => parts[0], static parts => parts[1])));

    public ValueTask DisposeAsync() => node.DisposeAsync();

    public string Line(string line) => $"{line} --bootstrap-server {Servers}";

    /// <summary>Runs a command that must succeed. The broker knows what it has changed when the task completes.</summary>
    public async Task<CommandResult> RunAsync(string line, TimeProvider? time = null)
    {
        CommandResult result = (await ToolRun.ToEndAsync(Line(line), time: time)).Succeeded();
        await MetadataSpread.UntilEverywhereAsync([(controller ?? node).Server.Endpoints["CONTROLLER"].Port, node.Port]);
        return result;
    }

    /// <summary>Runs a command that must end with 1, and name something.</summary>
    public async Task FailsAsync(string line, string named, TimeProvider? time = null)
    {
        CommandResult result = await ToolRun.ToEndAsync(Line(line), time: time);
        Assert.True(result.ExitCode == 1 && result.Errors.Contains(named, StringComparison.Ordinal), $"{result}");
    }

    public Task UntilShownAsync(string line, string text) =>
        UntilAsync(async () => (await ToolRun.ToEndAsync(Line(line))).Output, seen => seen.Contains(text, StringComparison.Ordinal));

    public IProducer<string, string> Producer(string? transactionalId = null)
    {
        IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = Servers,
            TransactionalId = transactionalId,
            CompressionType = CompressionType.Lz4,
            RetryBackoffMs = 10,
        }).SetLogHandler(static (_, _) => { }).Build();
        if (transactionalId is not null) producer.InitTransactions(Patience);
        return producer;
    }

    public async Task WriteAsync(string topic, params string[] values)
    {
        using IProducer<string, string> producer = Producer();
        foreach (string value in values) await producer.ProduceAsync(new TopicPartition(topic, 0), new() { Key = value, Value = value });
    }

    /// <summary>A committed record at offset 0, an aborted one at 2, and a committed one at 4, each with its marker.</summary>
    public async Task WriteTransactionsAsync(string topic)
    {
        using IProducer<string, string> producer = Producer(topic);
        foreach (string value in (string[])["first", "aborted", "second"])
        {
            producer.BeginTransaction();
            await producer.ProduceAsync(new TopicPartition(topic, 0), new() { Value = value, Headers = [new Header("h", [1])] });
            if (value == "aborted") producer.AbortTransaction(Patience);
            else producer.CommitTransaction(Patience);
        }

        await UntilShownAsync($"get-offsets --topic {topic}", $"{topic}:0:6");
    }

    /// <summary>The committed records of partition 0 as OFFSET=VALUE, with a blank between them.</summary>
    public string Read(string topic)
    {
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = Servers,
            GroupId = "unused",
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            CheckCrcs = true,
            FetchWaitMaxMs = 10,
        }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        List<string> records = [];
        while ((consumer.Consume(Patience) ?? throw new TimeoutException(topic)) is { IsPartitionEOF: false } record)
        {
            records.Add($"{record.Offset}={record.Message.Value}");
        }

        return string.Join(' ', records);
    }

    public Task CommitAsync(string group, string topic, long offset) =>
        RunAsync($"consumer-groups --group {group} --topic {topic}:0 --reset-offsets --to-offset {offset} --execute");

    public long Committed(string group, string topic)
    {
        using Client.ClusterClient client = new(new([new("127.0.0.1", node.Port)]));
        return Client.GroupOffsets.Of(client, group).GetValueOrDefault(new(topic, 0), -1);
    }
}
