using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>Whether bytes of a file can be had without waiting for the device, and making it so.</summary>
internal static unsafe partial class PageCache
{
    // Pages come and go in runs, so a few of them tell of all.
    private const int StrideBytes = 256 * 1024;
    private const int DoNotWait = 8;
    private const int TryAgainError = 11;

    // Older versions of musl lack the call.
    private static readonly bool CanAsk =
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "preadv2", out _);

    /// <summary>True also where the system or the file system cannot tell.</summary>
    public static bool Has(SafeFileHandle file, long position, int length)
    {
        byte one;
        nint* piece = stackalloc nint[] { (nint)(&one), 1 };
        // Upwards: a miss makes the kernel read that page, and one far in front of a reader would end its read-ahead.
        for (long at = position + ((length - 1) % StrideBytes); CanAsk && length > 0 && at < position + length; at += StrideBytes)
        {
            if (ReadPieces(file, piece, 1, at, DoNotWait) < 0) return Marshal.GetLastPInvokeError() != TryAgainError;
        }

        return true;
    }

    /// <summary>Reads the bytes, and keeps none of them.</summary>
    public static void Load(SafeFileHandle file, long position, int length)
    {
        using IMemoryOwner<byte> scratch = MemoryPool<byte>.Shared.Rent(StrideBytes);
        for (long done = 0; done < length; done += StrideBytes)
            RandomAccess.Read(file, scratch.Memory.Span[..(int)Math.Min(StrideBytes, length - done)], position + done);
    }

    [LibraryImport("libc", EntryPoint = "preadv2", SetLastError = true)]
    private static partial nint ReadPieces(SafeFileHandle file, nint* pieces, int count, long position, int flags);
}
