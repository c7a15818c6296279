using System.Globalization;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Keeps the program and its libraries in memory once the node is busy. They share the page cache with the records, which push out code
/// that runs rarely. A thread that then waits for a busy disk to read its code holds up garbage collections, and so every request.
/// </summary>
internal sealed partial class ResidentCode
{
    private const double BusyShareOfCore = 0.1;

    // A library may be loaded at any time.
    private const int RoundsPerSearch = 12;
    private const int PopulateRead = 22;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private TimeSpan _cpu = Environment.CpuUsage.TotalTime;

    // What RLIMIT_MEMLOCK has left over.
    private List<Mapping> _unlocked = [];
    private int _busyRounds;

    /// <summary>Watches the load until the process ends.</summary>
    public static void Watch(TimeProvider time)
    {
        if (!OperatingSystem.IsLinux() || !MemoryPlan.OfProcess.KeepsCodeResident) return;

        // Without a free descriptor the mappings cannot be read, and a later round retries.
        RepeatedWork.Every(new("resident code"), Interval, new ResidentCode().KeepIfBusy, report: static _ => { }, time)
            .Start(Interval);
    }

    /// <summary>The read-only mappings of the files that have code, from the lines of /proc/self/maps.</summary>
    internal static List<Mapping> FindMappings(string[] lines)
    {
        string[][] ofFiles =
        [
            .. lines.Select(static line => line.Split(' ', 6, StringSplitOptions.TrimEntries))
                .Where(static fields => fields is [_, "r--p" or "r-xp", _, _, _, ['/', ..]]),
        ];
        HashSet<string> programs = [.. from fields in ofFiles where fields[1] == "r-xp" select fields[5]];
        return
        [
            .. from fields in ofFiles
               where programs.Contains(fields[5])
               let bounds = fields[0].Split('-')
               select new Mapping(Parse(bounds[0]), Parse(bounds[1]) - Parse(bounds[0])),
        ];

        static nuint Parse(string address) => nuint.Parse(address, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    private void KeepIfBusy()
    {
        TimeSpan before = _cpu;
        _cpu = Environment.CpuUsage.TotalTime;
        if (_cpu - before < Interval * BusyShareOfCore) return;
        if (_busyRounds++ % RoundsPerSearch == 0)
        {
            _unlocked = FindMappings(File.ReadAllLines("/proc/self/maps")).FindAll(static each => LockPages(each.Start, each.Length) != 0);
        }

        // This reads what is missing, and marks the rest as recently used. A kernel before 5.14 refuses it.
        foreach (Mapping each in _unlocked) _ = Advise(each.Start, each.Length, PopulateRead);
    }

    [LibraryImport("libc", EntryPoint = "mlock")]
    private static partial int LockPages(nuint start, nuint length);

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint start, nuint length, int advice);

    internal sealed record Mapping(nuint Start, nuint Length);
}
