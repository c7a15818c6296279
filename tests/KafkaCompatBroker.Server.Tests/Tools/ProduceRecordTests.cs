using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The options with which kafka-broker produce writes other records than plain lines.</summary>
[Collection(nameof(ToolCluster))]
public sealed partial class ProduceRecordTests(ToolCluster cluster)
{
    private const int RecordCount = 300;

    private static readonly string[] Pieces = ["a", "\"", "\\", "\n", "\r", "\0", " ", "\u00FC", "\u2028", "\uFEFF", "\U0001F600", "null"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_records_survive_the_way_through_json(int seed)
    {
        Random random = new(seed);
        (string source, string target) = (await cluster.NewTopicAsync(replicas: "1,2,1"), await cluster.NewTopicAsync(replicas: "2,1,1"));
        using ClusterClient client = cluster.Connect();
        RecordSender sender = new(client, source, new() { Partitioning = Partitioning.RoundRobin })
        {
            Failed = static record => throw record.Error,
        };
        for (int i = 0; i < RecordCount; i++)
        {
            RecordHeader[] headers = [.. Enumerable.Range(0, random.Next(4)).Select(_ => new RecordHeader(Text(random), Field(random)))];
            sender.Add(Batches.TimestampMs, Field(random), Field(random), headers);
        }

        sender.Flush();

        await cluster.RunAsync($"produce {target} --json --partition same", await cluster.RunAsync($"consume {source} --json --to-end"));

        Assert.Equal(Fetch(client, source), Fetch(client, target));
    }

    [Theory]
    [InlineData("--key k --header a=1=2 --header b --partition 1", "x\ny\n", """
        1 "key":"k","value":"x","headers":[{"key":"a","value":"1=2"},{"key":"b","value":null}]}
        1 "key":"k","value":"y","headers":[{"key":"a","value":"1=2"},{"key":"b","value":null}]}
        """)]
    [InlineData("--key k --tombstone --partition 0", "unread\n", """0 "key":"k","value":null,"headers":[]}""")]
    [InlineData("--file FILE --partition 1", "unread\n", """1 "key":null,"value":{"base64":"77u/DQr/Cg=="},"headers":[]}""")]
    [InlineData(
        "--json --header b=2 --partition 0", """{"partition":1,"value":"","headers":[{"key":"a","value":"1"}]}""" + "\n\n",
        """0 "key":null,"value":"","headers":[{"key":"a","value":"1"},{"key":"b","value":"2"}]}""")]
    public async Task The_options_apply_to_every_record(string options, string input, string written)
    {
        string topic = await cluster.NewTopicAsync(replicas: "1,2");
        using ScratchDirectory files = new();
        string file = files.Write("record", "");
        await File.WriteAllBytesAsync(file, [0xEF, 0xBB, 0xBF, 0x0D, 0x0A, 0xFF, 0x0A]);

        await cluster.RunAsync($"produce {topic} {options.Replace("FILE", file, StringComparison.Ordinal)}", input);

        Assert.Equal(written, Place().Replace(await cluster.RunAsync($"consume {topic} --json --to-end"), "$1 ").TrimEnd());
    }

    [Theory]
    [InlineData("", """{"key":"k"}""", "has no \"value\"")]
    [InlineData("", """{"keys":"k","value":"v"}""", "unknown field \"keys\"")]
    [InlineData("", """{"value":{"id":1}}""", "tojson")]
    [InlineData("", """{"value":{"base64":"*"}}""", "Line 2 ")]
    [InlineData("", """{"value":"\ud800"}""", "Line 2 ")]
    [InlineData("", """{"value":"a","value":"b"}""", "Line 2 ")]
    [InlineData("", """{"value":"v","headers":[{"key":null,"value":"v"}]}""", "has no name")]
    [InlineData("", "{", "jq -c")]
    [InlineData(" --partition same", """{"value":"v"}""", "has no \"partition\"")]
    [InlineData(" --partition same", """{"value":"v","partition":1}""", "has no partition 1")]
    public async Task It_stops_at_a_line_that_is_no_record(string option, string line, string said)
    {
        string topic = await cluster.NewTopicAsync();
        const string Good = """{"partition":0,"value":"good"}""";

        CommandResult result = await ToolRun.ToEndAsync(cluster.Line($"produce {topic} --json{option}"), $"{Good}\n{line}\n{Good}\n");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(said, Assert.Single(result.ErrorLines()));
        Assert.Equal("good\n", await cluster.RunAsync($"consume {topic} --to-end"));
    }

    [GeneratedRegex("""\{"topic":"\w+","partition":(\d+),"offset":\d+,"timestamp":\d+,""")]
    private static partial Regex Place();

    private static string Text(Random random) => string.Concat(random.GetItems(Pieces, random.Next(5)));

    private static ReadOnlyMemory<byte>? Field(Random random)
    {
        if (random.Next(5) == 0) return null;
        byte[] bytes = new byte[random.Next(20)];
        random.NextBytes(bytes);
        return random.Next(2) == 0 ? bytes : Encoding.UTF8.GetBytes(Text(random));
    }

    /// <summary>The exact bytes of each record, read without the code under test.</summary>
    private static List<string> Fetch(ClusterClient client, string topic)
    {
        List<string> records = [];
        RecordFetcher fetcher = new(client, new());
        foreach (TopicPartition partition in client.Partitions([topic])) fetcher.Seek(partition, new CommittedOffset(0));
        for (int polls = 0; records.Count < RecordCount && polls < 100; polls++) fetcher.Poll(waitMs: 500, Visit);
        Assert.Equal(RecordCount, records.Count);
        return [.. records.Order(StringComparer.Ordinal)];

        bool Visit(TopicPartition partition, RecordBatchView batch, RecordView record)
        {
            List<string> fields = [Hex(record.HasKey, record.Key), Hex(record.HasValue, record.Value)];
            foreach (RecordHeaderView header in record.Headers) fields.Add($"{Hex(true, header.Key)}={Hex(header.HasValue, header.Value)}");
            records.Add($"{partition.Partition} {record.Offset} {string.Join(' ', fields)}");
            return true;
        }

        static string Hex(bool isThere, ReadOnlySpan<byte> bytes) => isThere ? Convert.ToHexString(bytes) : "null";
    }
}
