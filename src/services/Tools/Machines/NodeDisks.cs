using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>What is in a node's directories.</summary>
internal sealed class NodeDisks(BrokerConfig node)
{
    private const string MetadataPartition = $"{TopicName.ClusterMetadata}-0";

    public string[] Directories { get; } = node.LogDirectories.Append(node.MetadataDirectory).Distinct().ToArray(static path =>
        Path.IsPathRooted(path) ? path : throw new ToolFailure($"The log directory {path} of a service needs an absolute path."));

    public string MetadataLog => Path.Combine(node.MetadataDirectory, MetadataPartition);

    public string FoundingMarker => Path.Combine(MetadataLog, OperatorFiles.AwaitAllVoters);

    /// <summary>Whether the node waits for all voters before the first election.</summary>
    public bool IsFounding => File.Exists(FoundingMarker) && FindMetadata() is null;

    public MetaProperties[] Identities => [.. Directories.Select(static path => DirectoryState.Read(path).Meta).OfType<MetaProperties>()];

    /// <summary>The id under which the node votes; null if the directory is not formatted.</summary>
    public Uuid? VoterDirectoryId => DirectoryState.Read(node.MetadataDirectory).Meta?.DirectoryId;

    public string[] Unformatted => [.. Directories.Where(static path => DirectoryState.Read(path).Meta is null)];

    /// <summary>Whether a process uses them, also one that the unit has not started.</summary>
    public bool AreLocked => Directories.Where(static path => File.Exists(Path.Combine(path, DirectoryLock.FileName))).Any(static path =>
    {
        using DirectoryLock? free = DirectoryLock.TryTake(path);
        return free is null;
    });

    public static IEnumerable<string> EntriesOf(string directory) => !Directory.Exists(directory) ? []
        : Directory.GetFileSystemEntries(directory).Where(static path => Path.GetFileName(path) != "lost+found").Order();

    /// <summary>A segment with records of a partition beside the metadata log, or null.</summary>
    public string? FindRecords() => EntriesOf(node.MetadataDirectory).Except(Directories)
        .Where(static path => Path.GetFileName(path) != MetadataPartition)
        .SelectMany(static path => FilesWithContent(path, "*.log")).FirstOrDefault();

    /// <summary>A segment or a snapshot of the metadata log that has more than formatting leaves, or null.</summary>
    public string? FindMetadata() => FilesWithContent(MetadataLog, "*.log")
        .Concat(FilesWithContent(MetadataLog, "0*.checkpoint").Where(static path => Path.GetFileName(path).TrimStart('0')[0] != '-'))
        .FirstOrDefault();

    /// <summary>A segment with records of a partition that these directories have, and those of another configuration lack.</summary>
    public string? FindRecordsMissingIn(NodeDisks other)
    {
        HashSet<string> kept = [.. other.Directories.SelectMany(EntriesOf).Select(static path => Path.GetFileName(path))];
        return Directories.SelectMany(EntriesOf).Except(Directories).Where(IsLeftOut)
            .SelectMany(static path => FilesWithContent(path, "*.log")).FirstOrDefault();

        // Directories of deleted or stray logs do not end in the number of a partition.
        bool IsLeftOut(string path) => char.IsAsciiDigit(path[^1]) && !kept.Contains(Path.GetFileName(path));
    }

    /// <summary>Other files in a directory without meta.properties may be data, or belong to something else.</summary>
    public void RequireUnformattedAreEmpty()
    {
        if (Unformatted.Select(DirectoryState.Read).FirstOrDefault(static state => !state.IsUnformatted) is { } failed)
        {
            throw new ToolFailure($"{failed.Path} cannot be read: {failed.Problem!.TrimEnd('.')}. Fix it, or mount an empty disk there.");
        }

        // An interrupted format leaves the directory of the metadata log, or a temporary file.
        string[] expected = [.. Directories, AcceptedProperties.PathOf(node)];
        string? found = Unformatted.SelectMany(EntriesOf).Except(expected).FirstOrDefault(path =>
            path == MetadataLog ? FindMetadata() is not null : Path.GetFileName(path) != $"{MetaProperties.FileName}.tmp");
        if (found is null) return;
        throw new ToolFailure($"{Path.GetDirectoryName(found)} is not formatted, but has {found}. Give the node an empty directory.");
    }

    private static IEnumerable<string> FilesWithContent(string directory, string pattern) => !Directory.Exists(directory) ? []
        : Directory.EnumerateFiles(directory, pattern, SearchOption.AllDirectories).Where(static path => new FileInfo(path).Length > 0);
}
