using System.Buffers;
using ZstdSharp.Unsafe;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Writes one zstd frame.</summary>
internal sealed class ZstdCompressor(IBufferWriter<byte> output, int level, bool isNative) : Compressor
{
    private const int OutputStep = 16 * 1024;

    private readonly ZstdCompressionContext _context = new(level, isNative);

    public override void Write(ReadOnlySpan<byte> bytes) => Compress(bytes, ZstdNative.ContinueFrame);

    public override void Finish() => Compress([], ZstdNative.EndFrame);

    protected override void Dispose(bool disposing) => _context.Dispose();

    private unsafe void Compress(ReadOnlySpan<byte> bytes, int endDirective)
    {
        fixed (byte* from = bytes)
        {
            var input = new ZstdBuffer { Start = from, Size = (nuint)bytes.Length };
            nuint left;
            do
            {
                var span = output.GetSpan(OutputStep);
                fixed (byte* to = span)
                {
                    var step = new ZstdBuffer { Start = to, Size = (nuint)span.Length };
                    left = _context.Compress(&step, &input, endDirective);
                    if (Methods.ZSTD_isError(left)) throw new InvalidOperationException(Methods.ZSTD_getErrorName(left));
                    output.Advance((int)step.Position);
                }
            }
            while (input.Position < input.Size || (endDirective == ZstdNative.EndFrame && left != 0));
        }
    }
}
