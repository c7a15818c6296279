using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>Blocks that a file holds beyond its length. The length stays, so no reader of the file sees them.</summary>
internal static partial class Preallocation
{
    private const int KeepSize = 1;

    // More than a file system uses for the extents of a segment.
    private const long UnusedBytesMin = 1024 * 1024;

    /// <summary>False where that does not help: tmpfs would take memory, and Btrfs and ZFS choose blocks when they write.</summary>
    public static bool TryAllocate(SafeFileHandle file, long bytes) =>
        NativeMapping.FileSystemTypeOf(file) is NativeMapping.Ext4 or NativeMapping.Xfs && Allocate(file, KeepSize, 0, bytes) == 0;

    /// <summary>Whether a truncation to its own length would free blocks.</summary>
    public static bool HasUnusedBlocks(string path, long length) => FileIdentity.AllocatedBytesOf(path) > length + UnusedBytesMin;

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(SafeFileHandle file, int mode, long position, long length);
}
