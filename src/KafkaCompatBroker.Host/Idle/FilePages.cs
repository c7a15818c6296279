using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Host.Idle;

/// <summary>The pages of a file that this process has mapped read-only, in one place.</summary>
internal static partial class FilePages
{
    private const int DontNeed = 4;

    // Bits of an entry of pagemap.
    private const ulong PresentFromFile = 1UL << 63 | 1UL << 61;

    /// <summary>Leaves them to the page cache, from which each returns when it is touched. Does nothing without Linux's /proc.</summary>
    public static void Release(string file)
    {
        try
        {
            using var pagemap = File.OpenHandle("/proc/self/pagemap");

            // The mappings of an executable stand together, before those of segments, which may be thousands.
            foreach (var mapping in File.ReadLines("/proc/self/maps").SkipWhile(line => !IsOfFile(line)).TakeWhile(IsOfFile))
            {
                if (mapping.Split(' ', 3) is [var range, "r--p" or "r-xp", _] && range.Split('-') is [var start, var end])
                    Release(pagemap, PageOf(start), PageOf(end));
            }
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // They stay resident, which harms nothing.
        }

        bool IsOfFile(string mapping) => mapping.Split(' ', 6, StringSplitOptions.TrimEntries)[^1] == file;
    }

    // Read-only is not unchanged: relocations, the runtime's stack cookie and breakpoints are private copies, and would be lost.
    private static void Release(SafeFileHandle pagemap, long firstPage, long endPage)
    {
        var pages = new ulong[endPage - firstPage];
        RandomAccess.Read(pagemap, MemoryMarshal.AsBytes(pages.AsSpan()), firstPage * sizeof(ulong));
        for (var page = 0; page < pages.Length; page++)
        {
            var from = page;
            while (page < pages.Length && (pages[page] & PresentFromFile) == PresentFromFile) page++;
            if (page > from) _ = Advise(BytesOf(firstPage + from), BytesOf(page - from), DontNeed);
        }
    }

    private static long PageOf(string address) =>
        long.Parse(address, NumberStyles.HexNumber, CultureInfo.InvariantCulture) / Environment.SystemPageSize;

    private static nuint BytesOf(long pages) => (nuint)(pages * Environment.SystemPageSize);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint address, nuint length, int advice);
}
