namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>Breaks the lines of --help.</summary>
public static class WordWrap
{
    /// <summary>The text follows the start and a space. Its further lines are indented.</summary>
    public static string After(string start, string text, int indent, int width)
    {
        List<string> lines = [start];
        foreach (string word in text.Split(' '))
        {
            if (lines[^1].Length + 1 + word.Length > width) lines.Add(new string(' ', indent) + word);
            else lines[^1] += $" {word}";
        }

        return string.Join('\n', lines);
    }
}
