using KafkaCompatBroker.Client;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Records;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>kafka-consumer-perf-test.sh: measures a consumer's throughput.</summary>
internal static class ConsumerPerfTool
{
    private const string Heads =
        "data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec";

    public static readonly OptionTable Options = new(
        "This tool is used to verify the consumer performance. It measures the client of this tool, which is not the one of your program.",
        [
            .. ConsumerMeasurement.Options,
            new("include", "REGEX", "A regular expression for the topics to read."),
            new("group", "GROUP", "The consumer group to join; without it all partitions are read."),
            new("from-latest", null, "Begins at the end where the group has no offset yet."),
        ]);

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        given.RequireOne("topic", "include");
        ConsumerMeasurement measurement = new(context, given);
        Dictionary<string, string> properties = measurement.Properties;
        properties["auto.offset.reset"] = given.Has("from-latest") ? "latest" : "earliest";
        if (given.Int("fetch-size") is { } bytes) properties["max.partition.fetch.bytes"] = $"{bytes}";
        bool isDetailed = given.Has("show-detailed-stats");
        if (!given.Has("hide-header")) context.Say($"{(isDetailed ? "time, threadId" : "start.time, end.time")}, {Heads}");
        using ClusterClient client = measurement.Connection.Connect(context, "perf-consumer-client");
        SourceSettings settings = ConsumerSettings.Read(context, properties, given.Value("topic"), given.Value("include"));
        RecordSource source = new(context, client, settings);
        long? joinedMs = null;
        source.Member?.PartitionsAssigned += _ => joinedMs ??= context.NowMs;
        Tally total = measurement.Read(source.Poll, (from, to) => $"{measurement.Time(to)}, 0, {Figures(from, to, joinedMs)}");
        source.Leave();
        string line = $"{measurement.Time(measurement.Start)}, {measurement.Time(total)}, {Figures(measurement.Start, total, joinedMs)}";
        measurement.Finish(isDetailed ? [] : [line], total);
        measurement.PrintMetrics("consumer-fetch-manager-metrics", client.Settings.ClientId, source.Statistics, total);
        return 0;
    }

    private static string Figures(Tally since, Tally to, long? joinedMs)
    {
        Tally joined = since with { AtMs = Math.Max(since.AtMs, joinedMs ?? 0) };
        (double megabytes, double records) = ConsumerMeasurement.Rates(since, to);
        (double fetchedMegabytes, double fetchedRecords) = ConsumerMeasurement.Rates(joined, to);
        return $"{to.Megabytes:F4}, {megabytes:F4}, {to.Records}, {records:F4}, {joined.AtMs - since.AtMs}, {to.AtMs - joined.AtMs}, "
            + $"{fetchedMegabytes:F4}, {fetchedRecords:F4}";
    }
}
