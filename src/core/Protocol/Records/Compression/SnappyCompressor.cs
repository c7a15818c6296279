using System.Buffers;
using System.Buffers.Binary;
using Snappier;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Writes blocks of 32 KiB in xerial's framing.</summary>
internal sealed class SnappyCompressor : BlockCompressor
{
    private readonly IBufferWriter<byte> _output;

    internal SnappyCompressor(IBufferWriter<byte> output)
        : base(SnappyFraming.BlockBytes)
    {
        _output = output;
        var header = output.GetSpan(SnappyFraming.HeaderSize);
        SnappyFraming.Magic.CopyTo(header);
        BinaryPrimitives.WriteInt32BigEndian(header[8..], SnappyFraming.LowestVersion);
        BinaryPrimitives.WriteInt32BigEndian(header[12..], SnappyFraming.LowestVersion);
        output.Advance(SnappyFraming.HeaderSize);
    }

    protected override void WriteBlock(ReadOnlySpan<byte> block, bool isLast)
    {
        if (block.IsEmpty) return;
        var span = _output.GetSpan(4 + Snappy.GetMaxCompressedLength(block.Length));
        int size = Snappy.Compress(block, span[4..]);
        BinaryPrimitives.WriteInt32BigEndian(span, size);
        _output.Advance(4 + size);
    }
}
