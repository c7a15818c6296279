using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>The size of a volume, and how much of it a process without privileges may still take.</summary>
public readonly partial record struct DiskSpace(long TotalBytes, long FreeBytes)
{
    /// <summary>Of the volume that holds a directory; null when the system does not say.</summary>
    internal static DiskSpace? Of(string directory)
    {
        // DriveInfo would describe the drive letter, not a volume that is mounted in a folder or a network share.
        if (OperatingSystem.IsWindows())
        {
            return GetFreeSpace(directory + Path.DirectorySeparatorChar, out long free, out long total, 0) ? new(total, free) : null;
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

    [LibraryImport("kernel32", EntryPoint = "GetDiskFreeSpaceExW", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetFreeSpace(string directory, out long freeBytes, out long totalBytes, nint freeBytesOfAllUsers);
}
