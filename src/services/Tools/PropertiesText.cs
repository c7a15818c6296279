using System.Text;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Tools;

/// <summary>Edits the text of a properties file. Comments and all other properties stay as the user wrote them.</summary>
internal static partial class PropertiesText
{
    /// <summary>Latin-1, with \uXXXX for the other characters that a file with a byte order mark may have had.</summary>
    public static byte[] Encode(string text) => Encoding.Latin1.GetBytes(
        EscapeOrWideCharacter().Replace(text, static found => found.Value[^1] > '\u00ff' ? Escape(found.Value[^1..]) : found.Value));

    public static string Without(string text, IEnumerable<string> names) =>
        LogicalLine().Replace(text, line => JavaProperties.Parse(line.Value).Keys.Any(names.Contains) ? "" : line.Value);

    /// <summary>A property that the text has keeps its place, below its comment.</summary>
    public static string With(string text, IReadOnlyDictionary<string, string> properties)
    {
        Dictionary<string, string> left = new(properties);
        string changed = LogicalLine().Replace(text, line =>
            JavaProperties.Parse(line.Value).Keys.FirstOrDefault(properties.ContainsKey) is not { } name ? line.Value
            : left.Remove(name, out string? value) ? Lines([new(name, value)]) : "");

        // A backslash at the end would continue the last line with the first new one.
        changed = changed.TrimEnd('\r', '\n');
        return $"{changed}\n{(changed.EndsWith('\\') ? "\n" : "")}{Lines(left)}";
    }

    public static string Lines(IEnumerable<KeyValuePair<string, string>> properties) =>
        string.Concat(properties.Select(static pair => $"{EscapeName(pair.Key)}={Escape(pair.Value)}\n"));

    public static string Escape(string text) => string.Concat(
        text.Select(static letter => letter == '\\' ? @"\\" : letter is < ' ' or > '~' ? $@"\u{(int)letter:x4}" : $"{letter}"));

    private static string EscapeName(string name) =>
        string.Concat(Escape(name).Select(static letter => " =:#!".Contains(letter) ? $"\\{letter}" : $"{letter}"));

    // A comment, or a property with the lines that backslashes continue.
    [GeneratedRegex(@"(?:[ \t\f]*[#!][^\r\n]*|(?:\\(?:\r\n|[\s\S])|[^\r\n])+)\r?\n?")]
    private static partial Regex LogicalLine();

    // A backslash before a character that needs no escape means nothing, but it would turn the new escape into plain text.
    [GeneratedRegex(@"\\[\s\S]|[^\u0000-\u00ff]")]
    private static partial Regex EscapeOrWideCharacter();
}
