using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The libc calls of the storage layer that change files. The runtime's own flush swallows fsync errors, so durability goes through here
/// and every result is checked. Success is decided on the return value alone: the first failing call of a process may report a wrong errno
/// (lazy binding), which is used for text only. A call that a signal interrupted (EINTR) is made again: a network file system or FUSE may
/// do that, and it is no failure of the disk. Elsewhere than on Linux the portable runtime calls are used; they are weaker (a failed flush
/// may go unnoticed) and fit development only.
/// </summary>
internal static unsafe partial class NativeFile
{
    private const int OpenReadOnlyCloseOnExec = 0x80000;
    private const int SetStatusFlags = 4;
    private const int NoAccessTime = 0x40000;
    private const int Interrupted = 4;
    private const int NoMemory = 12;
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;
    private const int OpenFilesOnLinux = 7;
    private const int OpenFilesOnMacOS = 8;
    private const ulong OpenMaxOnMacOS = 10_240;

    private static bool IsLinux => OperatingSystem.IsLinux();

    /// <summary>How many descriptors the process may have.</summary>
    public static long OpenFilesMax()
    {
        ResourceLimit limit = default;
        bool isKnown = (IsLinux || OperatingSystem.IsMacOS()) && GetLimit(IsLinux ? OpenFilesOnLinux : OpenFilesOnMacOS, &limit) == 0;
        return isKnown ? (long)Math.Min(limit.Current, int.MaxValue) : int.MaxValue;
    }

    /// <summary>Raises the soft limit of descriptors to the hard one. If the system refuses, the limit stays.</summary>
    public static void RaiseOpenFilesMax()
    {
        int resource = IsLinux ? OpenFilesOnLinux : OpenFilesOnMacOS;
        ResourceLimit limit = default;
        if (!(IsLinux || OperatingSystem.IsMacOS()) || GetLimit(resource, &limit) != 0 || limit.Current >= limit.Most) return;
        ResourceLimit raised = limit with { Current = limit.Most };
        if (SetLimit(resource, &raised) == 0 || IsLinux || limit.Current >= OpenMaxOnMacOS) return;

        // macOS may refuse an unlimited value.
        raised.Current = Math.Min(limit.Most, OpenMaxOnMacOS);
        _ = SetLimit(resource, &raised);
    }

    /// <summary>
    /// Has reads through this descriptor leave the file's access time alone. Otherwise the first read after each write goes through the
    /// journal of the file system, even with relatime. Only the owner of a file may ask for it, and a refusal does no harm.
    /// </summary>
    public static void KeepAccessTime(SafeFileHandle file) => _ = TrySetStatusFlags(file, NoAccessTime);

    /// <summary>Replaces the status flags of a descriptor. The values are those of Linux, and other systems refuse.</summary>
    public static bool TrySetStatusFlags(SafeFileHandle file, int flags) => IsLinux && Control(file, SetStatusFlags, flags) == 0;

    /// <summary>Flushes a file's data, and the metadata needed to read it back, to the device.</summary>
    public static void FlushData(SafeFileHandle file, string path)
    {
        if (!IsLinux)
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        int result;
        do
        {
            result = DataSync(file);
        }
        while (IsInterrupted(result));
        Check(result, "fdatasync", path);
    }

    /// <summary>Makes created, renamed and deleted names in a directory durable.</summary>
    public static void SyncDirectory(string path)
    {
        using SafeFileHandle? directory = OpenDirectory(path);
        if (directory is null)
        {
            return;
        }

        int result;
        do
        {
            result = FullSync(directory);
        }
        while (IsInterrupted(result));
        Check(result, "fsync", path);
    }

