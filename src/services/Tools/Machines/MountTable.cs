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
}
