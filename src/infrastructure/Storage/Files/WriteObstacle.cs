using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// What keeps this process from writing to a path, or from creating it with its directories. It is found without opening or creating
/// anything. Only what is certain is reported, and permissions only on Linux.
/// </summary>
/// <param name="Place">The path itself, or the nearest directory above it that exists.</param>
/// <param name="Reason">For the operator.</param>
public sealed partial record WriteObstacle(string Place, string Reason)
{
    private const int WorkingDirectory = -100;
    private const int ByEffectiveUser = 0x200;
    private const int Write = 2;
    private const int Search = 1;

    /// <summary>Null if a file may be written there.</summary>
    public static WriteObstacle? ForFile(string path) =>
        Directory.Exists(path) || Path.EndsInDirectorySeparator(path) ? new(path, "is a directory")
        : File.Exists(path) ? Refusal(path, Write)
        : Refusal(path, Write, onlyOfName: true) ?? ForDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);

    /// <summary>Null if files may be created there.</summary>
    public static WriteObstacle? ForDirectory(string path)
    {
        string place = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        while (!Path.Exists(place) && Path.GetDirectoryName(place) is { } parent) place = parent;
        if (!Directory.Exists(place)) return new(place, File.Exists(place) ? "is not a directory" : "does not exist");

        // The kernel's own file systems tell root that it may write.
        bool isOfKernel = OperatingSystem.IsLinux() && $"{place}/".Split('/') is ["", "proc" or "sys", ..]
            && new DriveInfo(place).DriveFormat is "proc" or "sysfs";
        return isOfKernel ? new(place, "cannot hold files") : Refusal(place, Write | Search);
    }

    public override string ToString() => $"{Place} {Reason}.";

    private static WriteObstacle? Refusal(string path, int mode, bool onlyOfName = false)
    {
        const int Denied = 13, ReadOnly = 30, NameTooLong = 36;
        if (!OperatingSystem.IsLinux() || Access(WorkingDirectory, path, mode, ByEffectiveUser) == 0) return null;
        return Marshal.GetLastPInvokeError() switch
        {
            NameTooLong => new(path, "is too long a name"),
            Denied when !onlyOfName => new(path, "does not give this user the permission to write"),
            ReadOnly when !onlyOfName => new(path, "is on a read-only file system"),
            _ => null,
        };
    }

    [LibraryImport("libc", EntryPoint = "faccessat", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Access(int directory, string path, int mode, int flags);
}