    /// <summary>Opens a directory for <see cref="SyncFileSystem"/>. Call it before the writes whose errors the sync must report.</summary>
    public static SafeFileHandle? OpenDirectory(string path)
    {
        if (!IsLinux)
        {
            return null;
        }

        int descriptor;
        do
        {
            descriptor = Open(path, OpenReadOnlyCloseOnExec);
        }
        while (IsInterrupted(descriptor));
        return descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true) : throw RepeatableFailure("open", path, Marshal.GetLastPInvokeError());
    }

    /// <summary>Makes everything on the file system of a directory durable; cheaper than flushing thousands of files one by one.</summary>
    public static void SyncFileSystem(SafeFileHandle directory, string path)
    {
        int result;
        do
        {
            result = FileSystemSync(directory);
        }
        while (IsInterrupted(result));
        Check(result, "syncfs", path);
    }

    /// <summary>Sets the file's length.</summary>
    public static void Resize(SafeFileHandle file, long length, string path)
    {
        if (!IsLinux)
        {
            RandomAccess.SetLength(file, length);
            return;
        }

        int result;
        do
        {
            result = Truncate(file, length);
        }
        while (IsInterrupted(result));
        Check(result, "ftruncate", path);
    }

    /// <summary>Fills the destination; returns fewer bytes at the end of the file.</summary>
    public static int Read(SafeFileHandle file, Span<byte> destination, long position)
    {
        int done = 0;
        int count;
        while (done < destination.Length && (count = RandomAccess.Read(file, destination[done..], position + done)) > 0)
        {
            done += count;
        }

        return done;
    }

    /// <summary>Writes two pieces, one behind the other.</summary>
    /// <exception cref="DiskFullException">There is no room; a part may have been written.</exception>
    public static void Write(SafeFileHandle file, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest, long position, string path)
    {
        if (!IsLinux)
        {
            WritePortably(file, head, rest, position, path);
            return;
        }

        fixed (byte* first = head, second = rest)
        {
            Piece* pieces = stackalloc Piece[2];
            long length = head.Length + (long)rest.Length;
            for (long done = 0; done < length;)
            {
                long ofHead = Math.Min(done, head.Length);
                pieces[0] = new Piece(first + ofHead, head.Length - ofHead);
                pieces[1] = new Piece(second + (done - ofHead), length - done - pieces[0].Length);
                long count = WritePieces(file, pieces, 2, position + done);
                if (IsInterrupted(count))
                {
                    continue;
                }

                int error = Marshal.GetLastPInvokeError();
                if (count <= 0)
                {
                    throw error is NoSpace or QuotaExceeded or NoMemory ? new DiskFullException(path) : Failure("pwritev", path, error);
                }

                done += count;
            }
        }
    }

    private static void WritePortably(SafeFileHandle file, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest, long position, string path)
    {
        try
        {
            RandomAccess.Write(file, head, position);
            RandomAccess.Write(file, rest, position + head.Length);
        }
        catch (IOException full) when (FileErrors.IsDiskFull(full))
        {
            throw new DiskFullException(path);
        }

        // On Windows the runtime ignores how many bytes were written, and Wine reports a full disk by a short write.
        if (OperatingSystem.IsWindows() && RandomAccess.GetLength(file) < position + head.Length + rest.Length)
        {
            throw new DiskFullException(path);
        }
    }

    private static bool IsInterrupted(long result) => result < 0 && Marshal.GetLastPInvokeError() == Interrupted;

    private static void Check(int result, string call, string path)
    {
        if (result < 0)
        {
            throw Failure(call, path, Marshal.GetLastPInvokeError());
        }
    }

    // Only this one has the number that FileShortage looks for: a sync that has failed must never be repeated.
    private static IOException RepeatableFailure(string call, string path, int error) => new(Failure(call, path, error).Message, error);

    private static IOException Failure(string call, string path, int error)
        => new($"{call} failed on {path}: {Marshal.GetPInvokeErrorMessage(error)} ({error})");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeFileHandle file, int command, int argument);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FullSync(SafeFileHandle directory);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int DataSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int FileSystemSync(SafeFileHandle directory);

    [LibraryImport("libc", EntryPoint = "ftruncate", SetLastError = true)]
    private static partial int Truncate(SafeFileHandle file, long length);

    [LibraryImport("libc", EntryPoint = "pwritev", SetLastError = true)]
    private static partial nint WritePieces(SafeFileHandle file, Piece* pieces, int count, long position);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, ResourceLimit* limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, ResourceLimit* limit);

    private readonly struct Piece(byte* address, long length)
    {
        public readonly byte* Address = address;
        public readonly nint Length = (nint)length;
    }

    private struct ResourceLimit
    {
        public ulong Current;
        public ulong Most;
    }
}
