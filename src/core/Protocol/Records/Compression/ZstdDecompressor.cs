using ZstdSharp.Unsafe;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Reads zstd frames one after the other. The context keeps its window between uses unless that is large.</summary>
internal sealed class ZstdDecompressor(ReusePool<ZstdDecompressor> pool, bool isNative) : Decompressor
{
    // The usual levels need 2 MiB of window; larger ones are not worth keeping for the next batch.
    private const int IdleBytesMax = 4 * 1024 * 1024;

    private readonly ZstdDecompressionContext _context = new(isNative);
    private nuint _position;
    private long _expandedBytes;
    private long _heldBytes;
    private bool _inFrame;
    private bool _inUse;

    internal void Start()
    {
        _position = 0;
        _expandedBytes = 0;
        _inFrame = false;
        _inUse = true;
        _context.Reset();
    }

    public override unsafe int Read(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        fixed (byte* from = source, to = destination)
        {
            var input = new ZstdBuffer { Start = from, Size = (nuint)source.Length, Position = _position };
            var output = new ZstdBuffer { Start = to, Size = (nuint)destination.Length };
            while (output.Position == 0)
            {
                if (input.Position == input.Size && !_inFrame) return 0;
                nuint before = input.Position;
                nuint wanted = _context.Decompress(&output, &input);
                if (Methods.ZSTD_isError(wanted))
                {
                    throw new RecordFormatException($"Not zstd: {Methods.ZSTD_getErrorName(wanted)}.");
                }

                _inFrame = wanted != 0;
                if (_inFrame && output.Position == 0 && input.Position == before)
                {
                    throw new RecordFormatException("The zstd frame ends early.");
                }
            }

            // The window is outside the heap, and takes memory only as far as it has been written.
            _expandedBytes += (long)output.Position;
            if (_expandedBytes > DecompressionMemory.UncountedBytesMax)
            {
                DecompressionMemory.OfProcess.Grow(ref _heldBytes, Math.Min(_expandedBytes, (long)_context.Size));
            }

            _position = input.Position;
            return (int)output.Position;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (!_inUse) return;
        _inUse = false;
        DecompressionMemory.OfProcess.Release(ref _heldBytes);
        if (_context.Size > IdleBytesMax || !pool.TryReturn(this)) _context.Dispose();
    }
}
