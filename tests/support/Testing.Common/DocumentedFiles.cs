using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Every file that a node writes is one of Apache Kafka's, or is listed in the manual. The nodes of all tests in process, and
/// simulated disks, are held to that.
/// </summary>
public static class DocumentedFiles
{
    private const string Page = "docs/reference/files.md";

    private const string OfKafka = @"\.lock|\.kafka_cleanshutdown|meta\.properties|bootstrap\.checkpoint|partition\.metadata|quorum-state"
        + @"|(leader-epoch|(log-start|replication|recovery-point|cleaner)-offset)-checkpoint|\d{20}-\d+\.checkpoint"
        + @"|\d{20}\.(log|index|timeindex|txnindex|snapshot)";

    // While a file is written, replaced or deleted.
    private const string Suffixes = @"(\.(tmp|\d+\.tmp|part|cleaned|swap|deleted))*";

    private static readonly Regex Known = new($@"^({OfKafka}|{string.Join('|', ReadPatterns())}){Suffixes}$");

    public static void Require(string name)
    {
        if (!Known.IsMatch(name)) throw new InvalidOperationException($"A node has written the file {name}, which {Page} lacks.");
    }

    // The first column of the tables under "Added files". A star, or a word in capitals, stands for a part that varies.
    private static IEnumerable<string> ReadPatterns() =>
        from line in File.ReadAllText(Path.Combine(Folders.Repository, Page)).Split("\n## ")[1].Split('\n')
        where line.StartsWith('|')
        from name in Regex.Matches(line.Split('|')[1], "`(.+?)`")
        select Regex.Replace(Regex.Escape(name.Groups[1].Value), "[A-Z]+", @"[\w-]+").Replace(@"\*", ".*", StringComparison.Ordinal);
}
