using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>Copies bytes of a segment file; returns fewer when the file ends before.</summary>
internal delegate int SegmentBytesReader(int position, Span<byte> destination);

/// <inheritdoc cref="ISegmentFile.TryMap"/>
internal delegate MappedBytes? SegmentBytesMapper(int position, int length);

/// <summary>
/// The first <paramref name="length"/> bytes of a segment file, seen through a window that moves from front to back. The window is a
/// mapping where <paramref name="map"/> offers one, and otherwise a buffer that <paramref name="read"/> fills.
/// </summary>
internal sealed class ScanBuffer(SegmentBytesReader read, int length, SegmentBytesMapper? map = null) : IDisposable
{
    private const int BufferBytes = 1024 * 1024;

    private byte[] _buffer = [];
    private MappedBytes? _mapped;
    private int _from;
    private int _filled;

    public int Length => length;

    /// <summary>Bytes from here on are read only when they are asked for.</summary>
    public int ReadAheadEnd { get; set; } = int.MaxValue;

    /// <summary>The size of a window that is a buffer, unless more is asked for.</summary>
    public int WindowBytes { get; set; } = BufferBytes;

    /// <summary>Some bytes, valid until the next call; fewer when the file ends before.</summary>
    public ReadOnlySpan<byte> At(int position, int count)
    {
        count = Math.Min(count, length - position);
        if (TryGet(position, count, out ReadOnlySpan<byte> bytes)) return bytes;

        int ahead = Math.Min(length, ReadAheadEnd) - position;
        int wanted = Math.Max(count, Math.Min(WindowBytes, ahead));

        // The beginning of a batch that reaches beyond the window is not read again.
        bool overlaps = _mapped is null && position >= _from && position - _from < _filled;
        ReadOnlySpan<byte> kept = overlaps ? _buffer.AsSpan((position - _from).._filled) : [];
        ReleaseMapping();
        _mapped = map?.Invoke(position, Math.Max(count, Math.Min(BufferBytes, ahead)));
        _from = position;
        _filled = _mapped?.Length ?? 0;
        if (_mapped is not null && TryGet(position, count, out bytes)) return bytes;

        ReleaseMapping();
        byte[] buffer = wanted > _buffer.Length ? BufferPool.OfProcess.Rent(wanted) : _buffer;
        kept.CopyTo(buffer);
        if (buffer != _buffer) Dispose();
        (_buffer, _from) = (buffer, position);
        _filled = kept.Length + read(position + kept.Length, buffer.AsSpan(kept.Length..wanted));
        return _buffer.AsSpan(0, Math.Min(count, _filled));
    }

    /// <summary>All that the window has from a position on, valid until the next call or wait. It may be empty.</summary>
    public ReadOnlySpan<byte> HeldFrom(int position) =>
        position - _from < _filled && TryGet(position, _filled - (position - _from), out ReadOnlySpan<byte> bytes) ? bytes : [];

    /// <summary>The header at a position, without moving the buffer. False when no batch that ends within the file begins there.</summary>
    public bool TryPeek(int position, out BatchHeader header, out int leaderEpoch)
    {
        int count = Math.Min(BatchHeader.BytesMax, length - position);
        Span<byte> copy = stackalloc byte[BatchHeader.BytesMax];
        ReadOnlySpan<byte> bytes = TryGet(position, count, out ReadOnlySpan<byte> held) ? held : copy[..read(position, copy[..count])];
        bool isBatch = BatchHeader.TryParse(bytes, out header) && header.SizeInBytes <= length - position;
        bool hasEpoch = isBatch && bytes[RecordBatchLayout.Magic] == 2;
        leaderEpoch = hasEpoch ? BinaryPrimitives.ReadInt32BigEndian(bytes[RecordBatchLayout.PartitionLeaderEpoch..]) : -1;
        return isBatch;
    }

    /// <summary>The batch at a position, valid until the next call; false when its checksum is wrong.</summary>
    public bool TryReadIntact(int position, int size, out RecordBatchView batch)
    {
        batch = default;

        // A damaged length must not make the buffer as large as the file.
        if (size > BufferBytes && StoredChecksum(position) is { } stored
            && AppendChecksum(0, position + RecordBatchLayout.Attributes, position + size) != stored)
        {
            return false;
        }

        return RecordBatchView.TryRead(At(position, size), out batch) == RecordBatchStatus.Ok && batch.IsCrcValid();
    }

    /// <summary>The checksum in the header at a position; null when it is no header of magic 2.</summary>
    public uint? StoredChecksum(int position)
        => At(position, BatchHeader.BytesMax) is { Length: BatchHeader.BytesMax } header && header[RecordBatchLayout.Magic] == 2
            ? BinaryPrimitives.ReadUInt32BigEndian(header[RecordBatchLayout.Crc..])
            : null;

    /// <summary>Continues a CRC-32C over the bytes from one position up to another.</summary>
    public uint AppendChecksum(uint checksum, int from, int to)
    {
        while (from < to && At(from, Math.Min(BufferBytes, to - from)) is { IsEmpty: false } bytes)
        {
            checksum = Crc32C.Append(checksum, bytes);
            from += bytes.Length;
        }

        return checksum;
    }

    /// <summary>Whether only zeros follow a position: space that was allocated and never written.</summary>
    public bool IsZeroFrom(int position)
    {
        while (position < length && At(position, BufferBytes) is { IsEmpty: false } bytes)
        {
            if (bytes.ContainsAnyExcept((byte)0)) return false;
            position += bytes.Length;
        }

        return true;
    }

    /// <summary>Whether the file ends inside the batch that begins at a position with an offset, as after a kill during a write.</summary>
    public bool IsTornBatch(int position, long baseOffset)
    {
        ReadOnlySpan<byte> header = At(position, BatchHeader.BytesMax);
        if (header.Length < BatchHeader.BytesMax) return true;

        long end = (long)position + RecordBatchLayout.Overhead + BinaryPrimitives.ReadInt32BigEndian(header[RecordBatchLayout.Length..]);

        // A whole batch whose length field was damaged upwards looks the same, but its checksum is right.
        return BinaryPrimitives.ReadInt64BigEndian(header) == baseOffset && end > length && StoredChecksum(position) is { } stored
            && stored != AppendChecksum(0, position + RecordBatchLayout.Attributes, length);
    }

    public void Dispose()
    {
        ReleaseMapping();
        if (_buffer.Length > 0)
        {
            BufferPool.OfProcess.Return(_buffer);
        }

        _buffer = [];
        _from = 0;
        _filled = 0;
    }

    private bool TryGet(int position, int count, out ReadOnlySpan<byte> bytes)
    {
        ReadOnlySpan<byte> window = _buffer;
        bool isHeld = position >= _from && count <= _filled - (position - _from) && (_mapped is null || _mapped.TryGetSpan(out window));
        bytes = isHeld ? window.Slice(position - _from, count) : default;
        return isHeld;
    }

    private void ReleaseMapping()
    {
        _mapped?.Dispose();
        _mapped = null;
        _filled = 0;
    }
}
