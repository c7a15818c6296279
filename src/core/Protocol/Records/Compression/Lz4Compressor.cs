using System.Buffers;
using System.Buffers.Binary;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>Writes one LZ4 frame; a block that does not shrink is stored.</summary>
internal sealed class Lz4Compressor : BlockCompressor
{
    private const int SmallestBlock = 16;

    private readonly IBufferWriter<byte> _output;
    private readonly int _level;
    private readonly Lz4Blocks _blocks;

    internal Lz4Compressor(IBufferWriter<byte> output, int level, Lz4Blocks blocks)
        : base(Lz4Frame.BlockOf64KiB)
    {
        _output = output;
        _level = level;
        _blocks = blocks;
        var header = output.GetSpan(7);
        BinaryPrimitives.WriteUInt32LittleEndian(header, Lz4Frame.Magic);
        header[4] = Lz4Frame.VersionAndIndependentBlocks;
        header[5] = Lz4Frame.BlocksOf64KiB;
        header[6] = Lz4Frame.DescriptorChecksum(header[4..6]);
        output.Advance(7);
    }

    protected override void WriteBlock(ReadOnlySpan<byte> block, bool isLast)
    {
        if (!block.IsEmpty) WriteWithHead(block);
        if (!isLast) return;
        BinaryPrimitives.WriteUInt32LittleEndian(_output.GetSpan(4), 0);
        _output.Advance(4);
    }

    private void WriteWithHead(ReadOnlySpan<byte> block)
    {
        var span = _output.GetSpan(4 + block.Length);
        var content = span.Slice(4, block.Length);
        uint head = (uint)Compress(block, content);
        if (head == 0)
        {
            block.CopyTo(content);
            head = Lz4Frame.StoredBlockFlag | (uint)block.Length;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(span, head);
        _output.Advance(4 + (int)(head & ~Lz4Frame.StoredBlockFlag));
    }

    /// <summary>The bytes written, or 0 when the block would not become smaller.</summary>
    private unsafe int Compress(ReadOnlySpan<byte> block, Span<byte> destination)
    {
        if (block.Length < SmallestBlock) return 0;
        fixed (byte* from = block, to = destination) return _blocks.Compress(from, to, block.Length, block.Length - 1, _level);
    }
}
