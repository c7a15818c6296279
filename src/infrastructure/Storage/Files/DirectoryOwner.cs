using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Lets root on Linux create a file as the owner of its directory, so that a command that is tried by hand does not lock a service out.
/// A chown afterwards could be interrupted, or be led elsewhere by a link of that owner.
/// </summary>
public static partial class DirectoryOwner
{
    /// <param name="create">Creates the path on this thread. It runs again as root if the owner may not do that.</param>
    public static void Create(string path, Action<string> create)
    {
        if (FindOwner(path) is not { User: not 0 } owner || !TryAs(owner, () => create(path))) create(path);
    }

    private static (uint User, uint Group)? FindOwner(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess) return null;
        string? parent = Path.GetDirectoryName(path);
        while (parent is not null && !Directory.Exists(parent)) parent = Path.GetDirectoryName(parent);

        // The owner of a directory that is open to all says nothing about who uses it.
        return parent is null || File.GetUnixFileMode(parent).HasFlag(UnixFileMode.OtherWrite) ? null : FileIdentity.OwnerOf(parent);
    }

    private static bool TryAs((uint User, uint Group) owner, Action create)
    {
        (uint group, uint user) = (SetThreadGroup(owner.Group), SetThreadUser(owner.User));
        try
        {
            create();
            return true;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            return false;
        }
        finally
        {
            _ = SetThreadUser(user);
            _ = SetThreadGroup(group);
        }
    }

    // Both return the previous id.
    [LibraryImport("libc", EntryPoint = "setfsuid")]
    private static partial uint SetThreadUser(uint user);

    [LibraryImport("libc", EntryPoint = "setfsgid")]
    private static partial uint SetThreadGroup(uint group);
}
