using System.Text.Json.Nodes;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Tools.Mirrors;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>In the order of the receipt. Those from <see cref="Value"/> on keep the result from being clean.</summary>
internal enum EntryKind
{
    Found,
    Absent,
    Searched,
    Tombstone,
    Skipped,
    Value,
    Backup,
    Similar,
    Written,
    NotSearched,
    Obstacle,
}

/// <summary>A line of the receipt. It never has the value of a record.</summary>
internal sealed record ReceiptEntry(EntryKind Kind, string Text)
{
    public int? Broker { get; init; }

    public string? Path { get; init; }

    public string? Topic { get; init; }

    public int Partition { get; init; } = -1;

    public KeyForm? Form { get; init; }

    public string? Key { get => field ?? Form?.Given; init; }

    public long? Offset { get; init; }

    public long? PointMs { get; init; }

    /// <summary>When it was searched, when it expires, or when to try again.</summary>
    public long? TimeMs { get; init; }
}

/// <summary>What an erasure has done and searched, and what remains where. The result follows from those facts alone.</summary>
internal sealed class Receipt(string[] keys, bool isCheck)
{
    private const int LinesMax = 20;

    private static readonly string[] KindNames =
        ["found", "absent", "searched", "tombstone", "skipped", "value", "backup", "similar", "written", "not-searched", "obstacle"];

    private readonly List<ReceiptEntry> _entries = [];
    private readonly HashSet<string> _seen = [];

    /// <summary>Whether an erasure succeeds although none of its keys has a record.</summary>
    public bool AcceptsAbsence { get; init; }

    public string[] Topics { get; set; } = [];

    public long TombstonesWritten { get; set; }

    private string Result => Has(EntryKind.Obstacle) ? "incomplete"
        : Has(EntryKind.Value) || Has(EntryKind.Backup) ? "found"
        : _entries.Exists(static entry => entry.Kind > EntryKind.Value) ? "incomplete"
        : _seen.Count > 0 || isCheck || AcceptsAbsence ? "clean" : "not-found";

    private string Place => Topics is [] ? "any topic" : CopyReport.Some(Topics);

    private string Absence =>
        $"{(keys is [_] ? "the key has no" : $"none of the {keys.Length} keys has a")} value or tombstone in {Place}. "
        + "Either it is gone, or it is stored in another form, so compare it with the keys that kafka-broker consume prints.";

    /// <summary>A producer may send a timestamp that is no date.</summary>
    public static string Time(long ms) => CopyReport.Time(Math.Min(ms, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    public static IEnumerable<string> Some(IEnumerable<string> lines) =>
        lines.ToArray() is var all && all.Length <= LinesMax ? all : [.. all[..LinesMax], $"... and {all.Length - LinesMax} more."];

    public void Add(ReceiptEntry entry)
    {
        _entries.Add(entry);
        if (entry.Form is { IsOfKey: true } form) _seen.Add(form.Given);
    }

    /// <summary>A key also counts as found if its only record was in a segment that has been deleted since.</summary>
    public void NoteSeen(IEnumerable<KeyHit> hits) => _seen.UnionWith(from hit in hits where hit.Form.IsOfKey select hit.Form.Given);

    public void Print(ToolContext context, ToolReport report)
    {
        // The last search decides, and the cleaner may have done its work after all.
        if (!Has(EntryKind.Value)) _entries.RemoveAll(static entry => entry.Kind == EntryKind.Obstacle);
        string[] absent = [.. keys.Except(_seen)];
        foreach (string key in isCheck ? [] : absent)
        {
            Add(new(EntryKind.Absent, $"Found no record of exactly the key {key}.") { Key = key });
        }

        if (report.IsJson) JsonOutput.Write(context.Out, ToJson(keys.Length - absent.Length));
        else PrintText(report);
        if (Result == "clean") return;
        report.Problem(Result switch
        {
            "found" => "Not erased: values remain.",
            "not-found" => $"Nothing was erased: {Absence} If that is expected, pass --{EraseTool.IfExists.Name}.",
            _ => "Incomplete: values may remain.",
        });
    }

    private bool Has(EntryKind kind) => _entries.Exists(entry => entry.Kind == kind);

    private void PrintText(ToolReport report)
    {
        foreach (IGrouping<EntryKind, ReceiptEntry> kind in _entries.GroupBy(static entry => entry.Kind).OrderBy(static kind => kind.Key))
        {
            IEnumerable<string> lines = kind.Select(static entry => entry.Text);
            foreach (string line in kind.Key == EntryKind.Searched ? lines : Some(lines)) report.Say(line);
            if (kind.Key == EntryKind.Found) report.Say($"Wrote {CopyReport.Count(TombstonesWritten, "tombstone")}.");
        }

        if (Result != "clean") return;
        string unseen = keys.Length > _seen.Count ? $" {keys.Length - _seen.Count} of them had no record there." : "";
        report.Say(_seen.Count == 0 ? $"Not found: {Absence}"
            : $"Clean: no value of the {(keys is [_] ? "key" : $"{keys.Length} keys")} is in {Place}.{unseen}");
    }

    private JsonObject ToJson(int found) => new()
    {
        ["result"] = Result,
        ["topics"] = JsonOutput.List(Topics),
        ["keys"] = keys.Length,
        ["keysFound"] = found,
        ["tombstonesWritten"] = TombstonesWritten,
        ["entries"] = JsonOutput.List(_entries.OrderBy(static entry => entry.Kind), static entry => new JsonObject
        {
            ["kind"] = KindNames[(int)entry.Kind],
            ["text"] = entry.Text,
            ["broker"] = entry.Broker,
            ["path"] = entry.Path,
            ["topic"] = entry.Topic,
            ["partition"] = JsonOutput.UnlessNegative(entry.Partition),
            ["key"] = entry.Key,
            ["base64"] = entry.Form?.Base64,
            ["offset"] = entry.Offset,
            ["pointMs"] = entry.PointMs,
            ["timeMs"] = entry.TimeMs,
        }),
    };
}
