namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Tells an empty disk from the empty mount point of a disk that is not mounted.</summary>
internal static class MountTable
{
    private const string FilePath = "/etc/fstab";

    public static void RequireMounted(string[] directories)
    {
        if (!File.Exists(FilePath)) return;
        if (FindUnmounted(directories, File.ReadLines(FilePath), Environment.GetLogicalDrives()) is not { } point) return;
        throw new ToolFailure($"{point} is in {FilePath} and is not mounted. Mount it, or remove that line.");
    }

    /// <summary>A mount point of the table that holds one of the directories, and is not among the mounted ones.</summary>
    public static string? FindUnmounted(string[] directories, IEnumerable<string> table, string[] mounted) => (
        from line in table
        let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
        where fields is [not ['#', ..], ['/', _, ..], ..]
        let point = fields[1].TrimEnd('/')
        where !mounted.Contains(point) && directories.Any(path => $"{path}/".StartsWith($"{point}/", StringComparison.Ordinal))
        select point).FirstOrDefault();

    /// <summary>Refuses log.dirs that were meant for a machine with more disks than this one has.</summary>
    /// <param name="directories">The entries of log.dirs.</param>
    /// <param name="file">The properties that name them.</param>
    public static void RequireOwnDisks(IReadOnlyList<string> directories, string file)
    {
        if (FindShared(directories, Path.Exists, FileSystemOf) is not var (missing, other)) return;
        throw new ToolFailure(
            $"{missing} of log.dirs does not exist, and would share a file system with {other}. Mount its disk, or correct log.dirs in "
            + $"{file}. If the replicas belong on that file system, create the directory.");
    }

    /// <summary>A further directory that does not exist, and the other one, or the root, whose file system it would get.</summary>
    public static (string Missing, string Other)? FindShared(
        IReadOnlyList<string> directories, Func<string, bool> exists, Func<string, string> fileSystemOf)
    {
        foreach (string missing in directories.Skip(1).Where(path => !exists(path)))
        {
            // Where the first directory has a disk of its own, the missing one would fill the system's.
            string own = Nearest(missing);
            string? other = directories.Append("/").FirstOrDefault(path => path != missing && Nearest(path) == own);
            if (other is not null) return (missing, other);
        }

        return null;

        string Nearest(string path) =>
            exists(path) || Path.GetDirectoryName(path) is not { } parent ? fileSystemOf(path) : Nearest(parent);
    }

    // The device, because bind mounts give one file system several mount points.
    private static string FileSystemOf(string path) => ExternalProgram.Succeeds(new("stat", ["-L", "-c", "%d", path]), out string output)
        ? output : throw new ToolFailure($"Cannot find the file system of {path}: {output}");
}
