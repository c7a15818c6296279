using System.Runtime.InteropServices;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>CPU time of a process in the kernel's own nanoseconds, threads that have ended included.</summary>
internal static partial class ProcessCpu
{
    private const int ThreadClock = 3;

    /// <summary>Milliseconds so far.</summary>
    public static double Ms(int pid)
    {
        int failed = CpuClockOf(pid, out int clock);
        if (failed != 0 || ReadClock(clock, out TimeSpec time) != 0) throw new IOException($"no CPU clock of process {pid}");
        return Ms(time);
    }

    /// <summary>Milliseconds of the calling thread so far.</summary>
    public static double ThreadMs() =>
        ReadClock(ThreadClock, out TimeSpec time) == 0 ? Ms(time) : throw new IOException("no CPU clock of this thread");

    private static double Ms(TimeSpec time) => (time.Seconds * 1e3) + (time.Nanoseconds / 1e6);

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int CpuClockOf(int pid, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ReadClock(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
