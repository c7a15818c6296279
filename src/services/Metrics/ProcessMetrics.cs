using System.Globalization;
using static KafkaCompatBroker.Metrics.Metric;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// The process, under the names that exporters give it. Memory, garbage collection and threads of .NET stand under the names of a JVM,
/// too: dashboards and alerts for Kafka ask for those. Not by the class Process: what that leaves to finalizers adds megabytes.
/// </summary>
internal sealed class ProcessMetrics(TimeProvider time) : IMetricsSource
{
    private readonly DateTimeOffset _started = time.GetUtcNow();
    private int _threadsMax;

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        writer.Add(Counter("process_cpu_seconds_total", "CPU time of the process."), Environment.CpuUsage.TotalTime.TotalSeconds);
        writer.Add(
            Gauge("process_start_time_seconds", "When the node started, in seconds since 1970."),
            _started.ToUnixTimeMilliseconds() / 1000.0);
        long residentBytes = Environment.WorkingSet;
        writer.Add(Gauge("process_resident_memory_bytes", "Resident memory (RSS) of the process."), residentBytes);

        // Shortly after a collection the runtime's own estimate can be far too low, even negative.
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        long heapBytes = Math.Max(GC.GetTotalMemory(forceFullCollection: false), memory.HeapSizeBytes - memory.FragmentedBytes);
        writer.Add(Gauge("dotnet_total_memory_bytes", "Bytes in use on the .NET heap."), heapBytes);
        writer.Add(Counter("dotnet_gc_allocated_bytes_total", "Total bytes allocated on the .NET heap."), GC.GetTotalAllocatedBytes());
        writer.Add(Counter("dotnet_monitor_lock_contentions_total", "Times that a thread waited for a lock."), Monitor.LockContentionCount);
        if (OperatingSystem.IsLinux()) AddOfLinux(writer);
        if (writer.Config.HasJvmNames) AddMemory(writer, memory, heapBytes, residentBytes);
        return ValueTask.CompletedTask;
    }

    private void AddOfLinux(MetricsWriter writer)
    {
        Metric open = Gauge("process_open_fds", "Open files and sockets.");
        if (writer.Wants(open)) writer.Add(open, Directory.EnumerateFileSystemEntries("/proc/self/fd").Count());
        Add(Gauge("process_virtual_memory_bytes", "Virtual memory of the process."), "/proc/self/status", "VmSize:", unit: 1024);
        Add(Gauge("process_max_fds", "Limit on open file descriptors."), "/proc/self/limits", "Max open files");
        Add(BeanType.Server.Gauge("linux-disk-read-bytes", "Bytes read from disks."), "/proc/self/io", "read_bytes:");
        Add(BeanType.Server.Gauge("linux-disk-write-bytes", "Bytes written to disks."), "/proc/self/io", "write_bytes:");
        if (writer.Config.HasJvmNames)
        {
            Add(Gauge("java_lang_operatingsystem_systemloadaverage", "System load average over the last minute."), "/proc/loadavg", "");
            AddThreads(writer);
        }

        void Add(Metric metric, string file, string words, int unit = 1)
        {
            if (writer.Wants(metric) && NumberIn(file, words) is { } value) writer.Add(metric, value * unit);
        }
    }

    private static void AddMemory(MetricsWriter writer, GCMemoryInfo memory, long heapBytes, long residentBytes)
    {
        long committedBytes = Math.Max(memory.TotalCommittedBytes, heapBytes);
        long otherBytes = Math.Max(0, residentBytes - committedBytes);
        Add("used", "Memory in use, on the .NET heap and outside it.", heapBytes, otherBytes);
        Add("committed", "Memory that the .NET runtime has committed.", committedBytes, otherBytes);
        Add("max", "Memory limit, shared by the .NET heap and native memory.",
            memory.TotalAvailableMemoryBytes, memory.TotalAvailableMemoryBytes);
        Metric collections = new("jvm_gc_collection_seconds", MetricKind.Summary, "Pauses for .NET garbage collection.");
        writer.AddPart(collections, "_sum", GC.GetTotalPauseDuration().TotalSeconds, ("gc", "dotnet"));
        writer.AddPart(collections, "_count", GC.CollectionCount(0), ("gc", "dotnet"));

        // The JMX exporter changed these names with its version 1, and dashboards mix both.
        void Add(string what, string help, long heap, long nonHeap)
        {
            foreach (string name in (string[])[$"jvm_memory_{what}_bytes", $"jvm_memory_bytes_{what}"])
            {
                writer.Add(Gauge(name, help), heap, ("area", "heap"));
                writer.Add(Gauge(name, help), nonHeap, ("area", "nonheap"));
            }
        }
    }

    private void AddThreads(MetricsWriter writer)
    {
        List<string> threads =
        [
            .. Directory.EnumerateDirectories("/proc/self/task").Select(static thread => WordIn($"{thread}/status", "State:"))
                .OfType<string>(),
        ];
        _threadsMax = Math.Max(_threadsMax, threads.Count);
        int running = threads.Count(static state => state == "R");
        writer.Add(Gauge("jvm_threads_current", "Threads of the process."), threads.Count);
        writer.Add(Gauge("jvm_threads_daemon", "Threads other than the main thread."), threads.Count - 1);
        writer.Add(Gauge("jvm_threads_peak", "Highest thread count seen by a scrape."), _threadsMax);
        Metric states = Gauge("jvm_threads_state", "Running and waiting threads.");
        writer.Add(states, running, ("state", "RUNNABLE"));
        writer.Add(states, threads.Count - running, ("state", "WAITING"));
    }

    // None where the line says "unlimited".
    private static double? NumberIn(string file, string words) =>
        double.TryParse(WordIn(file, words), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double value) ? value : null;

    // The first word after a prefix; none when no line begins with it.
    private static string? WordIn(string file, string words)
    {
        try
        {
            using StreamReader lines = new(file, new FileStreamOptions { BufferSize = 0 });
            while (lines.ReadLine() is { } line)
            {
                if (line.StartsWith(words, StringComparison.Ordinal)) return line[words.Length..].TrimStart().Split(' ')[0];
            }

            return null;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // A container may hide it, and threads end.
            return null;
        }
    }
}
