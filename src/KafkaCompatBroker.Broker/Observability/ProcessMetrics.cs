using System.Diagnostics;
using System.Globalization;
using static KafkaCompatBroker.Broker.Observability.Metric;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>
/// The process, under the names that exporters give it. Memory, garbage collection and threads of .NET stand under the names of a JVM,
/// too: dashboards and alerts for Kafka ask for those.
/// </summary>
internal sealed class ProcessMetrics : IMetricsSource
{
    private int _threadsMax;
    private double? _startedSeconds;

    public bool? IsOfBroker => null;

    public ValueTask WriteAsync(MetricsWriter writer)
    {
        using Process process = Process.GetCurrentProcess();
        _startedSeconds ??= new DateTimeOffset(process.StartTime).ToUnixTimeMilliseconds() / 1000.0;
        writer.Add(Counter("process_cpu_seconds_total", "Processor time of the process."), Environment.CpuUsage.TotalTime.TotalSeconds);
        writer.Add(Gauge("process_start_time_seconds", "When the process started, in seconds since 1970."), _startedSeconds.Value);
        writer.Add(Gauge("process_resident_memory_bytes", "Memory that the process occupies."), process.WorkingSet64);
        writer.Add(Gauge("process_virtual_memory_bytes", "Addresses that the process uses."), process.VirtualMemorySize64);
        long heapBytes = GC.GetTotalMemory(forceFullCollection: false);
        writer.Add(Gauge("dotnet_total_memory_bytes", "Bytes in use on the heap of .NET."), heapBytes);
        if (OperatingSystem.IsLinux())
            AddOfLinux(writer);
        if (writer.Config.HasJvmNames)
        {
            AddMemory(writer, heapBytes, process.WorkingSet64);
            AddThreads(writer, process.Threads);
        }

        return ValueTask.CompletedTask;
    }

    private static void AddOfLinux(MetricsWriter writer)
    {
        Metric open = Gauge("process_open_fds", "Open files and sockets.");
        if (writer.Wants(open))
            writer.Add(open, Directory.EnumerateFileSystemEntries("/proc/self/fd").Count());
        Add(Gauge("process_max_fds", "Most files and sockets that may be open."), "/proc/self/limits", "Max open files");
        Add(BeanType.Server.Gauge("linux-disk-read-bytes", "Bytes read from disks."), "/proc/self/io", "read_bytes:");
        Add(BeanType.Server.Gauge("linux-disk-write-bytes", "Bytes written to disks."), "/proc/self/io", "write_bytes:");
        if (writer.Config.HasJvmNames)
            Add(Gauge("java_lang_operatingsystem_systemloadaverage", "Load of the machine in the last minute."), "/proc/loadavg", "");

        void Add(Metric metric, string file, string words)
        {
            if (writer.Wants(metric) && NumberIn(file, words) is { } value)
                writer.Add(metric, value);
        }
    }

    private static void AddMemory(MetricsWriter writer, long heapBytes, long residentBytes)
    {
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        long committedBytes = Math.Max(memory.TotalCommittedBytes, heapBytes);
        long otherBytes = Math.Max(0, residentBytes - committedBytes);
        Add("used", "Memory of .NET that is in use: its heap, and everything else of the process.", heapBytes, otherBytes);
        Add("committed", "Memory of .NET that the system has given.", committedBytes, otherBytes);
        Add("max", "Memory that .NET may take; its heap and the rest share it.",
            memory.TotalAvailableMemoryBytes, memory.TotalAvailableMemoryBytes);
        Metric collections = new("jvm_gc_collection_seconds", MetricKind.Summary, "Pauses for garbage collection of .NET.");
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

    private void AddThreads(MetricsWriter writer, ProcessThreadCollection threads)
    {
        _threadsMax = Math.Max(_threadsMax, threads.Count);
        int running = threads.Cast<ProcessThread>().Count(static thread => thread.ThreadState == System.Diagnostics.ThreadState.Running);
        writer.Add(Gauge("jvm_threads_current", "Threads of the process."), threads.Count);
        writer.Add(Gauge("jvm_threads_daemon", "Threads beside the main one."), threads.Count - 1);
        writer.Add(Gauge("jvm_threads_peak", "Most threads that a reader of the metrics has seen."), _threadsMax);
        writer.Add(Gauge("jvm_threads_deadlocked", "Always 0: .NET does not look for deadlocks."), 0);
        Metric states = Gauge("jvm_threads_state", "Threads that run, and those that wait.");
        writer.Add(states, running, ("state", "RUNNABLE"));
        writer.Add(states, threads.Count - running, ("state", "WAITING"));
    }

    // The first number behind some words; none when there is no such line, or it says "unlimited".
    private static double? NumberIn(string file, string words)
    {
        try
        {
            string? line = File.ReadLines(file).FirstOrDefault(line => line.StartsWith(words, StringComparison.Ordinal));
            string? number = line?[words.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
            return double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double value) ? value : null;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // A container may hide it.
            return null;
        }
    }
}
