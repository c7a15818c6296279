using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The mappings of one file: windows of a few megabytes, so that a reader of a large file keeps little of it mapped. Any thread may call
/// <see cref="TryAcquire"/>; the other methods are called under the file's lock.
/// </summary>
internal sealed class FileMappings(MappingBudget budget)
{
    private const int WindowBytes = 4 * 1024 * 1024;

    // A read of the usual size that begins in a window also ends in it.
    private const int OverlapBytes = 1024 * 1024;

    // A multiple of every page size.
    private const int GranuleBytes = 64 * 1024;
    private const int ReadBytesMax = 16 * 1024 * 1024;
    private const int KeptMax = 4;

    // Oldest first. An evicted mapping stays here while a reader holds it, because a truncation must find it.
    private volatile Mapping[] _all = [];

    /// <summary>A mapping that has the range, with its lease acquired; null when there is none.</summary>
    public Mapping? TryAcquire(int position, int length)
    {
        foreach (Mapping mapping in _all)
        {
            if (mapping.TryAcquire(position, length)) return mapping;
        }

        return null;
    }

    /// <summary>Maps the window of a range and acquires its lease; null when that is not possible.</summary>
    public Mapping? TryAdd(SafeFileHandle file, int fileLength, int position, int length)
    {
        if (length > ReadBytesMax) return null;
        if (_all.Count(static mapping => mapping.IsKept) >= KeptMax) Array.Find(_all, static mapping => mapping.IsKept)?.Evict();

        // A short file takes little of the budget, and has room to double.
        int start = position - (position % WindowBytes);
        long wanted = Math.Max(Math.Min(WindowBytes + OverlapBytes, 2L * (fileLength - start)), (long)position - start + length);
        if (budget.TryMap(file, start, (int)((wanted + GranuleBytes - 1) / GranuleBytes * GranuleBytes)) is not { } added) return null;

        _all = [.. _all.Where(static mapping => !mapping.IsUnmapped), added];
        return added.TryAcquire(position, length) ? added : null;
    }

    /// <summary>Leaves no mapping that shows the file from a position on.</summary>
    /// <exception cref="IOException">One is left, and the file must not shrink.</exception>
    public void DetachFrom(SafeFileHandle file, int position)
    {
        foreach (Mapping mapping in _all)
        {
            if (mapping.End > position) mapping.Detach(file);
        }
    }

    public void EvictAll()
    {
        Array.ForEach(_all, static mapping => mapping.Evict());
        _all = Array.FindAll(_all, static mapping => !mapping.IsUnmapped);
    }
}
