using System.Buffers;
using System.Globalization;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>
/// Keeps bytes that leave a log because of damage, as OFFSET.TIME.cut in the directory of the partition. Neither this broker nor Apache
/// Kafka reads or deletes a file with that suffix.
/// </summary>
internal sealed class SetAsideFiles(IFileStore store, ILogger logger, string directory, long wallClockMs)
{
    public const string Suffix = ".cut";

    private const int ChunkBytes = 1024 * 1024;

    /// <summary>Copies a part of a segment durably. A full disk is only logged: it must not keep the log from opening.</summary>
    public void Copy(ISegmentFile file, int position, int endPosition, long firstOffset)
    {
        string path = FreePath(firstOffset);
        try
        {
            CopyTo(Path.GetFileName(path), file.ReadInto, position, endPosition);
            DamageLog.SetAside(logger, endPosition - position, directory, firstOffset, path);
        }
        catch (DiskFullException)
        {
            store.Delete(path);
            DamageLog.NoRoomToSetAside(logger, endPosition - position, directory, firstOffset);
        }
    }

    /// <summary>Copies a part of a segment durably to a file of the partition's directory.</summary>
    /// <exception cref="DiskFullException">There is no room; a part may have been written.</exception>
    public void CopyTo(string fileName, SegmentBytesReader read, int position, int endPosition)
    {
        string path = Path.Combine(directory, fileName);
        using IMemoryOwner<byte> chunk = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        if (position == endPosition) store.WriteFrom(path, 0, []);
        for (long at = position; at < endPosition; at += ChunkBytes)
        {
            Span<byte> bytes = chunk.Memory.Span[..(int)Math.Min(ChunkBytes, endPosition - at)];
            int count = read((int)at, bytes);
            store.WriteFrom(path, at - position, bytes[..count]);
            if (count < bytes.Length) break;
        }

        store.Flush(path);
        store.SyncDirectory(directory);
    }

    /// <summary>Renames the data file of a segment, which is closed by that; the caller syncs the directory.</summary>
    public void Take(Segment segment)
    {
        int length = segment.File.FileLength;
        segment.Dispose();
        if (length > 0)
        {
            string path = FreePath(segment.BaseOffset);
            store.Rename(segment.PathOf(SegmentName.LogSuffix), path);
            DamageLog.SetAside(logger, length, directory, segment.BaseOffset, path);
        }
    }

    private string FreePath(long offset)
    {
        for (long timeMs = wallClockMs; ; timeMs++)
        {
            string path = Path.Combine(directory, SegmentName.Of(offset, "." + timeMs.ToString(CultureInfo.InvariantCulture) + Suffix));
            if (!store.FileExists(path)) return path;
        }
    }
}
