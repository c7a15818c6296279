using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Testing;

/// <summary>Accesses files as a user who owns none of them. Other threads are not affected.</summary>
public static partial class OtherUser
{
    private const uint Nobody = 65_534;

    /// <summary>The reason why that is not possible here, or null.</summary>
    public static string? Impossible { get; } =
        OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess ? null : "needs root on Linux";

    public static void Run(Action action)
    {
        uint before = SetFileSystemUser(Nobody);
        try
        {
            action();
        }
        finally
        {
            _ = SetFileSystemUser(before);
        }
    }

    [LibraryImport("libc", EntryPoint = "setfsuid")]
    private static partial uint SetFileSystemUser(uint user);
}
