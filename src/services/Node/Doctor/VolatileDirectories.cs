using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>Finds the directories that a reboot can erase: those in /tmp, and those on a file system in memory.</summary>
internal static class VolatileDirectories
{
    private const string Temporary = "/tmp";

    public static IEnumerable<string> Find(IEnumerable<LogDirectory> directories) => directories
        .Where(static directory => !directory.IsOffline && !directory.Disk.IsStalled).Select(static directory => directory.Path)
        .Where(IsVolatile);

    private static bool IsVolatile(string path)
    {
        if (OperatingSystem.IsWindows()) return false;
        try
        {
            DirectoryInfo directory = new(Directory.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
            if (IsMeantToBeTemporary(directory)) return false;

            // Containers often mount a volume at Kafka's default path.
            DriveInfo? volume = DriveInfo.GetDrives().Where(drive => IsIn(directory.FullName, drive.Name))
                .MaxBy(static drive => drive.Name.Length);
            return volume?.DriveFormat is "tmpfs" or "ramfs"
                || (IsIn(directory.FullName, Temporary) && !(volume?.Name.Length > Temporary.Length));
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // A directory that cannot be read has a finding of its own.
            return false;
        }
    }

    // Tests and embedded brokers keep their data below what mktemp creates: a private directory in one that all users share.
    private static bool IsMeantToBeTemporary(DirectoryInfo directory) =>
        directory.Parent is { Parent: { } shared } own
        && ((shared.UnixFileMode.HasFlag(UnixFileMode.StickyBit) && !own.UnixFileMode.HasFlag(UnixFileMode.OtherRead))
            || IsMeantToBeTemporary(own));

    private static bool IsIn(string path, string directory) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);
}
