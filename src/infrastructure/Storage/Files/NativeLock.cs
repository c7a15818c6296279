using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Linux's locks of open file descriptions. Unlike the record lock of the runtime, one does not end when the process closes another
/// descriptor of the file. The file is opened here, because the runtime would add a lock of its own.
/// </summary>
internal static unsafe partial class NativeLock
{
    private const int ReadWriteCloseOnExec = 0x80002;
    private const int ReadCloseOnExec = 0x80000;
    private const int SetLockOfOpenFile = 37;
    private const short WriteLock = 1;
    private const short NoLock = 2;
    private const int SharedWithoutWaiting = 5;
    private const int Interrupted = 4;
    private const int WouldBlock = 11;
    private const int AccessDenied = 13;
    private const int Invalid = 22;

    /// <summary>Locks a whole file. Null if the system has no such locks, or the file cannot be opened: the runtime says why.</summary>
    /// <exception cref="IOException">The lock was refused. The HResult is EWOULDBLOCK only if somebody else has it.</exception>
    public static SafeFileHandle? TryTake(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess || Open(path, ReadWriteCloseOnExec) is not (>= 0 and var descriptor))
        {
            return null;
        }

        SafeFileHandle file = new(descriptor, ownsHandle: true);
        int error = Set(file, WriteLock);
        if (error == 0) return file;
        file.Dispose();
        return error switch
        {
            Invalid => null,
            WouldBlock or AccessDenied => throw new IOException($"{path} is locked", WouldBlock),
            _ => throw new IOException(
                $"{path} cannot be locked: {Marshal.GetPInvokeErrorMessage(error)} ({error}). "
                + "A log directory needs a file system with locks",
                error),
        };
    }

    /// <summary>Closing alone would leave the lock with a child process that is just starting.</summary>
    public static void Release(SafeFileHandle file)
    {
        if (!file.IsClosed) _ = Set(file, NoLock);
        file.Dispose();
    }

    /// <summary>
    /// Takes a shared flock on a directory until the handle is closed. Null if that fails, which must not keep a node from starting.
    /// </summary>
    public static SafeFileHandle? TryShare(string directory)
    {
        if (!OperatingSystem.IsLinux() || Open(directory, ReadCloseOnExec) is not (>= 0 and var descriptor)) return null;
        SafeFileHandle handle = new(descriptor, ownsHandle: true);
        if (Flock(handle, SharedWithoutWaiting) == 0) return handle;
        handle.Dispose();
        return null;
    }

    private static int Set(SafeFileHandle file, short type)
    {
        Range whole = new() { Type = type };
        while (Control(file, SetLockOfOpenFile, &whole) < 0)
        {
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error) return error;
        }

        return 0;
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, Range* range);

    // struct flock. With zeros in the other fields it covers the whole file.
    [StructLayout(LayoutKind.Sequential, Size = 32)]
    private struct Range
    {
        public short Type;
    }
}
