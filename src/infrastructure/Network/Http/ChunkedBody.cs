using System.Buffers;
using System.Globalization;

namespace KafkaCompatBroker.Http;

/// <summary>
/// Finds the end of a body in chunked encoding (RFC 9112, 7.1) while it arrives. Every line must end with CRLF and have no other control
/// characters, so that a proxy cannot see other chunks. Extensions and trailers are ignored.
/// </summary>
internal sealed class ChunkedBody
{
    private const int LineBytesMax = 1024;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdefABCDEF"u8);

    // Everything before this offset has been checked.
    private int _offset;
    private int _dataBytes;
    private Part _expected;

    private enum Part
    {
        Size,
        EndOfData,
        Trailer,
    }

    /// <summary>The encoded length, once <see cref="Advance"/> has returned <see cref="ChunkStatus.Complete"/>.</summary>
    public int EncodedBytes => _offset;

    private static ReadOnlySpan<byte> LineEnd => "\r\n"u8;

    /// <summary>Checks the bytes that have arrived since the last call.</summary>
    /// <param name="encoded">All bytes after the head of the request.</param>
    public ChunkStatus Advance(ReadOnlySequence<byte> encoded)
    {
        while (_offset < encoded.Length)
        {
            SequenceReader<byte> window = new(encoded.Slice(_offset, Math.Min(encoded.Length - _offset, LineBytesMax)));
            if (!window.TryReadTo(out ReadOnlySpan<byte> line, LineEnd))
            {
                return window.Length == LineBytesMax ? ChunkStatus.Malformed : ChunkStatus.Incomplete;
            }

            _offset += (int)window.Consumed;
            if (_offset - _dataBytes > HttpLimits.ChunkFramingBytesMax) return ChunkStatus.TooLarge;
            if (ReadLine(line) is not ChunkStatus.Incomplete and var status) return status;
        }

        return ChunkStatus.Incomplete;
    }

    /// <summary>Joins the chunks of a complete body.</summary>
    public byte[] Decode(ReadOnlySequence<byte> encoded)
    {
        byte[] body = new byte[_dataBytes];
        SequenceReader<byte> reader = new(encoded);
        for (int written = 0; written < body.Length;)
        {
            reader.TryReadTo(out ReadOnlySpan<byte> line, LineEnd);
            int size = (int)SizeOf(line)!;
            reader.TryCopyTo(body.AsSpan(written, size));
            reader.Advance(size + LineEnd.Length);
            written += size;
        }

        return body;
    }

    private ChunkStatus ReadLine(ReadOnlySpan<byte> line)
    {
        if (line.ContainsAnyInRange((byte)0, (byte)(' ' - 1))) return ChunkStatus.Malformed;
        if (_expected == Part.Trailer)
        {
            return line.IsEmpty ? ChunkStatus.Complete : line.IndexOf((byte)':') > 0 ? ChunkStatus.Incomplete : ChunkStatus.Malformed;
        }

        if (_expected == Part.EndOfData)
        {
            _expected = Part.Size;
            return line.IsEmpty ? ChunkStatus.Incomplete : ChunkStatus.Malformed;
        }

        if (SizeOf(line) is not { } size) return ChunkStatus.Malformed;
        if (size > (ulong)(HttpLimits.BodyBytesMax - _dataBytes)) return ChunkStatus.TooLarge;
        _dataBytes += (int)size;
        _offset += (int)size;
        _expected = size == 0 ? Part.Trailer : Part.EndOfData;
        return ChunkStatus.Incomplete;
    }

    private static ulong? SizeOf(ReadOnlySpan<byte> line)
    {
        ReadOnlySpan<byte> digits = line.IndexOf((byte)';') is >= 0 and var extension ? line[..extension] : line;
        return !digits.ContainsAnyExcept(HexDigits)
            && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong size) ? size : null;
    }
}

/// <summary>What <see cref="ChunkedBody"/> has found so far.</summary>
internal enum ChunkStatus
{
    Incomplete,
    Complete,
    Malformed,
    TooLarge,
}
