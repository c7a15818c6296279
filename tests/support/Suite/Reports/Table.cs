namespace KafkaCompatBroker.Suite.Reports;

/// <summary>A titled table, as aligned text or as Markdown.</summary>
internal sealed record Table(string Title, string[] Header, IReadOnlyList<string[]> Rows)
{
    /// <summary>What to print instead of a table without rows; null to leave it out.</summary>
    public string? WhenEmpty { get; init; }

    public string Text()
    {
        string[][] lines = [Header, .. Rows];
        int[] widths = [.. Header.Select((_, column) => lines.Max(line => line[column].Length))];
        return Section(
            $"== {Title}", lines.Select(line => string.Join("  ", line.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd()));
    }

    public string Markdown() =>
        Section($"### {Title}", [Row(Header), $"|{string.Concat(Header.Select(_ => "---|"))}", .. Rows.Select(Row)]);

    private static string Row(string[] cells) =>
        $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))} |";

    private string Section(string heading, IEnumerable<string> lines) => Rows.Count > 0 ? $"{heading}\n{string.Join('\n', lines)}\n"
        : WhenEmpty is null ? "" : $"{heading}\n{WhenEmpty}\n";
}
