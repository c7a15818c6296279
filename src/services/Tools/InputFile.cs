using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools;

/// <summary>Text files that a command line names.</summary>
internal static class InputFile
{
    /// <summary>Reads UTF-8, unless a byte-order mark names another encoding.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static string ReadText(string file)
    {
        try
        {
            return StrictText.DecodeFile(file, File.ReadAllBytes(file));
        }
        catch (FormatException problem)
        {
            throw new IOException($"Unable to read file {problem.Message}", problem);
        }
        catch (Exception problem) when (problem is FileNotFoundException or DirectoryNotFoundException or ArgumentException)
        {
            throw new IOException($"Unable to read file {file}", problem);
        }
    }
}
