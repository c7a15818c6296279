using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>The size of a volume, and how much of it a process without privileges may still take.</summary>
public readonly partial record struct DiskSpace(long TotalBytes, long FreeBytes)
{
    private const int Interrupted = 4;

    /// <summary>Of the volume that holds a directory; null when the system does not say.</summary>
    internal static DiskSpace? Of(string directory)
    {
        // DriveInfo would describe the drive letter, not a volume that is mounted in a folder or a network share.
        if (OperatingSystem.IsWindows())
        {
            return GetFreeSpace(directory + Path.DirectorySeparatorChar, out long free, out long total, 0) ? new(total, free) : null;
        }

        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            // struct statvfs has 112 bytes on the supported platforms.
            Span<long> status = stackalloc long[32];
            while (GetVolumeStatus(directory, status) != 0)
            {
                if (Marshal.GetLastPInvokeError() != Interrupted) return null;
            }

            return OfStatus(status);
        }

        try
        {
            DriveInfo volume = new(directory);
            return new DiskSpace(volume.TotalSize, volume.AvailableFreeSpace);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause) || cause is ArgumentException)
        {
            // A volume that has failed is found by the next write.
            return null;
        }
    }

    /// <summary>
    /// From f_bsize, f_frsize, f_blocks, f_bfree and f_bavail. Blocks are counted in f_frsize. DriveInfo takes f_bsize, which is 256 times
    /// as large in a folder that a Mac shares with a container.
    /// </summary>
    internal static DiskSpace OfStatus(ReadOnlySpan<long> status) => new(status[2] * status[1], status[4] * status[1]);

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int GetVolumeStatus(string directory, Span<long> status);

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetFreeSpace(string directory, out long freeBytes, out long totalBytes, nint freeBytesOfAllUsers);
}
