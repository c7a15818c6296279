using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.WebConsole.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>A search finds what was asked for, in the order that was asked for, and its export and its replay find the same.</summary>
public sealed class SearchFigureTests
{
    [Theory]
    [InlineData("""{"a":123456789012345678901234567890123}""", "value.a == 123456789012345678901234567890123", true)]
    [InlineData("""{"a":123456789012345678901234567890124}""", "value.a == 123456789012345678901234567890123", false)]
    [InlineData("""{"a":-123456789012345678901234567890124}""", "value.a < -123456789012345678901234567890123", true)]
    [InlineData("""{"a":0.0150e3}""", "value.a == 15", true)]
    [InlineData("""{"a":-0.0}""", "value.a == 0", true)]
    [InlineData("""{"a":1e-400}""", "value.a > 0", true)]
    [InlineData("""{"a":9e400}""", "value.a < 1e401", true)]
    [InlineData("""{"a":"x\/y"}""", "value contains 'x/y'", true)]
    [InlineData("""{"a":"2025-12-31T23:30:00Z"}""", "value.a >= '2026-01-01'", true)]
    [InlineData("""{"a":"2025-12-31T22:30:00Z"}""", "value.a >= '2026-01-01'", false)]
    [InlineData("""{"a":"2025-12-31T23:30:00"}""", "value.a >= '2026-01-01'", false)]
    [InlineData("""{"a":"2026-01-01T00:30:00"}""", "value.a >= '2026-01-01T00:00Z'", false)]
    public void Numbers_are_exact_and_dates_are_in_the_zone_of_the_filter(string value, string filter, bool holds)
    {
        RecordBatchView.TryRead(Batches.Of(value), out RecordBatchView batch);
        using RecordReader records = new(batch);
        records.MoveNext();
        FieldFilter fields = new(filter, new() { ["2026-01-01"] = 3_600_000, ["2026-01-01T00:00Z"] = 3_600_000 });
        Assert.Equal((holds, null), (fields.Matches(records.Current, new("topic", null, CancellationToken.None)), fields.Doubt));
    }

    [Theory]
    [InlineData("""{"a":"say \"hi\""}""", "say \"hi\"", true)]
    [InlineData("""{"a":"C:\\temp"}""", @"C:\temp", true)]
    [InlineData("""{"a":"https:\/\/shop"}""", "https://shop", true)]
    [InlineData(@"no JSON: a\/b", "a/b", false)]
    public void Text_is_found_where_JSON_escapes_it(string value, string text, bool isFound)
    {
        RecordBatchView.TryRead(Batches.Of(value), out RecordBatchView batch);
        using RecordReader records = new(batch);
        records.MoveNext();
        Assert.Equal(isFound, new TextFilter(text).Matches(records.Current, new("topic", null, CancellationToken.None)));
    }

    [Fact]
    public async Task Both_bounds_filter_timestamps_that_are_out_of_order()
    {
        await using TestBroker broker = await StartAsync(1);
        await broker.CreateTopicAsync("other");
        using Browser browser = new(broker);
        await broker.AppendAsync("orders", BatchAt([1_000, 1_105, 1_030, 1_110, 1_200]));
        var search = new { topic = "orders", from = "time", at = 1_100, until = 1_110 };

        Assert.Equal(["1105", "1110"], Browser.ValuesOf(await browser.CallAsync("records", search)));
        Assert.Equal(["1105", "1110"], Browser.ValuesOf(await browser.CallAsync("records/export", search)));
        var replay = new { search.topic, search.from, search.at, search.until, target = "other" };
        Assert.Equal(2, (int)(await browser.CallAsync("records/count", replay))["count"]!);
    }

    [Fact]
    public async Task The_marker_of_an_abort_is_listed_but_is_no_match()
    {
        await using TestBroker broker = await StartAsync(1);
        using Browser browser = new(broker);
        await broker.TransactAsync("orders", 1, commits: false, "a");

        Assert.Equal(2, (await browser.ReadAsync("orders")).Count);
        Assert.Equal(["a"], Browser.ValuesOf(await browser.CallAsync("records", new { topic = "orders", where = "offset >= 0" })));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("newest")]
    [InlineData("oldest")]
    public async Task Matches_stay_in_order_when_steps_end_early(string from)
    {
        const int Partitions = 4, Count = 200_000;
        await using TestBroker broker = await StartAsync(Partitions);
        using Browser browser = new(broker);
        foreach (int partition in Enumerable.Range(0, Partitions))
        {
            foreach (int[] some in Enumerable.Range(0, Count).Where(at => at % Partitions == partition).Chunk(500))
            {
                await broker.AppendAsync("orders", BatchAt(some), partition);
            }
        }

        // The quota ends a step on any machine, as its time does on a slow one.
        object[] entity = [new { type = "user" }];
        await browser.CallAsync("quotas/set", new { entity, key = "consumer_byte_rate", value = 1e5 });
        int[] wanted = [3, 2_000, 99_998, 100_001, 199_000, 199_999];
        string where = string.Join(" || ", wanted.Select(static value => $"value == '{value}'"));
        JsonNode step = await browser.CallAsync("records", new { topic = "orders", from, where });
        Assert.True((long)step["left"]! > 0);
        await browser.CallAsync("quotas/set", new { entity, key = "consumer_byte_rate" });
        List<string> found = [.. Browser.ValuesOf(step)];
        while ((long)step["left"]! > 0)
        {
            var next = new { topic = "orders", from, where, cursor = step["cursor"] };
            await UntilPassesAsync(async () => step = await browser.CallAsync("records", next));
            found.AddRange(Browser.ValuesOf(step));
        }

        Assert.Equal((from == "oldest" ? wanted : Enumerable.Reverse(wanted)).Select(static value => $"{value}"), found);
    }

    private static async Task<TestBroker> StartAsync(int partitions)
    {
        TestBroker broker = await TestBroker.StartAsync(Browser.Properties(LogWriting.Unverified));
        await broker.CreateTopicAsync("orders", partitions, ("retention.ms", "-1"));
        return broker;
    }

    /// <summary>Each value is its timestamp.</summary>
    private static byte[] BatchAt(int[] timestamps)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach (int timestamp in timestamps) batch.Append(timestamp, null, Encoding.UTF8.GetBytes($"{timestamp}"));
        return batch.Build();
    }
}
