using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.WebConsole.Records;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>A record matches, does not match, or is counted as one that could not be evaluated.</summary>
public sealed class UnevaluatedTests
{
    [Theory]
    [InlineData("""{"a":10}""", "value.a > '9'", true)]
    [InlineData("""{"a":"many"}""", "value.a > 9", null)]
    [InlineData("""{"a":"many"}""", "value.a > 9 && offset > 5", false)]
    [InlineData("""{"a":"many"}""", "value.a > 9 || offset == 0", true)]
    [InlineData("""{"a":1700000000000}""", "value.a > '2020-01-01'", null)]
    [InlineData("""{"a":"2026-01-01T00:30:00+02:00"}""", "value.a < '2026-01-01'", true)]
    [InlineData("""{"a":"2027-01-09T10:00:00Z"}""", "value.a >= '2027/01/08'", null)]
    [InlineData("""{"a":"2027-01-09T10:00:00Z"}""", "value.a >= 'yesterday'", null)]
    [InlineData("""{"a":"2027-01-09T10:00:00Z"}""", "value.a >= '2027-01'", true)]
    [InlineData("""{"a":"2027/01/09"}""", "value.a >= '2027/01/08'", true)]
    [InlineData("""{"a":"01/08/2027"}""", "value.a == '01/08/2027'", true)]
    [InlineData("""{"b":1}""", "value.a > 9", false)]
    [InlineData("""{"a":1,""", "value.a != 1", null)]
    [InlineData("\0\0\0\0\u0009broken", "value.a == null", null)]
    [InlineData("\0\0\0\0\u0009broken", "value != null", true)]
    [InlineData("text", "timestamp > '2023-11-14 22:13' && timestamp < '2023-11-14T23:14:00+01:00'", true)]
    public void A_comparison_holds_fails_or_is_in_doubt(string value, string filter, bool? holds)
    {
        RecordBatchView.TryRead(Batches.Of(value), out RecordBatchView batch);
        using RecordReader records = new(batch);
        records.MoveNext();
        FieldFilter fields = new(filter);
        bool isMatch = fields.Matches(records.Current, new("topic", null, CancellationToken.None));
        Assert.Equal(holds, isMatch || fields.Doubt is null ? isMatch : null);
    }

    [Theory]
    [InlineData("timestamp > 'yesterday'")]
    [InlineData("timestamp > '2026-13-01'")]
    [InlineData("timestamp > '2026'")]
    [InlineData("timestamp == '2026-12-31'")]
    [InlineData("timestamp contains '2026-12'")]
    [InlineData("offset > 'x'")]
    [InlineData("value.a < null")]
    public void A_comparison_that_no_record_can_answer_is_refused(string filter) =>
        Assert.Throws<RefusedCallException>(() => new FieldFilter(filter));

    [Theory]
    [InlineData("value.at >= '01/08/2027'", "Write a date as \"2026-12-31\"")]
    [InlineData("value.at >= '2027-1-8'", "Write a date as \"2026-12-31\"")]
    [InlineData("value.at >= '2027/1/8'", "Write a date as \"2026-12-31\"")]
    [InlineData("value.at < '8.1.2027 10:00'", "Write a date as \"2026-12-31\"")]
    [InlineData("key == 1 AND key == 2", "at character 10.")]
    [InlineData("key == 1 &&  kye == 2", "at character 14.")]
    [InlineData("key == 1 ||", "at character 10.")]
    public void A_refusal_shows_the_format_of_a_date_or_the_place_of_the_mistake(string filter, string advice) =>
        Assert.Contains(advice, Assert.Throws<RefusedCallException>(() => new FieldFilter(filter)).Message);

    [Theory]
    [InlineData("records", "oldest")]
    [InlineData("records", "newest")]
    [InlineData("records/export", "oldest")]
    public async Task The_steps_of_a_search_count_each_record_once(string call, string from)
    {
        await using TestBroker broker = await TestBroker.StartAsync(Browser.Properties());
        await broker.CreateTopicAsync("orders", 3, ("retention.ms", "-1"));
        using Browser browser = new(broker);
        Random random = new(1);
        string[] kinds = ["""{"a":1}""", """{"a":2}""", """{"a":2}""", "broken"];
        string[][] batches = [.. Enumerable.Range(0, 60).Select(_ => random.GetItems(kinds, random.Next(1, 60)))];
        foreach ((int index, string[] values) in batches.Index()) await broker.AppendAsync("orders", Batches.Of(values), index % 3);

        (int Found, int Unevaluated) counts = default;
        for (JsonNode? step = null; step is null || (long)step["left"]! > 0;)
        {
            step = await browser.CallAsync(call, new { topic = "orders", from, where = "value.a == 1", cursor = step?["cursor"] });
            counts = (counts.Found + step["records"]!.AsArray().Count, counts.Unevaluated + (int)step["unevaluated"]!);
        }

        Assert.Equal((batches.Sum(values => values.Count(kinds[0])), batches.Sum(values => values.Count(kinds[3]))), counts);
    }

    [Fact]
    public async Task Int64_keys_are_numbers_and_hide_no_schema()
    {
        await using TestBroker broker =
            await TestBroker.StartAsync(Browser.Properties(("schema.registry.listeners", "http://127.0.0.1:0")));
        await broker.CreateTopicAsync("readings", 1, ("retention.ms", "-1"));
        using Browser browser = new(broker);
        var registration = new { subject = "readings-value", schemaType = "AVRO", schema = Encoding.UTF8.GetBytes("\"string\"") };
        await UntilAsync(async () => await browser.StatusAsync("subjects/register", registration) == 200);
        RecordBatchBuilder batch = new(new RecordBatchOptions());

        // The first key could be read with the schema of the values, and the others name ids that do not exist.
        byte[] ambiguous = [0, 0, 0, 0, 1, 4, (byte)'O', (byte)'K'];
        batch.Append(0, ambiguous, null);
        for (byte id = 2; id < 200; id++) batch.Append(0, [0, 0, 0, 0, id, 0, 0, 0], id < 199 ? null : ambiguous);
        await broker.AppendAsync("readings", batch.Build());

        JsonNode step = await browser.CallAsync(
            "records", new { topic = "readings", from = "oldest", where = "value == 'OK' || key == 17059659" });
        Assert.Equal([0, 198], step["records"]!.AsArray().Select(static record => (int)record!["offset"]!));

        // The last value is shown with its schema, but may be a number too.
        step = await browser.CallAsync("records", new { topic = "readings", where = "value == 17059659" });
        Assert.Equal(198, (int)step["records"]!.AsArray().Single()!["offset"]!);
    }
}
