using System.Collections;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Tools.Erasing;
using KafkaCompatBroker.Tools.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Erasing;

public sealed class ReceiptTests
{
    private static readonly EntryKind[] Harmless =
        [EntryKind.Found, EntryKind.Absent, EntryKind.Searched, EntryKind.Tombstone, EntryKind.Skipped];

    [Fact]
    public void Of_all_sets_of_entries_only_those_without_a_value_or_a_doubt_are_clean()
    {
        EntryKind[] all = Enum.GetValues<EntryKind>();
        for (int set = 0; set < 1 << all.Length; set++)
        {
            EntryKind[] kinds = [.. all.Where(kind => (set & (1 << (int)kind)) != 0)];
            Receipt receipt = new(["k"], isCheck: true);
            foreach (EntryKind kind in kinds) receipt.Add(new(kind, "text"));

            (string output, string errors, int exitCode) = Print(receipt, isJson: true);

            // An obstacle counts only while a value is left.
            bool hasValue = kinds.Contains(EntryKind.Value);
            bool isFound = hasValue ? !kinds.Contains(EntryKind.Obstacle) : kinds.Contains(EntryKind.Backup);
            bool isClean = !kinds.Except([.. Harmless, EntryKind.Obstacle]).Any();
            string result = isClean ? "clean" : isFound ? "found" : "incomplete";
            Assert.Equal((set, result, isClean ? 0 : 1), (set, (string?)JsonNode.Parse(output)!["result"], exitCode));
            if (!isClean) Assert.Contains(isFound ? "Not erased: values remain." : "Incomplete: values may remain.", errors);
        }
    }

    [Fact]
    public void The_text_is_in_the_order_of_the_kinds_and_shortens_all_but_what_was_searched()
    {
        Receipt receipt = new(["a", "b", "c"], isCheck: false) { Topics = ["orders"], TombstonesWritten = 2 };
        foreach ((EntryKind kind, int count) in new[] { (EntryKind.Tombstone, 22), (EntryKind.Searched, 21), (EntryKind.Found, 20) })
        {
            for (int at = 0; at < count; at++) receipt.Add(new(kind, $"{kind} {at}") { Form = Form(at == 0 ? "b" : "a", isSame: at > 0) });
        }

        Assert.Equal(
            [
                .. Lines("Found", 20), "Wrote 2 tombstones.", "Found no record of exactly the key b.",
                "Found no record of exactly the key c.", .. Lines("Searched", 21), .. Lines("Tombstone", 20), "... and 2 more.",
                "Clean: no value of the 3 keys is in orders. 2 of them had no record there.",
            ],
            Print(receipt, isJson: false).Output.TrimEnd().ReplaceLineEndings("\n").Split('\n'));

        static IEnumerable<string> Lines(string kind, int count) => Enumerable.Range(0, count).Select(at => $"{kind} {at}");
    }

    [Theory]
    [InlineData(null, "Not found: the key has no value or tombstone in any topic.")]
    [InlineData(false, "Clean: no value of the key is in any topic.")]
    [InlineData(true, "left")]
    public void A_check_calls_only_a_clean_result_clean(bool? hasValue, string text)
    {
        Receipt receipt = new(["a"], isCheck: true);
        if (hasValue is { } has) receipt.Add(new(has ? EntryKind.Value : EntryKind.Tombstone, "left") { Form = Form("a", isSame: true) });

        Assert.StartsWith(text, Print(receipt, isJson: false).Output.TrimEnd().Split('\n')[^1]);
    }

    [Fact]
    public void The_JSON_has_every_field_of_an_entry()
    {
        Receipt receipt = new(["a", "b", "c"], isCheck: false) { Topics = ["t"], TombstonesWritten = 1 };
        receipt.Add(new(EntryKind.Value, "left")
        {
            Broker = 1,
            Path = "p",
            Topic = "t",
            Partition = 0,
            Form = Form("a", isSame: true),
            Offset = 2,
            PointMs = 3,
            TimeMs = 4,
        });
        foreach (EntryKind kind in Enum.GetValues<EntryKind>().Except([EntryKind.Value, EntryKind.Absent])) receipt.Add(new(kind, ""));

        JsonObject json = JsonNode.Parse(Print(receipt, isJson: true).Output)!.AsObject();
        JsonArray entries = json["entries"]!.AsArray();
        json.Remove("entries");

        Assert.Equal("""{"result":"incomplete","topics":["t"],"keys":3,"keysFound":1,"tombstonesWritten":1}""", json.ToJsonString());
        Assert.Equal(
            "found absent absent searched tombstone skipped value backup similar written not-searched obstacle",
            string.Join(' ', entries.Select(static entry => (string?)entry!["kind"])));
        Assert.Equal(
            """{"kind":"value","text":"left","broker":1,"path":"p","topic":"t","partition":0,"key":"a","base64":"YQ==","offset":2,"""
                + "\"pointMs\":3,\"timeMs\":4}",
            entries[6]!.ToJsonString());
        Assert.Equal(("b", null), ((string?)entries[1]!["key"], (int?)entries[1]!["partition"]));
    }

    [Fact]
    public void A_timestamp_that_is_no_date_is_shown_as_the_last_one() =>
        Assert.Equal(["1970", "9999"], ((long[])[0, long.MaxValue]).Select(static ms => Receipt.Time(ms)[..4]));

    private static KeyForm Form(string key, bool isSame) =>
        new(Convert.ToBase64String(Encoding.UTF8.GetBytes(key)), new(isSame ? KeyVerdict.Same : KeyVerdict.Similar, key));

    private static (string Output, string Errors, int ExitCode) Print(Receipt receipt, bool isJson)
    {
        MemoryStream output = new(), errors = new();
        ToolReport report;
        using (ToolContext context = new(Stream.Null, output, errors, new Hashtable()))
        {
            receipt.Print(context, report = new(context, isDryRun: false, static () => false) { IsJson = isJson });
        }

        return (Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(errors.ToArray()), report.ExitCode);
    }
}
