using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tools.Erasing;

/// <summary>Reads --keys-file. Whatever a spreadsheet or an editor has added would make other keys, and so a clean result.</summary>
internal static partial class KeyFile
{
    /// <exception cref="ToolFailure">A line is probably not meant as one key.</exception>
    public static IEnumerable<string> Read(string file) => Parse(file, InputFile.ReadText(file));

    /// <inheritdoc cref="Read"/>
    public static List<string> Parse(string file, string text)
    {
        List<string> keys = [];
        foreach ((int index, string line) in text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            // Files that were joined have a byte order mark in the middle.
            foreach (string key in line.Split('\uFEFF', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                keys.Add(FindMistake(key) is not { } mistake ? key : throw new ToolFailure(
                    $"{file}: line {index + 1}, {ShellText.OneLine(key)}, {mistake}. Save the file as UTF-8 with one key in each line, "
                    + "and without quotes or other columns. If that really is the key, use --key or --base64."));
            }
        }

        return keys;
    }

    private static string? FindMistake(string line) =>
        line.Contains('\0', StringComparison.Ordinal) ? "has zero bytes, as UTF-16 without a byte order mark does"
        : line.Any(char.IsControl) || line[0] == '"' ? "looks like a table"
        : KindOf(line) is var kind && kind == JsonValueKind.Array ? "is a JSON array"
        : kind != JsonValueKind.Object && line.AsSpan().ContainsAny(',', ';') ? "looks like a table"
        : IsInvisible(line[0]) || IsInvisible(line[^1]) ? "begins or ends with an invisible character"
        : Decomposed().IsMatch(line) ? "has decomposed letters (Unicode NFD), which differ from the usual ones that look the same"
        : Rounded().IsMatch(line) ? "looks like a long number that a spreadsheet has rounded"
        : null;

    private static bool IsInvisible(char letter) => char.GetUnicodeCategory(letter) == UnicodeCategory.Format;

    private static JsonValueKind KindOf(string line)
    {
        try
        {
            return line[0] is '{' or '[' ? JsonElement.Parse(line).ValueKind : JsonValueKind.Undefined;
        }
        catch (JsonException)
        {
            return JsonValueKind.Undefined;
        }
    }

    [GeneratedRegex(@"^[0-9](\.[0-9]+)?E\+[0-9]+$")]
    private static partial Regex Rounded();

    // Accents, the voicing marks of kana, and the vowels and finals of Hangul, as macOS separates them in the names of files.
    [GeneratedRegex(@"[\u0300-\u036F\u3099\u309A\u1160-\u11FF]")]
    private static partial Regex Decomposed();
}
