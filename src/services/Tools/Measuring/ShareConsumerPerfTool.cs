using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Records;

namespace KafkaCompatBroker.Tools.Measuring;

/// <summary>kafka-share-consumer-perf-test.sh: measures the throughput of a share group.</summary>
internal static class ShareConsumerPerfTool
{
    private const string Heads = "start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms";
    private const string Group = "perf-share-consumer";

    // The upper limit of group.share.max.size.
    private const int ThreadsMax = 1000;

    public static readonly OptionTable Options = new(
        "Measures how fast a share group reads. It measures the client of this tool, which is not the one of your program.",
        [
            .. ConsumerMeasurement.Options,
            new("group", "GROUP", $"The share group to join; {Group} unless given."),
            new("threads", "NUMBER", "How many members read; 1 unless given."),
            new("show-consumer-stats", null, "A line for each member."),
        ]);

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        string topic = given.Required("topic");
        int threads = given.Int("threads") ?? 1;
        if (threads is < 1 or > ThreadsMax) throw given.Refuse($"--threads must be between 1 and {ThreadsMax}.");
        ConsumerMeasurement measurement = new(context, given);
        Dictionary<string, string> properties = measurement.Properties;
        properties.TryAdd("client.id", $"{Group}-client");
        if (given.Int("fetch-size") is { } bytes) properties["fetch.max.bytes"] = $"{bytes}";
        ClientSettings settings = measurement.Connection.Settings(context);
        FetcherSettings fetch = ConsumerSettings.ReadShare(context, properties);
        FetchStatistics[] statistics = new FetchStatistics[threads];
        if (!given.Has("hide-header")) context.Say(Heads);
        Tally[] each = Task.WhenAll(Enumerable.Range(1, threads)
            .ToArray(number => Task.Factory.StartNew(() => Read(number), TaskCreationOptions.LongRunning))).GetAwaiter().GetResult();
        Tally total =
            new(each.Max(static tally => tally.AtMs), each.Sum(static tally => tally.Records), each.Sum(static tally => tally.Bytes));
        IEnumerable<string> members = (given.Has("show-consumer-stats") ? each : []).Select((tally, i) =>
            $"Share consumer {i + 1} having client id {ClientId(i + 1)} consumption metrics- {Figures(measurement.Start, tally)}");
        measurement.Finish([.. members, Figures(measurement.Start, total)], total);
        for (int i = 0; i < threads; i++)
        {
            measurement.PrintMetrics("consumer-share-fetch-manager-metrics", ClientId(i + 1), statistics[i], each[i]);
        }

        return 0;

        string ClientId(int number) => threads == 1 ? settings.ClientId : $"{settings.ClientId}-{number}";

        Tally Read(int number)
        {
            using ClusterClient client = new(settings with { ClientId = ClientId(number) });
            string group = properties.GetValueOrDefault("group.id", Group);
            ShareReader reader = new(client, group, topic, fetch);
            statistics[number - 1] = reader.Statistics;
            Tally read = measurement.Read(
                (waitMs, visit) =>
                {
                    int count = reader.Poll(waitMs, visit);
                    reader.Acknowledge();
                    return count;
                },
                (from, to) => $"{Figures(from, to)} for share consumer {number}");
            reader.Leave();
            return read;
        }

        string Figures(Tally from, Tally to)
        {
            (double megabytes, double records) = ConsumerMeasurement.Rates(from, to);
            return $"{measurement.Time(from)}, {measurement.Time(to)}, {to.Megabytes:F4}, {megabytes:F4}, {records:F4}, {to.Records}, "
                + $"{to.AtMs - from.AtMs}";
        }
    }
}
