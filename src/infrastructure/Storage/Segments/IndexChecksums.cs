using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// OFFSET.crc.deleted: the CRC-32C of each index file of a segment, and of the last time entry, which is also read alone. 0 stands for
/// none. An index that does not match is rebuilt from the segment, so a stale or damaged checksum costs only time. The base offset of
/// the next segment follows, with a checksum of its own, and for a segment that has replaced others the number of offsets that it spans.
/// </summary>
internal readonly record struct IndexChecksums(uint Offsets, uint Times, uint LastTime, uint Transactions)
{
    private const int ChecksumBytes = 16;
    private const int FileBytes = ChecksumBytes + sizeof(long) + sizeof(uint);
    private const int LongFileBytes = FileBytes + sizeof(uint);

    /// <inheritdoc cref="Segment.SuccessorOffset"/>
    public long SuccessorOffset { get; init; }

    /// <inheritdoc cref="Segment.OffsetCountOfReplacement"/>
    public uint? OffsetCount { get; init; }

    public static bool Matches(uint stored, uint computed) => stored == 0 || stored == computed;

    /// <summary>The checksums; none when the file is missing or torn.</summary>
    public static IndexChecksums Read(IFileStore store, Segment segment) => Read(store, segment.PathOf(SegmentName.ChecksumSuffix));

    public static IndexChecksums Read(IFileStore store, string path)
    {
        if (store.ReadAll(path) is not { Length: ChecksumBytes or FileBytes or LongFileBytes } bytes) return default;
        ReadOnlySpan<byte> successor = bytes.Length >= FileBytes ? bytes.AsSpan(ChecksumBytes, sizeof(long)) : [];
        bool isIntact = !successor.IsEmpty && Crc32C.Compute(successor) == At(ChecksumBytes + sizeof(long));
        return new(At(0), At(4), At(8), At(12))
        {
            SuccessorOffset = isIntact ? BinaryPrimitives.ReadInt64BigEndian(successor) : 0,
            OffsetCount = bytes.Length == LongFileBytes ? At(FileBytes) : null,
        };

        uint At(int position) => BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(position));
    }

    /// <summary>
    /// Checks a transaction index at a start. One that Apache Kafka or an earlier release wrote gets its checksum now,
    /// because no batch confirms its entries.
    /// </summary>
    public bool AcceptTransactions(IFileStore store, Segment segment, TransactionIndex index)
    {
        if (Transactions != 0 || index.Count == 0) return Matches(Transactions, index.Checksum);

        try
        {
            (this with { Transactions = index.Checksum }).Write(SyncedWrites.Unsynced(store), segment);
        }
        catch (DiskFullException)
        {
            // The next start tries again.
        }

        return true;
    }

    public void Write(SyncedWrites writes, Segment segment)
    {
        Span<byte> bytes = stackalloc byte[OffsetCount is null ? FileBytes : LongFileBytes];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Offsets);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[4..], Times);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[8..], LastTime);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[12..], Transactions);
        BinaryPrimitives.WriteInt64BigEndian(bytes[ChecksumBytes..], SuccessorOffset);
        uint ofSuccessor = Crc32C.Compute(bytes.Slice(ChecksumBytes, sizeof(long)));
        BinaryPrimitives.WriteUInt32BigEndian(bytes[(ChecksumBytes + sizeof(long))..], ofSuccessor);
        if (OffsetCount is { } count) BinaryPrimitives.WriteUInt32BigEndian(bytes[FileBytes..], count);
        writes.Write(segment.PathOf(SegmentName.ChecksumSuffix), bytes);
    }
}
