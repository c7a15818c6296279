namespace KafkaCompatBroker.Tools;

/// <summary>Keeps users' text from acting on a shell or a terminal.</summary>
internal static class ShellText
{
    public static string Quote(string word) => word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "_-./:,".Contains(letter))
        ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>NAME=VALUE as one word.</summary>
    public static string Assignment(string name, string value) => $"{Quote(name)}={Quote(value)}";

    /// <summary>Each NAME=VALUE after its own copy of the prefix, such as an option.</summary>
    public static string Assignments(IEnumerable<KeyValuePair<string, string>> values, string prefix = "") =>
        string.Join(' ', values.Select(each => prefix + Assignment(each.Key, each.Value)));

    public static string OneLine(string text) => string.Concat(text.Select(static letter => char.IsControl(letter) ? ' ' : letter));
}
