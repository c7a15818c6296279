using System.Text;

namespace KafkaCompatBroker.Configuration;

/// <summary>
/// The file that a command leaves when it cannot compare a broker's <see cref="SharedProperties"/>. The broker then does that before it
/// registers, and writes into the file why it waits. Deleting the file waives the comparison.
/// </summary>
public sealed class PendingComparison(BrokerConfig node)
{
    public const string Differ = "differ from those of running brokers, which can lose records or grant access";
    public const string Untold = "cannot be compared with those of any running broker";
    public const string NoBroker = "cannot be compared until another broker runs. Start one that has kept its properties.";
    public const string Alone = "are newly installed, and there is no other broker to compare them with. Check that their retention "
        + "keeps the records that you need.";

    public string FilePath { get; } = Path.Combine(node.MetadataDirectory, "compare-properties");

    public bool Exists => File.Exists(FilePath);

    public string Describe(string verdict, params string[] lines) =>
        $"The properties of node {node.NodeId} {verdict}{(lines is [] ? "" : $":\n  {string.Join("\n  ", lines)}")}";

    public void End()
    {
        if (Exists) File.Delete(FilePath);
    }

    public void WriteReason(string reason)
    {
        try
        {
            using FileStream file = new(FilePath, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            file.Write(Encoding.UTF8.GetBytes(reason));
        }
        catch (IOException)
        {
            // It has just been waived, or the disk is full. The log has the reason too.
        }
    }

    /// <param name="since">An older reason may be that of an earlier start, with other properties.</param>
    public string? ReadReason(DateTimeOffset since)
    {
        try
        {
            return File.GetLastWriteTimeUtc(FilePath) > since && File.ReadAllText(FilePath) is { Length: > 0 } reason ? reason : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }
}
