namespace KafkaCompatBroker.Tools;

/// <summary>Keeps users' text from acting on a shell or a terminal.</summary>
internal static class ShellText
{
    public static string Quote(string word) => word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "_-./:,".Contains(letter))
        ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string OneLine(string text) => string.Concat(text.Select(static letter => char.IsControl(letter) ? ' ' : letter));
}
