using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>What a read through a mapping is for.</summary>
public enum MappedContent
{
    /// <summary>Records, which are mapped only when there are many.</summary>
    Records,

    /// <summary>A block of an index, of which a search touches a few bytes.</summary>
    Index,
}

/// <summary>
/// The bytes of one segment or index; the file ends where they end. Writes and truncation come from one thread at a time (the log's lock);
/// reads are concurrent and ask only for bytes that were published after <see cref="Write"/>.
/// </summary>
public interface ISegmentFile : IDisposable
{
    string Path { get; }

    int FileLength { get; }

    /// <summary>Writes <paramref name="head"/>, and <paramref name="rest"/> behind it.</summary>
    /// <exception cref="DiskFullException">There is no room; the file is as it was.</exception>
    void Write(int position, ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest);

    /// <summary>Copies bytes out; returns fewer at the end of the file, and none once it is closed for good.</summary>
    int ReadInto(int position, Span<byte> destination);

    /// <summary>Fills the destination without waiting for the device or opening the file; false when that is not possible.</summary>
    bool TryReadCached(int position, Span<byte> destination);

    /// <summary>
    /// The bytes in place, without waiting for the device or opening the file. Null when the caller has to read them by a call, which also
    /// reports any error.
    /// </summary>
    MappedBytes? TryMap(int position, int length, MappedContent content);

    /// <summary>Whether the file is open and the bytes can be read without waiting for the device; false when that is not known.</summary>
    bool IsCached(int position, int length);

    /// <summary>
    /// Announces that a fetch will check these bytes. False if some are known to be missing from the page cache; for a caller that may
    /// block they are then being loaded.
    /// </summary>
    bool PrepareScan(int position, int length, bool mayBlock) => true;

    /// <summary>Reports where that check has ended. The consumer's next fetch begins near there.</summary>
    void EndScan(int end)
    {
    }

    /// <summary>Keeps the file open for a sender until the lease is disposed; false once it is permanently closed.</summary>
    bool TryHold(out SafeFileHandle file, out SegmentLease lease);

    /// <summary>Makes everything written so far durable.</summary>
    void Flush();

    /// <summary>Advises the system to write the first bytes to the device now. It may block, and never fails.</summary>
    void StartWriteBack(int length)
    {
    }

    /// <summary>Forgets everything from <paramref name="length"/> on.</summary>
    void Truncate(int length);

    /// <summary>Closes the descriptor if it is not in use; it is reopened on the next use.</summary>
    void CloseDescriptor();

    /// <summary>Runs the rename while the file cannot be opened by its old name.</summary>
    void Move(string path, Action rename);
}
