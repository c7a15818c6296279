using System.Globalization;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>kafka-console-consumer.sh and kafka-broker consume: shows the records of topics.</summary>
internal static class ConsoleConsumerTool
{
    private const string Reset = "auto.offset.reset";

    public static readonly OptionTable Options = new(
        "This tool helps to read data from Kafka topics and outputs it to standard output.",
        [
            .. RecordPrinter.Options,
            new("include", "REGEX", "A regular expression for the topics to read."),
            new("partition", "NUMBER", "The only partition to read, from its end unless --offset is given."),
            new("offset", "OFFSET", "With --partition: a number, earliest or latest."),
            new("from-beginning", null, "Begins with the first record where the group has no offset yet."),
            new("group", "GROUP", "The consumer group to join; without it no offset is committed."),
            new("isolation-level", "LEVEL", "read_committed leaves out open and aborted transactions; read_uncommitted is the default."),
            new("skip-message-on-error", null, "Leaves out a record that cannot be shown."),
            new("consumer.config", "FILE", "The former name of --command-config."),
        ]);

    public static OptionTable ConsumeOptions => Options.For(
        "kafka-broker consume TOPIC  prints records until it is stopped, as console-consumer does.\n"
        + $"It starts at the beginning unless it is given a group, an offset or {Reset}.",
        TopicOperand.Option,
        new("partition", "NUMBER", "Reads only this partition."),
        new("offset", "OFFSET", "Starts at earliest or latest. With --partition, it can also be a number."));

    public static int Run(ToolContext context, string[] arguments) => Run(context, Options.Parse(arguments), isConsume: false);

    public static int Consume(ToolContext context, string[] arguments) =>
        Run(context, TopicOperand.Parse(ConsumeOptions, "consume", arguments), isConsume: true);

    private static int Run(ToolContext context, GivenOptions given, bool isConsume)
    {
        CheckTopics(given, isConsume);
        ToolConnection.RequireServer(context, given);
        RecordPrinter printer = new(context, given, "consumer.config", given.Has("skip-message-on-error"));
        SourceSettings settings = Source(context, given, printer.Properties, isConsume);
        using ClusterClient client = printer.Connection.Connect(context, "console-consumer");
        RecordSource source = new(context, client, settings);
        if (source.Member is not null) printer.AroundWrite = source.RunWithHeartbeats;
        return printer.Run(client, waitMs => source.Poll(waitMs, Show), () => source.Leave(printer.IsOutputOpen));

        bool Show(TopicPartition partition, RecordBatchView batch, RecordView record)
        {
            printer.Show(partition, batch, record);
            return printer.WantsMore && !source.WasHeldUp;
        }
    }

    private static void CheckTopics(GivenOptions given, bool isConsume)
    {
        given.RequireOne("topic", "include");
        if (given.Has("partition") && !given.Has("topic")) throw given.Refuse("The topic is required when partition is specified.");
        if (given.Int("partition") is < 0 and var partition) throw given.Refuse($"Invalid partition {partition}: it must not be negative.");
        bool needsPartition = isConsume ? ReadOffset(given) >= 0 : given.Has("offset");
        if (needsPartition && !given.Has("partition")) throw given.Refuse("The partition is required when offset is specified.");
        if (given.Has("offset") && given.Has("from-beginning"))
        {
            throw given.Refuse("Options from-beginning and offset cannot be specified together.");
        }
    }

    private static SourceSettings Source(ToolContext context, GivenOptions given, Dictionary<string, string> properties, bool isConsume)
    {
        if (properties.ContainsKey("group.id") && given.Has("partition"))
        {
            throw given.Refuse("Options group and partition cannot be specified together.");
        }

        if (given.Has("from-beginning") && !properties.TryAdd(Reset, "earliest") && properties[Reset].Trim() != "earliest")
        {
            throw new ToolFailure(
                $"Can't simultaneously specify --from-beginning and '{Reset}={properties[Reset]}', please remove one option");
        }

        if (given.Value("isolation-level") is { } level) properties["isolation.level"] = level;
        if (isConsume) ChooseStart(given, properties);
        SourceSettings settings = ConsumerSettings.Read(context, properties, given.Value("topic"), given.Value("include"));
        if (given.Int("partition") is not { } partition) return settings;

        // With a partition, Apache Kafka's tool does not start where auto.offset.reset says.
        return settings with { Only = (partition, isConsume && !given.Has("offset") ? null : ReadOffset(given)) };
    }

    private static void ChooseStart(GivenOptions given, Dictionary<string, string> properties)
    {
        bool hasGroup = properties.ContainsKey("group.id");
        if (hasGroup && given.Has("offset"))
        {
            throw new UsageException(
                "Options group and offset cannot be specified together, because a group continues at its committed offsets. "
                + "To move them, use kafka-broker consumer-groups --reset-offsets.");
        }

        if (!hasGroup && !given.Has("offset")) properties.TryAdd(Reset, "earliest");
        if (given.Value("offset") is { } end && !given.Has("partition")) properties[Reset] = end;
    }

    private static long ReadOffset(GivenOptions given) => given.Value("offset")?.ToLowerInvariant() switch
    {
        null => given.Has("from-beginning") ? PartitionOffsets.Earliest : PartitionOffsets.Latest,
        "earliest" => PartitionOffsets.Earliest,
        "latest" => PartitionOffsets.Latest,
        var text when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long offset) => offset,
        var text => throw given.Refuse(
            $"The provided offset value '{text}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long."),
    };
}
