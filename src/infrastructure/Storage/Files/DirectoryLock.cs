using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The .lock file of a log directory, held as long as the broker uses it. On Linux it is one record lock that belongs to the open file.
/// That conflicts with the record locks of Apache Kafka and earlier releases, and with another broker in this process. A second kind of
/// lock would conflict with the first on NFS, which has only record locks. The directory itself gets a shared flock, for which
/// systemd-tmpfiles skips everything below it. Otherwise that would delete idle files in /tmp under the running broker.
/// </summary>
public sealed class DirectoryLock : IDisposable
{
    public const string FileName = ".lock";

    // EWOULDBLOCK; ERROR_SHARING_VIOLATION, ERROR_LOCK_VIOLATION.
    private static readonly int[] Conflicts = [OperatingSystem.IsLinux() ? 11 : 35, unchecked((int)0x80070020), unchecked((int)0x80070021)];

    private readonly Action _release;
    private readonly SafeFileHandle? _inUse;

    private DirectoryLock(string directory, Action release) => (_release, _inUse) = (release, NativeLock.TryShare(directory));

    /// <summary>Null when another broker holds the directory.</summary>
    /// <exception cref="IOException">The file cannot be opened, or the file system has no locks.</exception>
    public static DirectoryLock? TryTake(string directory)
    {
        string path = Path.Combine(directory, FileName);
        try
        {
            if (!File.Exists(path)) File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return new(directory, NativeLock.TryTake(path) is { } file ? () => NativeLock.Release(file) : TakePortably(path));
        }
        catch (IOException conflict) when (Conflicts.Contains(conflict.HResult))
        {
            return null;
        }
    }

    public void Dispose()
    {
        _inUse?.Dispose();
        _release();
    }

    // The runtime locks a file that is not shared. On macOS that is the lock which conflicts with Apache Kafka's.
    private static Action TakePortably(string path)
    {
        FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 1);
        try
        {
            if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows()) file.Lock(0, long.MaxValue);
            return file.Dispose;
        }
        catch (IOException)
        {
            file.Dispose();
            throw;
        }
    }
}
