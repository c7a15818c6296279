using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Records;
using KafkaCompatBroker.Tools.Topics;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>kafka-e2e-latency.sh: how long a record takes from its producer to a consumer.</summary>
internal static class EndToEndLatencyTool
{
    private const int WaitMs = 15_000;
    private const string Deprecated =
        "WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. Please use named arguments instead: "
        + "--bootstrap-server, --topic, --num-records, --producer-acks, --record-size, --command-config";

    private static readonly string[] Positions =
        ["bootstrap-server", "topic", "num-records", "producer-acks", "record-size", "command-config"];

    public static readonly OptionTable Options = new(
        "This tool measures end-to-end latency in Kafka by sending messages and timing their reception.",
        Option.Server,
        new("topic", "TOPIC", "REQUIRED: the topic to use."),
        new("num-records", "NUMBER", "REQUIRED: how many records to send."),
        new("producer-acks", "ACKS", "REQUIRED: 1 or all."),
        new("record-size", "BYTES", "REQUIRED: the size of each value."),
        new("record-key-size", "BYTES", "The size of each key; records have none unless given."),
        new("num-headers", "NUMBER", "How many headers each record has."),
        new("record-header-key-size", "BYTES", "The size of each header's key."),
        new("record-header-size", "BYTES", "The size of each header's value; -1 for null."),
        new("command-config", "FILE", "Properties of both clients."));

    public static int Run(ToolContext context, string[] arguments)
    {
        if (arguments.Length > 0 && !arguments.Any(static argument => argument.StartsWith('-')))
        {
            if (arguments.Length is not (5 or 6))
            {
                throw new ToolFailure(
                    $"Invalid number of arguments. Expected 5 or 6 positional arguments, but got {arguments.Length}. Usage: "
                        + $"bootstrap-server topic "
                    + "num-records producer-acks record-size [optional] command-config");
            }

            context.Out.WriteLine(Deprecated);
            arguments = [.. arguments.SelectMany(static (value, i) => new[] { "--" + Positions[i], value })];
        }

        GivenOptions given = Options.Parse(arguments);
        string topic = given.Required("topic");
        string acks = given.Required("producer-acks");
        int count = given.Int("num-records") ?? throw given.Missing("num-records");
        given.Required("record-size");
        if (acks is not ("1" or "all"))
        {
            throw new ToolFailure(
                "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.");
        }

        if (count <= 0) throw new ToolFailure("Value for --num-records must be a positive integer.");
        foreach (string size in (string[])["record-size", "record-key-size", "record-header-key-size", "num-headers"]) Size(given, size);
        if (given.Int("record-header-size") != -1) Size(given, "record-header-size");
        ClusterConnection connection = ToolConnection.Choose(context, given);
        Dictionary<string, string> properties = connection.Properties;
        properties["acks"] = acks;
        SenderSettings settings = ProducerSettings.Read(context, properties);
        FetcherSettings fetch = ConsumerSettings.Read(context, properties, topic, null).Fetch with { BytesMin = 1, WaitMsMax = WaitMs };
        ToolConnection.RequireServer(context, given);
        using ClusterClient client = new(connection.Settings(context));
        if (client.Partitions([topic]).Count == 0)
        {
            context.Say($"Topic \"{topic}\" does not exist. Will create topic with 1 partition(s) and replication factor = 1");
            TopicsTool.CreateTopic(client, new() { Name = topic, NumPartitions = 1, ReplicationFactor = 1 });
        }

        RecordSender sender = new(client, topic, settings) { Failed = static record => throw record.Error };
        if (sender.Start() is { } refusal) throw refusal;
        RecordFetcher fetcher = new(client, fetch);
        fetcher.Seek(client.Partitions([topic]), PartitionOffsets.Latest);
        Measure(context, given, sender, fetcher, new double[count]);
        return 0;
    }

    private static int Size(GivenOptions given, string name) => (given.Int(name) ?? 0) is >= 0 and var size
        ? size
        : throw new ToolFailure($"Value for --{name} must be a non-negative integer.");

    private static ReadOnlyMemory<byte>? Letters(GivenOptions given, string name) => Payloads.Letters(Random.Shared, Size(given, name));

    private static void Measure(ToolContext context, GivenOptions given, RecordSender sender, RecordFetcher fetcher, double[] latencies)
    {
        RecordHeader[] headers = Enumerable.Range(0, Size(given, "num-headers")).ToArray(_ => new RecordHeader(
            Letters(given, "record-header-key-size")!.Value,
            given.Int("record-header-size") == -1 ? null : Letters(given, "record-header-size")));
        for (int i = 0; i < latencies.Length; i++)
        {
            ReadOnlyMemory<byte>? key = given.Has("record-key-size") ? Letters(given, "record-key-size") : null;
            byte[] value = Payloads.Letters(Random.Shared, Size(given, "record-size"));
            long start = TimeProvider.System.GetTimestamp();
            TopicPartition target = new(given.Required("topic"), sender.PartitionOf(key));
            sender.Add(context.WallClockMs, key, value, headers);
            sender.Flush();
            bool isSame = false;

            // Only this partition is fetched: waiting for idle leaders would be measured, too.
            int read = fetcher.Poll(WaitMs, (_, _, record) => isSame = record.Value.SequenceEqual(value), [target]);
            latencies[i] = TimeProvider.System.GetElapsedTime(start).TotalMilliseconds;
            if (read == 0) throw new ToolFailure($"poll() timed out before finding a result (timeout:[{WaitMs}ms])");
            if (read != 1 || !isSame) throw new ToolFailure($"Only the record sent was expected during this test. We found [{read}]");
            if (i % 1000 == 0) context.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{i}\t{latencies[i]}"));
        }

        context.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Avg latency: {latencies.Average():F4} ms"));
        Array.Sort(latencies);
        context.Out.WriteLine($"Percentiles: 50th = {At(0.5)}, 99th = {At(0.99)}, 99.9th = {At(0.999)}");

        long At(double share) => (long)latencies[(int)(latencies.Length * share)];
    }
}
