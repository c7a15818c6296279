using System.IO.Compression;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Reads consecutive gzip members. Trailing bytes that do not begin a member are ignored.</summary>
internal sealed class GzipDecompressor : Decompressor
{
    private const int HeaderBytes = 10;

    private readonly SourceStream _source = new();
    private readonly GZipStream _gzip;
    private bool _started;

    internal GzipDecompressor() => _gzip = new GZipStream(_source, CompressionMode.Decompress, leaveOpen: true);

    private static ReadOnlySpan<byte> Magic => [0x1F, 0x8B, 0x08];

    public override unsafe int Read(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        if (!_started && source.IsEmpty) throw new RecordFormatException("The gzip stream ends early.");
        _started = true;
        fixed (byte* start = source)
        {
            _source.Open(start, source.Length);
            try
            {
                return _gzip.Read(destination);
            }
            catch (InvalidDataException cause)
            {
                throw new RecordFormatException("The gzip stream is malformed or ends early.", cause);
            }
            finally
            {
                _source.Close();
            }
        }
    }

    internal override void RequireWhole(ReadOnlySpan<byte> source)
    {
        if (!HasEnded() && !IsWhole(WithoutCutHeader(source))) throw new RecordFormatException("The gzip stream ends early.");
    }

    protected override void Dispose(bool disposing) => _gzip.Dispose();

    // To Java, a further member that ends within its header is only trailing bytes. Empty if the source does not end so.
    private static ReadOnlySpan<byte> WithoutCutHeader(ReadOnlySpan<byte> source)
    {
        for (int start = Math.Max(0, source.Length - HeaderBytes + 1); start < source.Length; start++)
        {
            if (source[start..].StartsWith(Magic) || Magic.StartsWith(source[start..])) return source[..start];
        }

        return [];
    }

    private static bool IsWhole(ReadOnlySpan<byte> source)
    {
        if (source.IsEmpty) return false;
        using GzipDecompressor reader = new();
        Span<byte> discarded = stackalloc byte[4096];
        while (reader.Read(source, discarded) > 0) continue;
        return reader.HasEnded();
    }

    // GZipStream reports a cut stream only under a switch for the whole process, so it is offered one more byte. Behind a whole member, it
    // leaves that byte unused and reads no further. Within one, it fails, has more content, or asks for the next byte.
    private bool HasEnded()
    {
        _source.AppendZero();
        try
        {
            return _gzip.Read(stackalloc byte[1]) == 0 && !_source.IsExhausted;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>Lends the pinned source to the inflater for one call and remembers how far it read.</summary>
    private sealed unsafe class SourceStream : Stream
    {
        private byte* _start;
        private int _length;
        private int _position;
        private bool _hasZero;

        /// <summary>Whether the inflater has asked for a byte that is not there.</summary>
        internal bool IsExhausted { get; private set; }

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            if (_hasZero)
            {
                _hasZero = false;
                buffer[0] = 0;
                return 1;
            }

            int count = Math.Min(buffer.Length, _length - _position);
            IsExhausted = count == 0;
            new ReadOnlySpan<byte>(_start + _position, count).CopyTo(buffer);
            _position += count;
            return count;
        }

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        internal void Open(byte* start, int length)
        {
            _start = start;
            _length = length;
        }

        internal void AppendZero() => (_hasZero, IsExhausted) = (true, false);

        internal new void Close()
        {
            _start = null;
            _length = _position;
        }
    }
}
