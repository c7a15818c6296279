using System.Runtime.InteropServices;
using ZstdSharp.Unsafe;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Owns a ZSTD_DCtx, of libzstd or of its managed port.</summary>
internal sealed unsafe class ZstdDecompressionContext : SafeHandle
{
    // ZSTD_WINDOWLOG_LIMIT_DEFAULT: frames that want more history than 128 MiB are refused, as Kafka's library does.
    private const int WindowLogMax = 27;

    private readonly bool _isNative;

    public ZstdDecompressionContext(bool isNative)
        : base(0, true)
    {
        _isNative = isNative;
        SetHandle(isNative ? ZstdNative.CreateDecompression() : (nint)Methods.ZSTD_createDCtx());
        if (IsInvalid) throw new InsufficientMemoryException("No memory for a zstd context.");
        if (isNative)
        {
            ZstdNative.SetDecompressionParameter(this, ZstdNative.WindowLogMaxParameter, WindowLogMax);
        }
        else
        {
            Methods.ZSTD_DCtx_setParameter(Managed, (ZSTD_dParameter)ZstdNative.WindowLogMaxParameter, WindowLogMax);
        }
    }

    public override bool IsInvalid => handle == 0;

    /// <summary>The memory that it holds.</summary>
    public nuint Size => _isNative ? ZstdNative.SizeOfDecompression(this) : Methods.ZSTD_sizeof_DCtx(Managed);

    private ZSTD_DCtx_s* Managed => (ZSTD_DCtx_s*)handle;

    /// <summary>Forgets a frame that was not read to its end.</summary>
    public void Reset()
    {
        if (_isNative)
        {
            ZstdNative.ResetDecompression(this, ZstdNative.ResetSession);
        }
        else
        {
            Methods.ZSTD_DCtx_reset(Managed, (ZSTD_ResetDirective)ZstdNative.ResetSession);
        }
    }

    /// <summary>ZSTD_decompressStream.</summary>
    public nuint Decompress(ZstdBuffer* output, ZstdBuffer* input) => _isNative
        ? ZstdNative.Decompress(this, output, input)
        : Methods.ZSTD_decompressStream(Managed, (ZSTD_outBuffer_s*)output, (ZSTD_inBuffer_s*)input);

    protected override bool ReleaseHandle() =>
        (_isNative ? ZstdNative.FreeDecompression(handle) : Methods.ZSTD_freeDCtx(Managed)) == 0;
}

/// <summary>Owns a ZSTD_CCtx, of libzstd or of its managed port.</summary>
internal sealed unsafe class ZstdCompressionContext : SafeHandle
{
    private readonly bool _isNative;

    public ZstdCompressionContext(int level, bool isNative)
        : base(0, true)
    {
        _isNative = isNative;
        SetHandle(isNative ? ZstdNative.CreateCompression() : (nint)Methods.ZSTD_createCCtx());
        if (IsInvalid) throw new InsufficientMemoryException("No memory for a zstd context.");
        if (isNative)
        {
            ZstdNative.SetCompressionParameter(this, ZstdNative.CompressionLevelParameter, level);
        }
        else
        {
            Methods.ZSTD_CCtx_setParameter(Managed, (ZSTD_cParameter)ZstdNative.CompressionLevelParameter, level);
        }
    }

    public override bool IsInvalid => handle == 0;

    private ZSTD_CCtx_s* Managed => (ZSTD_CCtx_s*)handle;

    /// <summary>ZSTD_compressStream2.</summary>
    public nuint Compress(ZstdBuffer* output, ZstdBuffer* input, int endDirective) => _isNative
        ? ZstdNative.Compress(this, output, input, endDirective)
        : Methods.ZSTD_compressStream2(
            Managed, (ZSTD_outBuffer_s*)output, (ZSTD_inBuffer_s*)input, (ZSTD_EndDirective)endDirective);

    protected override bool ReleaseHandle() =>
        (_isNative ? ZstdNative.FreeCompression(handle) : Methods.ZSTD_freeCCtx(Managed)) == 0;
}
