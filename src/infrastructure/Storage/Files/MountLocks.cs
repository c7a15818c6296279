using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>Recognizes the network file systems of Linux that grant a lock without asking their server.</summary>
internal static class MountLocks
{
    private const string MountIdField = "mnt_id:";

    /// <summary>Whether other machines cannot see the locks in an open directory. False without /proc.</summary>
    public static bool AreHidden(SafeFileHandle directory)
    {
        try
        {
            // Unlike a comparison of paths, the mount's id is right with links and stacked mounts.
            string? field = File.ReadLines($"/proc/self/fdinfo/{directory.DangerousGetHandle()}")
                .FirstOrDefault(static line => line.StartsWith(MountIdField, StringComparison.Ordinal));
            return field is not null && AreHidden(File.ReadLines("/proc/self/mountinfo"), field[MountIdField.Length..].Trim());
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            return false;
        }
    }

    /// <param name="mounts">The lines of /proc/self/mountinfo, which end with the type, the source and the options.</param>
    /// <param name="mountId">The first field of the line in question.</param>
    internal static bool AreHidden(IEnumerable<string> mounts, string mountId) =>
        mounts.Select(static line => line.Split(' ')).FirstOrDefault(fields => fields[0] == mountId) is [.., "-", var type, _, var options]
        && (type == "fuse.sshfs" || options.Split(',').Any(option => (type, option)
            is ("nfs" or "nfs4", "nolock" or "local_lock=all" or "local_lock=posix") or ("cifs" or "smb3", "nobrl")));
}
