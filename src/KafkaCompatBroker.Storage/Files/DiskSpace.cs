namespace KafkaCompatBroker.Storage.Files;

/// <summary>The size of a volume, and how much of it a process without privileges may still take.</summary>
public readonly record struct DiskSpace(long TotalBytes, long FreeBytes)
{
    /// <summary>Of the volume that holds a directory; null when the system does not say.</summary>
    internal static DiskSpace? Of(string directory)
    {
        try
        {
            DriveInfo volume = new(directory);
            return new DiskSpace(volume.TotalSize, volume.AvailableFreeSpace);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause) || cause is ArgumentException)
        {
            // Windows has no drive for a network path; a volume that has failed is found by the next write.
            return null;
        }
    }
}
