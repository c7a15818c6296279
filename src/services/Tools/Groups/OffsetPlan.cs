using System.Globalization;
using System.Text;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>
/// Offsets in a CSV file: <c>topic,partition,offset</c>, or <c>group,topic,partition,offset</c>. Any cell may be quoted. Spreadsheet
/// exports are accepted too: semicolons or tabs, empty rows and columns, a header row with these names.
/// </summary>
internal static class OffsetPlan
{
    private const int CellsWithoutGroup = 3;
    private const int BareLengthMax = 24;
    private const string Separators = ",;\t";
    private const string Heads = "topic,partition,offset";

    /// <summary>The offsets that the file has for each group.</summary>
    /// <param name="onlyGroup">The group of the lines that name none; null if every line must name one.</param>
    /// <exception cref="ToolFailure">A line is malformed.</exception>
    public static Dictionary<string, Dictionary<TopicPartition, long>> Read(string file, string? onlyGroup)
    {
        Dictionary<string, Dictionary<TopicPartition, long>> plans = [];
        string[] lines = InputFile.ReadText(file).ReplaceLineEndings("\n").Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            List<string> cells = Separators.Select(separator => Cells(lines[i], separator))
                .FirstOrDefault(static found => found.Count is 0 or >= CellsWithoutGroup, [lines[i]]);
            if (string.Join(',', cells).ToLowerInvariant() is "" or Heads or "group," + Heads) continue;
            string? group = cells.Count switch { CellsWithoutGroup => onlyGroup, CellsWithoutGroup + 1 => cells[0], _ => null };
            if (group is null)
            {
                throw new ToolFailure(
                    $"{file}, line {i + 1}: expected {(onlyGroup is null ? "group," : "")}topic,partition,offset, not: {lines[i]}");
            }

            if (!int.TryParse(cells[^2], NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
                || !long.TryParse(cells[^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long offset))
            {
                throw new ToolFailure($"{file}, line {i + 1}: partition and offset are not numbers: {lines[i]}");
            }

            if (!plans.TryGetValue(group, out Dictionary<TopicPartition, long>? plan)) plans[group] = plan = [];
            plan[new TopicPartition(cells[^3], partition)] = offset;
        }

        return plans;
    }

    /// <summary>Formats a cell as Apache Kafka's tools do, which also quote long cells.</summary>
    public static string Quote(string cell) =>
        cell.Length <= BareLengthMax && !cell.AsSpan().ContainsAnyInRange('\0', ',')
            ? cell : $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private static List<string> Cells(string line, char separator)
    {
        List<string> cells = [];
        StringBuilder cell = new();
        bool isQuoted = false;
        for (int i = 0; i < line.Length; i++)
        {
            char character = line[i];
            if (character == '"' && isQuoted && i + 1 < line.Length && line[i + 1] == '"')
            {
                cell.Append(line[++i]);
            }
            else if (character == '"')
            {
                isQuoted = !isQuoted;
            }
            else if (character == separator && !isQuoted)
            {
                cells.Add(cell.ToString().Trim());
                cell.Clear();
            }
            else
            {
                cell.Append(character);
            }
        }

        cells.Add(cell.ToString().Trim());
        while (cells is [.., ""]) cells.RemoveAt(cells.Count - 1);
        return [.. cells.SkipWhile(static text => text.Length == 0)];
    }
}
