using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Threading;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Bounds the mappings of a process in number and bytes, and unmaps those that are idle. A read for which there is no room uses system
/// calls. Mapped pages count as resident memory of the process, so the bound of bytes is also the most that they add to it. Thread-safe.
/// </summary>
/// <param name="countMax">How many mappings there may be.</param>
/// <param name="bytesMax">How many bytes they may have together.</param>
/// <param name="time">Runs <see cref="EvictIdle"/> while there are mappings.</param>
public sealed class MappingBudget(int countMax, long bytesMax, TimeProvider time)
{
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<Mapping> _mappings = [];
    private int _count;
    private long _bytes;
    private ITimer? _timer;

    /// <summary>Shared by all nodes of a process, as vm.max_map_count is; its default is 65,530.</summary>
    public static MappingBudget OfProcess { get; } = new(4_096, MemoryPlan.OfProcess.MappingBytes, TimeProvider.System);

    /// <summary>Fewer bytes of records are read faster by a call, which costs less than entering their pages in the page tables.</summary>
    public int RecordBytesMin { get; init; } = 128 * 1024;

    /// <summary>How many mappings there are now.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>How many bytes are mapped now.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Evicts the mappings that were not used since the last call.</summary>
    internal void EvictIdle()
    {
        Mapping[] all;
        lock (_gate)
        {
            all = [.. _mappings];
            if (all.Length == 0)
            {
                _timer?.Dispose();
                _timer = null;
            }
        }

        foreach (Mapping mapping in all)
        {
            if (!mapping.TakeUsed()) mapping.Evict();
        }
    }

    /// <summary>Maps a range that begins at a page; null when there is no room or the system refuses.</summary>
    internal Mapping? TryMap(SafeFileHandle file, long start, int length)
    {
        lock (_gate)
        {
            if (_count >= countMax || _bytes + length > bytesMax) return null;
            _count++;
            _bytes += length;
        }

        nint address = NativeMapping.MapFile(file, start, length);
        lock (_gate)
        {
            if (address == 0)
            {
                _count--;
                _bytes -= length;
                return null;
            }

            Mapping mapping = new(address, start, length, this);
            _mappings.Add(mapping);
            _timer ??= Supervisor.None.StartTimer(time, EvictIdle, IdlePeriod, IdlePeriod);
            return mapping;
        }
    }

    internal void Unmapped(Mapping mapping)
    {
        lock (_gate)
        {
            _mappings.Remove(mapping);
            _count--;
            _bytes -= mapping.Length;
        }
    }
}
