using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Host.Configuration;

/// <summary>Keeps a node from starting empty while its data lies in another directory that was named for it.</summary>
internal static class LogDirectoryChoice
{
    private const string Property = "log.dirs";

    // The values in the properties files that come with this product and with Apache Kafka, which nobody has chosen.
    private static readonly string[] Shipped =
        ["/tmp/kafka-logs", "/tmp/kraft-broker-logs", "/tmp/kraft-controller-logs", "/tmp/kraft-combined-logs"];

    /// <summary>The directories of log.dirs, or else of log.dir.</summary>
    public static string[] NamedIn(IReadOnlyDictionary<string, string> properties) =>
        ListenerNames.Items(properties, Property) is [_, ..] named ? named : ListenerNames.Items(properties, "log.dir");

    /// <summary>Applies --default-log-dir.</summary>
    public static void ApplyDefault(Dictionary<string, string> properties, string directory, Findings findings)
    {
        string[] named = NamedIn(properties);
        if (!named.All(static path => Shipped.Contains(path.TrimEnd('/'))))
        {
            KeepEarlierData(properties, directory, findings);
            return;
        }

        if (named.Contains(directory, SamePath)) return;
        properties[Property] = directory;
        if (HasLogs(directory) || !named.Any(HasLogs)) return;
        findings.Errors.Add(
            $"{Property}={string.Join(',', named)} has data, but a service keeps none in /tmp and would start empty. Move that directory "
            + $"to {directory}, or remove it.");
    }

    /// <summary>
    /// Earlier releases put the data into the default directory although the properties named another, so data in it counts for more than
    /// an empty directory that they name.
    /// </summary>
    public static void KeepEarlierData(Dictionary<string, string> properties, string directory, Findings findings)
    {
        string[] named = NamedIn(properties);
        if (named.Contains(directory, SamePath) || !HasLogs(directory)) return;
        string list = string.Join(',', named);
        if (named.Any(HasLogs))
        {
            findings.Errors.Add(
                $"Both {Property}={list} and {directory} have data. Set {Property}={directory} to use that one, or else rename it.");
            return;
        }

        properties[Property] = directory;
        findings.Warnings.Add(
            $"{Property}={list} has no data, so the node keeps using its data in {directory}. Set {Property}={directory}, or stop the "
            + "node and move the data");
    }

    /// <summary>For a start that formats: refuses it if a variable or an override hides a directory with this node's data.</summary>
    /// <param name="properties">The properties in force.</param>
    /// <param name="weaker">The directories that the file and the variables name.</param>
    /// <param name="findings">Gets the refusal.</param>
    public static void RefuseHiddenData(IReadOnlyDictionary<string, string> properties, IEnumerable<string> weaker, Findings findings)
    {
        string[] used = NamedIn(properties);
        if (Array.Find(used, static directory => DirectoryState.Read(directory).IsUnformatted) is not { } empty) return;

        // Several nodes may share one file, each with an id and a directory of its own.
        string? nodeId = properties.GetValueOrDefault("node.id") ?? properties.GetValueOrDefault("broker.id");
        string? hidden = weaker.Except(used, SamePath)
            .FirstOrDefault(directory => HasLogs(directory) && $"{DirectoryState.Read(directory).Meta?.NodeId}" == nodeId);
        if (hidden is null) return;
        findings.Errors.Add(
            $"{Property}: {empty} is not formatted, because the properties also name {hidden}, which has the data of node {nodeId}. "
            + "To use that data, remove the --override or the variable that replaces it, or install the current systemd unit. To start "
            + $"empty, remove {hidden} from the properties.");
    }

    private static EqualityComparer<string> SamePath => EqualityComparer<string>.Create(
        static (one, other) => Normalized(one!) == Normalized(other!) || HaveOneMetaFile(one!, other!), static _ => 0);

    // A link or a bind mount gives one directory two names. A copy has the same content, but was created later.
    private static bool HaveOneMetaFile(string one, string other) =>
        DirectoryState.Read(one).Meta is { } meta && meta == DirectoryState.Read(other).Meta
        && MetaProperties.BirthIn(one) is { } birth && birth == MetaProperties.BirthIn(other);

    private static string Normalized(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    // A directory that was only formatted has no segment yet.
    private static bool HasLogs(string directory) => Directory.Exists(directory)
        && Directory.EnumerateFiles(directory, "0*.log", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 })
            .Any();
}
