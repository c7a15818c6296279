using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Tells whether a file is still the same one, on a file system that has stayed mounted, in the same run of the machine: what was written
/// before is in the page cache then, whatever became of the process that wrote it.
/// </summary>
internal static unsafe partial class FileIdentity
{
    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";
    private const int WorkingDirectory = -100;
    private const uint UserAndGroup = 0x18;
    private const uint Inode = 0x100;
    private const uint SizeAndBlocks = 0x600;
    private const uint BirthTime = 0x800;
    private const uint UniqueMountId = 0x4000;

    // Each has a directory in /sys/fs from its first mount to its last unmount. Btrfs has one too, but there a snapshot can take the place
    // of a directory with the same inode numbers and birth times.
    private static readonly string[] FileSystems = ["ext4", "xfs"];

    /// <summary>
    /// Returns strings that no other file has or will have, the longest-lived first; none where the kernel cannot distinguish a mount from
    /// a later one. The first identifies the file system instance, which is the same in every mount namespace. The second identifies the
    /// mount, which differs in each start of a container.
    /// </summary>
    public static string[] Of(string path)
    {
        if (ReadBootId() is not { } boot || StatusOf(path, Inode | BirthTime) is not { } status) return [];

        string?[] mounts = [InstanceOf(status), (status.Mask & UniqueMountId) == 0 ? null : $"{status.MountId}"];
        string file = $"{status.Inode} {status.BirthSeconds}.{status.BirthNanoseconds}";
        return mounts.OfType<string>().ToArray(mount => $"{boot} {mount} {file}");
    }

    /// <summary>Differs after each boot; null on other systems than Linux.</summary>
    public static string? ReadBootId() =>
        OperatingSystem.IsLinux() && File.Exists(BootIdFile) ? File.ReadAllText(BootIdFile).Trim() : null;

    /// <summary>
    /// Whether the machine is known to have booted, or the file system to have been unmounted, since a file had an identity. Another mount
    /// id proves neither, because each start of a container has one.
    /// </summary>
    /// <param name="former">The first string of <see cref="Of"/> at that time, or only the boot id if there was none.</param>
    /// <param name="present">The result of <see cref="Of"/> now.</param>
    public static bool HasLeftPageCache(string former, string[] present, string? boot)
    {
        string[] parts = former.Split(' ');
        return (former != "" && boot is not null && parts[0] != boot)
            || (InstanceIn(parts) is { } before && InstanceIn(present.FirstOrDefault("").Split(' ')) is { } now && before != now);

        static string? InstanceIn(string[] parts) => parts is [_, var mount, ..] && mount.Contains('-') ? mount : null;
    }

    /// <summary>A number that stays with a file through restarts, and that a copy of it does not have; null where there is none.</summary>
    public static long? BirthOf(string path) => !OperatingSystem.IsLinux() ? File.GetCreationTimeUtc(path).Ticks
        : StatusOf(path, BirthTime) is { } status ? (status.BirthSeconds * 1_000_000_000) + status.BirthNanoseconds : null;

    /// <summary>The device and the inode; null if the file does not exist, and on other systems than Linux.</summary>
    public static (uint Major, uint Minor, ulong Inode)? NumberOf(string path) =>
        OperatingSystem.IsLinux() && StatusOf(path, Inode) is { Inode: > 0 } status
            ? (status.DeviceMajor, status.DeviceMinor, status.Inode) : null;

    /// <summary>Only on Linux.</summary>
    public static (uint User, uint Group)? OwnerOf(string path) =>
        StatusOf(path, UserAndGroup) is { } status ? (status.User, status.Group) : null;

    /// <summary>How much more than its size a file occupies; 0 if it does not exist. Only on Linux.</summary>
    public static long BytesBeyondEndOf(string path) =>
        StatusOf(path, SizeAndBlocks) is { } status ? (status.Sectors * 512) - status.Size : 0;

    // Since Linux 5.5 sysfs never gives an inode number twice in one boot, so a file system that was mounted again has another one.
    private static string? InstanceOf(in Status file)
    {
        string link = $"/sys/dev/block/{file.DeviceMajor}:{file.DeviceMinor}";
        if (Environment.OSVersion.Version < new Version(5, 5) || Path.GetFileName(new DirectoryInfo(link).LinkTarget) is not { } device)
        {
            return null;
        }

        foreach (string fileSystem in FileSystems)
        {
            if (StatusOf($"/sys/fs/{fileSystem}/{device}", Inode) is { } instance) return $"{fileSystem}-{instance.Inode}";
        }

        return null;
    }

    private static Status? StatusOf(string path, uint required)
    {
        Status status = default;
        try
        {
            bool isKnown = GetStatus(WorkingDirectory, path, 0, required | UniqueMountId, &status) == 0;
            return isKnown && (status.Mask & required) == required ? status : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(int directory, string path, int flags, uint mask, Status* status);

    // struct statx of the kernel.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(0)]
        public uint Mask;

        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(40)]
        public long Size;

        [FieldOffset(48)]
        public long Sectors;

        [FieldOffset(80)]
        public long BirthSeconds;

        [FieldOffset(88)]
        public uint BirthNanoseconds;

        [FieldOffset(136)]
        public uint DeviceMajor;

        [FieldOffset(140)]
        public uint DeviceMinor;

        [FieldOffset(144)]
        public ulong MountId;
    }
}
