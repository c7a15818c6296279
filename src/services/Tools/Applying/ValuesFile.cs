using System.Text.RegularExpressions;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>
/// Reads --values: a properties file, or an .env file as a shell reads it. A line that is skipped or misread would leave a variable at its
/// default, so whatever is neither is refused.
/// </summary>
internal static partial class ValuesFile
{
    /// <summary>Whether an entry says which cluster the file is for. CLUSTER_ID=eu1 may as well be a part of the topics' names.</summary>
    public static bool IsClusterId(string name, string value) =>
        name is "cluster.id" or "KAFKA_CLUSTER_ID" || ClusterId().IsMatch($"{name}={value}");

    /// <exception cref="ToolFailure">A line cannot be parsed.</exception>
    public static Dictionary<string, string> Parse(string file, string text)
    {
        Dictionary<string, string> values = [];

        // Files that were joined have a byte order mark in the middle.
        string[] indented = text.ReplaceLineEndings("\n").Split('\n');
        Queue<(int Index, string Line)> lines = new(indented.Select(static line => line.TrimStart('\uFEFF').Trim()).Index());
        while (lines.TryDequeue(out (int Index, string Line) next))
        {
            string line = next.Line;
            if (line is "" or ['#' or '!', ..]) continue;
            while ((line.Length - line.AsSpan().TrimEnd('\\').Length) % 2 == 1)
            {
                line = line[..^1] + (lines.TryDequeue(out (int Index, string Line) more) ? more.Line : "");
            }

            try
            {
                if (BeginsSection(indented, next.Index)) throw new FormatException("it begins a section of YAML");
                Match match = Assignment().Match(line);
                if (!match.Success) throw new FormatException(line is ['{', ..] ? "it is JSON" : "it is not of the form NAME=VALUE");
                values[match.Groups["name"].Value] = ValueOf(match.Groups["value"].Value, match.Groups["export"].Success);
            }
            catch (FormatException problem)
            {
                throw new ToolFailure($"{file}: line {next.Index + 1} cannot be read, because {ShellText.OneLine(problem.Message)}. "
                    + "Write one NAME=VALUE in each line, and save the file as UTF-8.\nNothing was changed.");
            }
        }

        return values;
    }

    private static bool BeginsSection(string[] lines, int index) => SectionName().IsMatch(lines[index])
        && lines.Skip(index + 1).FirstOrDefault(static line => line.Trim() is not ("" or ['#', ..])) is { } next
        && next.Length - next.TrimStart().Length > lines[index].Length - lines[index].TrimStart().Length;

    private static string ValueOf(string text, bool isExported)
    {
        if (!isExported && text is not ['"' or '\'', ..])
        {
            return !Comment().IsMatch(text) ? JavaProperties.Parse($"name={text}")["name"]
                : throw new FormatException("it is unclear whether its # begins a comment; put the value in quotes");
        }

        return ShellWord().Match(text) is { Success: true } word ? word.Groups["text"].Value
            : throw new FormatException("only a shell could evaluate its value; put the value itself in single quotes");
    }

    [GeneratedRegex(@"^(?<export>export\s+)?(?<name>[A-Za-z_][A-Za-z0-9_.-]*)\s*[=:]\s*(?<value>.*)$")]
    private static partial Regex Assignment();

    [GeneratedRegex("""^(?:'(?<text>[^']*)'|"(?<text>[^"$`\\]*)"|(?<text>(?!#)[^\s'"$`\\;&|<>()]*))(?:\s+#.*)?$""")]
    private static partial Regex ShellWord();

    [GeneratedRegex("^(kafka[._-]?)?cluster[._-]?id=[a-z0-9_-]{22}$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ClusterId();

    [GeneratedRegex(@"^[^=:]+:\s*(#.*)?$")]
    private static partial Regex SectionName();

    [GeneratedRegex(@"\s#")]
    private static partial Regex Comment();
}
