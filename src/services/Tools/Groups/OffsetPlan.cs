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

    /// <summary>The offsets that the file has for a group.</summary>
    /// <exception cref="ToolFailure">A line is malformed.</exception>
    public static Dictionary<TopicPartition, long> Read(string file, string group, bool isSingle)
    {
        Dictionary<TopicPartition, long> plan = [];
        string[] lines = InputFile.ReadText(file).ReplaceLineEndings("\n").Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            List<string> cells = Separators.Select(separator => Cells(lines[i], separator))
                .FirstOrDefault(static found => found.Count is 0 or >= CellsWithoutGroup, [lines[i]]);
            if (string.Join(',', cells).ToLowerInvariant() is "" or Heads or "group," + Heads) continue;
            bool hasGroup = cells.Count == CellsWithoutGroup + 1;
            if (!hasGroup && !(isSingle && cells.Count == CellsWithoutGroup))
            {
                throw new ToolFailure(
                    $"{file}, line {i + 1}: expected {(isSingle ? "" : "group,")}topic,partition,offset, not: {lines[i]}");
            }

            if (!int.TryParse(cells[^2], NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
                || !long.TryParse(cells[^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long offset))
            {
                throw new ToolFailure($"{file}, line {i + 1}: partition and offset are not numbers: {lines[i]}");
            }

            if (!hasGroup || cells[0] == group) plan[new TopicPartition(cells[^3], partition)] = offset;
        }

        return plan;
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
