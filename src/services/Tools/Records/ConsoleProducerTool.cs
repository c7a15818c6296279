using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>kafka-console-producer.sh and kafka-broker produce: a record for each line of standard input.</summary>
internal static class ConsoleProducerTool
{
    private const string LineReader = "org.apache.kafka.tools.LineMessageReader";

    public static readonly OptionTable Options = new(
        "This tool helps to read data from standard input and publish it to Kafka.",
        Option.Server,
        new("topic", "TOPIC", "REQUIRED: where the records go."),
        new("command-config", "FILE", "Properties of the producer."),
        new("command-property", "NAME=VALUE", "A property of the producer; may be repeated and wins over the file."),
        new("producer.config", "FILE", "The former name of --command-config."),
        new("producer-property", "NAME=VALUE", "The former name of --command-property."),
        new("reader-property", "NAME=VALUE", "How a line is read: parse.key=false, key.separator=\\t, parse.headers=false, "
            + "headers.delimiter=\\t, headers.separator=, headers.key.separator=:, ignore.error=false, null.marker. "
            + "For Confluent's readers also schema.registry.url, and value.schema, value.schema.file or value.schema.id."),
        new("reader-config", "FILE", "Reads the properties of --reader-property from a file."),
        new("property", "NAME=VALUE", "The former name of --reader-property."),
        new("line-reader", "CLASS", "The reader of lines: the standard one, or Confluent's for Avro, Protobuf or JSON Schema."),
        new("sync", null, "Waits for each record before the next one is sent."),
        new("compression-codec", "[CODEC]", "none, gzip (without a value), snappy, lz4 or zstd."),
        new("batch-size", "BYTES", "How much goes to a partition at once."),
        new("request-required-acks", "ACKS", "0, 1, or -1 for all replicas in sync, which is the default."),
        new("request-timeout-ms", "MS", "How long the leader waits for the other replicas."),
        new("message-send-max-retries", "NUMBER", "How often a record is sent again."),
        new("retry-backoff-ms", "MS", "How long to wait before a record is sent again."),
        new("max-block-ms", "MS", "How long a topic may be missing."),
        new("timeout", "MS", "Accepted; lines are sent as soon as no more of them wait."),
        new("max-memory-bytes", "BYTES", "The most bytes that wait to be sent."),
        new("max-partition-memory-bytes", "BYTES", "The former name of --batch-size."),
        new("metadata-expiry-ms", "MS", "How often it looks for new partitions."),
        new("socket-buffer-size", "BYTES", "Accepted; the system chooses."));

    private static readonly (string Option, string Property)[] Numbers =
    [
        ("batch-size", "batch.size"), ("max-partition-memory-bytes", "batch.size"), ("request-timeout-ms", "request.timeout.ms"),
        ("message-send-max-retries", "retries"), ("retry-backoff-ms", "retry.backoff.ms"), ("max-block-ms", "max.block.ms"),
        ("timeout", "linger.ms"), ("max-memory-bytes", "buffer.memory"), ("metadata-expiry-ms", "metadata.max.age.ms"),
        ("socket-buffer-size", "send.buffer.bytes"),
    ];

    public static OptionTable ProduceOptions => Options.For(
        "kafka-broker produce TOPIC  writes a record for each line of standard input, as console-producer does", TopicOperand.Option);

    public static int Run(ToolContext context, string[] arguments) => Run(context, Options.Parse(arguments));

    public static int Produce(ToolContext context, string[] arguments) =>
        Run(context, TopicOperand.Parse(ProduceOptions, "produce", arguments));

    private static int Run(ToolContext context, GivenOptions given)
    {
        string topic = given.Required("topic");
        ToolConnection.RequireServer(context, given);
        string reader = given.Value("line-reader") ?? LineReader;
        string? schemaType = RegistryProperties.TypeOf(reader, "MessageReader");
        if (reader != LineReader && schemaType is null) throw new ToolFailure(JavaOnly.Class(reader));

        RenamedOptions renamed = new(context, given, RenamedOptions.OfProducer);
        IReadOnlyList<string> pairs = given.Values(renamed.Name("command-property", "producer-property"));
        ClusterConnection connection = ToolConnection.Choose(context, given, renamed.Name("command-config", "producer.config"), pairs);
        Dictionary<string, string> properties = connection.Properties;
        Dictionary<string, string> readerProperties =
            PropertyArguments.Read(given.Value("reader-config"), given.Values(renamed.Name("reader-property", "property")));
        RegistryTokens.AddInherited(readerProperties, connection);
        LineParser parser =
            new(readerProperties, schemaType is null ? null : new SchemaReader(context, schemaType, topic, readerProperties));
        if (given.Has("max-partition-memory-bytes"))
        {
            context.Out.WriteLine(
                "Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.");
        }

        context.Out.Flush();
        foreach ((string option, string name) in Numbers.Where(mapping => given.Has(mapping.Option)))
        {
            properties[name] = $"{given.Long(option)}";
        }

        if (given.Value("request-required-acks") is { } acks) properties["acks"] = acks;
        if (given.Has("compression-codec")) properties["compression.type"] = given.Value("compression-codec") ?? "gzip";
        properties.TryAdd("retries", "3");
        using ClusterClient client = connection.Connect(context, "console-producer");
        Send(context, client, topic, ProducerSettings.Read(context, properties), parser, isSync: given.Has("sync"));
        return 0;
    }

    private static void Send(
        ToolContext context, ClusterClient client, string topic, SenderSettings settings, LineParser parser, bool isSync)
    {
        RecordSender sender = new(client, topic, settings) { Failed = Refuse };
        long count = 0;
        using ProgressLine progress = new(context, isWanted: context.IsTerminal && !context.IsInteractive);
        using SignalGrace grace = new();
        LineSource lines = new(context.Input, () =>
        {
            sender.Flush();
            grace.SetIdle();
            if (progress.IsDue) progress.Show($"{count:N0} lines read");
            if (context.IsInteractive) context.Output.Write(">"u8);
        });
        try
        {
            for (; lines.TryRead(out ReadOnlyMemory<byte> line); count++)
            {
                if (parser.Skip(line.Span)) continue;
                (ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value, RecordHeader[] headers) = parser.Parse(line);
                sender.Add(context.NowMs, key, value, headers);
                if (sender.HasStarted) grace.SetBusy();
                if (isSync) sender.Flush();
            }
        }
        catch (ToolFailure)
        {
            // The lines before a bad one are sent.
            sender.Flush();
            throw;
        }

        sender.Flush();

        void Refuse(FailedRecord record)
        {
            if (isSync) throw record.Error;
            string sizes = $"key: {Size(record.KeyBytes)}, value: {Size(record.ValueBytes)}";
            context.Log("ERROR", $"Error when sending message to topic {topic} with {sizes} with error: {record.Error.WithName}");
        }
    }

    private static string Size(int bytes) => bytes < 0 ? "null" : $"{bytes} bytes";
}
