using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>Asks the kernel whether bytes of a file can be read without waiting for the device, and loads, writes or evicts them.</summary>
public static unsafe partial class PageCache
{
    // Pages are loaded and evicted in runs, so a sample of them is enough for a long range.
    private const int StrideBytes = 256 * 1024;
    private const int ToTheEnd = 0;
    private const int Random = 1;
    private const int Sequential = 2;
    private const int WillNeed = 3;
    private const int DoNotNeed = 4;
    private const int NoWaitFlag = 8;
    private const int StartWriteFlag = 2;
    private const int TryAgainError = 11;
    private const int InterruptedError = 4;

    /// <summary>Whether the system has reads that fail instead of waiting. Older versions of musl lack the call.</summary>
    public static bool HasNoWaitReads { get; } =
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "preadv2", out _);

    public static bool TakesAdvice => OperatingSystem.IsLinux() && Environment.Is64BitProcess;

    /// <summary>Fills the destination from the page cache; null where the file system has no such reads, as overlayfs and FUSE.</summary>
    public static bool? TryRead(SafeFileHandle file, long position, Span<byte> destination)
    {
        fixed (byte* bytes = destination)
        {
            nint* piece = stackalloc nint[] { (nint)bytes, destination.Length };
            nint count = ReadPieces(file, piece, 1, position, NoWaitFlag);
            return count >= 0 ? count == destination.Length
                : Marshal.GetLastPInvokeError() is TryAgainError or InterruptedError ? false : null;
        }
    }

    /// <summary>Samples a range with <see cref="TryRead"/>.</summary>
    public static bool? Probe(SafeFileHandle file, long position, int length)
    {
        Span<byte> sample = stackalloc byte[1];
        bool? isCached = true;
        // Upwards: a miss makes the kernel read that page, and one far in front of a reader would end its read-ahead.
        for (long at = position + ((length - 1) % StrideBytes); isCached == true && length > 0 && at < position + length; at += StrideBytes)
        {
            isCached = TryRead(file, at, sample);
        }

        return isCached;
    }

    /// <summary>
    /// Asks through a mapping, which overlayfs passes to the file system below. No mapped page is touched, so a bad sector cannot end the
    /// process. False where the system cannot tell.
    /// </summary>
    public static bool IsResident(SafeFileHandle file, long position, int length)
    {
        if (!OperatingSystem.IsLinux() || length <= 0) return length <= 0;

        long start = position - (position % Environment.SystemPageSize);
        nint mappedBytes = (nint)(position + length - start);
        nint address = NativeMapping.MapFile(file, start, mappedBytes);
        if (address == 0) return false;

        bool isResident = NativeMapping.AreResident(address, mappedBytes);
        NativeMapping.Unmap(address, mappedBytes);
        return isResident;
    }

    /// <summary>Starts to load just these bytes. It may block while the device is busy, and does nothing on other systems.</summary>
    public static void StartLoading(SafeFileHandle file, long position, int length)
    {
        if (!TakesAdvice) return;

        // The kernel shortens one call to its window of read-ahead, which is a stride by default.
        for (long done = 0; done < length; done += StrideBytes)
        {
            _ = Advise(file, position + done, Math.Min(StrideBytes, length - done), WillNeed);
        }
    }

    /// <summary>Whether reads of a descriptor make the kernel load the bytes behind them too. Does nothing on other systems.</summary>
    public static void SetReadAhead(SafeFileHandle file, bool isOn)
    {
        if (TakesAdvice) _ = Advise(file, 0, 0, isOn ? Sequential : Random);
    }

    /// <summary>Frees the pages of a file that are already on the device. It is only advice, and does nothing on other systems.</summary>
    public static void Evict(SafeFileHandle file, int position = 0, int length = ToTheEnd)
    {
        if (TakesAdvice) _ = Advise(file, position, length, DoNotNeed);
    }

    /// <summary>
    /// Starts to write the first bytes of a file to the device; does nothing on other systems. It must not wait for the result: the kernel
    /// reports a failed write only once, and the next flush has to get that report.
    /// </summary>
    public static void StartWriteBack(SafeFileHandle file, int length)
    {
        if (TakesAdvice) _ = SyncRange(file, 0, length, StartWriteFlag);
    }

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncRange(SafeFileHandle file, long position, long length, int flags);

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(SafeFileHandle file, long position, long length, int advice);

    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    private static partial nint ReadPieces(SafeFileHandle file, nint* pieces, int count, long position, int flags);
}
