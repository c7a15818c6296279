using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>The libc calls for memory mappings, on Linux. Addresses are multiples of the page size. None of them touches a page.</summary>
internal static unsafe partial class NativeMapping
{
    public const uint Ext4 = 0xEF53;
    public const uint Xfs = 0x58465342;

    private const int NoAccess = 0;
    private const int Read = 1;
    private const int ReadWrite = 3;
    private const int Shared = 1;
    private const int PrivateAnonymous = 0x22;
    private const int MoveToFixedAddress = 3;
    private const int PopulateRead = 22;

    // ext2 to ext4, XFS, Btrfs, F2FS, tmpfs and overlayfs. On FUSE and network file systems another machine or a lost connection can
    // take pages away at any time, and ZFS keeps a second copy of every mapped page.
    private static readonly uint[] LocalFileSystems = [Ext4, Xfs, 0x9123683E, 0xF2F52010, 0x01021994, 0x794C7630];

    /// <summary>Whether the system has MADV_POPULATE_READ, as Linux has since 5.14.</summary>
    public static bool IsSupported { get; } =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && CanPopulate(Read) && !CanPopulate(NoAccess);

    /// <summary>Whether the file is on a file system whose mappings are safe to use.</summary>
    public static bool IsSafeFor(SafeFileHandle file) => IsSupported && IsOnLocalFileSystem(file);

    public static bool IsOnLocalFileSystem(SafeFileHandle file) => LocalFileSystems.Contains(FileSystemTypeOf(file));

    /// <summary>0 where it is not known.</summary>
    public static uint FileSystemTypeOf(SafeFileHandle file)
    {
        // struct statfs begins with the type, and has 120 bytes on the supported platforms.
        long* status = stackalloc long[32];
        return OperatingSystem.IsLinux() && Environment.Is64BitProcess && FileSystemOf(file, status) == 0 ? (uint)status[0] : 0;
    }

    /// <summary>Maps a range of a file for reading; 0 when the system refuses.</summary>
    public static nint MapFile(SafeFileHandle file, long position, nint length) => OrZero(Map(0, length, Read, Shared, file, position));

    /// <summary>Maps zeroed memory that can be written; 0 when the system refuses.</summary>
    public static nint MapMemory(nint length) => OrZero(MapWithoutFile(0, length, ReadWrite, PrivateAnonymous, -1, 0));

    /// <summary>Puts one mapping in the place of another in one step, so that a concurrent reader sees either.</summary>
    public static bool TryMove(nint from, nint to, nint length) => Remap(from, length, length, MoveToFixedAddress, to) == to;

    public static void Unmap(nint address, nint length) => _ = UnmapRange(address, length);

    /// <summary>Enters the pages in the page tables. False where touching them would raise SIGBUS.</summary>
    public static bool TryPopulate(nint address, nint length) => Advise(address, length, PopulateRead) == 0;

    /// <summary>Whether all pages are in the page cache.</summary>
    public static bool AreResident(nint address, nint length)
    {
        const int PagesAtOnce = 256;
        int pageBytes = Environment.SystemPageSize;
        byte* pages = stackalloc byte[PagesAtOnce];
        for (nint done = 0; done < length; done += PagesAtOnce * pageBytes)
        {
            nint bytes = Math.Min(length - done, PagesAtOnce * pageBytes);
            if (ResidentPages(address + done, bytes, pages) != 0) return false;
            for (int page = 0; (nint)page * pageBytes < bytes; page++)
            {
                if ((pages[page] & 1) == 0) return false;
            }
        }

        return true;
    }

    // Emulators accept every advice and ignore it, so the call must also be seen to fail.
    private static bool CanPopulate(int protection)
    {
        nint page = OrZero(MapWithoutFile(0, Environment.SystemPageSize, protection, PrivateAnonymous, -1, 0));
        if (page == 0) return false;

        bool isPopulated = TryPopulate(page, Environment.SystemPageSize);
        Unmap(page, Environment.SystemPageSize);
        return isPopulated;
    }

    private static nint OrZero(nint address) => address == -1 ? 0 : address;

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nint length, int protection, int flags, SafeFileHandle file, long position);

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint MapWithoutFile(nint address, nint length, int protection, int flags, int file, long position);

    [LibraryImport("libc", EntryPoint = "mremap")]
    private static partial nint Remap(nint address, nint length, nint newLength, int flags, nint newAddress);

    [LibraryImport("libc", EntryPoint = "munmap")]
    private static partial int UnmapRange(nint address, nint length);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nint address, nint length, int advice);

    [LibraryImport("libc", EntryPoint = "mincore")]
    private static partial int ResidentPages(nint address, nint length, byte* pages);

    [LibraryImport("libc", EntryPoint = "fstatfs")]
    private static partial int FileSystemOf(SafeFileHandle file, long* status);
}
