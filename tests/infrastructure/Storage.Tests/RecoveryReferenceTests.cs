using KafkaCompatBroker.Storage.Recovery;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Holds the table of recovery in docs/reference/durability.md current. With UPDATE_DOCS=1, the test writes it.</summary>
public sealed class RecoveryReferenceTests
{
    private const string Page = "durability.md";
    private const string Begin = "<!-- recovery: run RecoveryReferenceTests with UPDATE_DOCS=1 -->\n";
    private const string End = "<!-- end of recovery -->";

    private static readonly Dictionary<Finding, string> Damage = new()
    {
        [Finding.Zeros] = "Zeros at the end of a segment",
        [Finding.TornBatch] = "A half-written last batch",
        [Finding.DamagedHeader] = "One batch whose base offset, length, leader epoch or magic is damaged",
        [Finding.DamagedBatches] = "Other damage, with an intact batch after it",
        [Finding.DamagedEnd] = "Other damage, up to the end of a segment",
        [Finding.MissingRecords] = "Records that are missing between two segments",
        [Finding.BrokenSequence] = "A segment that ends inside a batch, or overlaps the next one",
    };

    // The other steps only say how much of an intact segment is read.
    private static readonly Dictionary<RecoveryStep, string> Outcomes = new()
    {
        [RecoveryStep.Trim] = "trimmed",
        [RecoveryStep.KeepAsDamage] = "repaired",
        [RecoveryStep.SetAside] = "cut off",
    };

    [Fact]
    public void The_manual_has_every_rule_that_changes_records()
    {
        IEnumerable<string> rows =
            from finding in Enum.GetValues<Finding>()
            let steps = Enum.GetValues<Durability>().Select(durability => RecoveryRules.Decide(finding, durability)).ToList()
            where steps.Any(Outcomes.ContainsKey)
            select $"| {Damage[finding]} | {string.Join(" | ", steps.Select(step => Outcomes[step]))} |\n";
        string table =
            "| Recovery finds | In an fsynced part | Not yet fsynced, after a kill | Not yet fsynced, after a power loss |\n"
            + $"|---|---|---|---|\n{string.Concat(rows)}";
        string[] parts = File.ReadAllText(Path.Combine(Folders.Repository, "docs", "reference", Page))
            .Split([Begin, End], StringSplitOptions.None);

        string expected = parts[0] + Begin + table + End + parts[2];

        Assert.Equal(expected, GeneratedPage.Current(Page, expected));
    }
}
