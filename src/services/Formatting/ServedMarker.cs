using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Formatting;

/// <summary>
/// A file that says that a node has served on this machine, and from which directories: one in each line, that of the metadata first.
/// An empty directory then means a missing disk or a wrong path. Formatting it would replace a single node's cluster or an only replica by
/// an empty one, or leave a voter without its vote.
/// </summary>
/// <param name="node">Several nodes of one machine have a file each.</param>
/// <param name="defaultLogDirectory">
/// The value of --default-log-dir. The file is beside it: that outlasts the data disk, and installed units let the node write there.
/// </param>
public sealed class ServedMarker(BrokerConfig node, string defaultLogDirectory)
{
    private readonly string _metadataDirectory = Normalized(node.MetadataDirectory);

    public string FilePath { get; } = $"{Normalized(defaultLogDirectory)}.served-by-node-{node.NodeId}";

    public void Write()
    {
        // A directory that has been offline ever since it was added still needs to be formatted.
        string[] earlier = Read();
        IEnumerable<string> used =
            node.LogDirectories.Select(Normalized).Where(path => earlier.Contains(path) || DirectoryState.Read(path).Meta is not null);
        string[] directories = [.. used.Prepend(_metadataDirectory).Distinct()];
        if (earlier.SequenceEqual(directories)) return;
        new LocalFileStore(Path.GetDirectoryName(FilePath)!)
            .Replace(FilePath, Encoding.UTF8.GetBytes($"{string.Join('\n', directories)}\n"), durable: true);
    }

    /// <summary>Whether the node has served from a directory; null if there is no file to tell.</summary>
    public bool? Lists(string directory) => Read() is [_, ..] served ? served.Contains(Normalized(directory)) : null;

    /// <summary>Why the node must not start, and the ways out; null if it may.</summary>
    public string? FindRefusal()
    {
        IReadOnlyDictionary<string, string> properties = node.Resolver.StaticConfigs;
        IReadOnlyList<string> unformatted = new DataDirectories(node, properties).Unformatted;
        if (Read() is not [var earlier, ..] served) return null;
        if (!unformatted.Contains(node.MetadataDirectory))
        {
            if (HasMetadataLog(earlier) && !HasMetadataLog(_metadataDirectory))
            {
                return $"Node {node.NodeId} has served on this machine with its metadata log in {earlier}, and would bootstrap an "
                    + $"empty one in {_metadataDirectory}. That is metadata.log.dir, or else the first of log.dirs. Correct it, or move "
                    + "the log there.";
            }

            return unformatted.Select(Normalized).Intersect(served).FirstOrDefault() is not { } empty ? null
                : $"The log directory {empty} is not formatted, but node {node.NodeId} has served on this machine from it. Mount its disk. "
                    + "If its data is lost, run kafka-broker recover disk while the quorum works, "
                    + $"or delete {FilePath} and start the node.";
        }

        string problem = $"The metadata directory {_metadataDirectory} is not formatted, but node {node.NodeId} has served on this machine"
            + (earlier == _metadataDirectory ? ". Mount its disk, or move its data there."
                : $" from {earlier}. Correct log.dirs or metadata.log.dir, or move its data there.")
            + " If the data is lost and the cluster has other nodes, run kafka-broker recover disk.";
        InitialQuorum quorum = new(node, properties);
        return !quorum.IsAlone ? problem
            : $"{problem} To begin again as a single, empty node, " + (quorum.Choose() is { JoinsOthers: true }
                ? "remove CLUSTER_ID from the unit's variables, and run kafka-broker nodes install with a folder of a new cluster init."
                : $"delete {FilePath} and start it.");
    }

    private static bool HasMetadataLog(string directory) => Directory.Exists(Path.Combine(directory, $"{TopicName.ClusterMetadata}-0"));

    private static string Normalized(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    private string[] Read() => File.Exists(FilePath) ? File.ReadAllLines(FilePath) : [];
}
