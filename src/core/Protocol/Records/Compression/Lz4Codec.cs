using System.Buffers;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>LZ4 frames with independent blocks of 64 KiB, as Kafka's clients write them.</summary>
internal sealed class Lz4Codec(bool isNative) : ICompressionCodec
{
    // Kafka's default level means the fast compressor; every other one the high compressor of that strength.
    internal const int DefaultLevel = 9;

    private readonly Lz4Blocks _blocks = new(isNative);
    private readonly ReusePool<Lz4Decompressor> _decompressors = new();

    public CompressionType Type => CompressionType.Lz4;

    public Decompressor StartReading(byte magic = 2)
    {
        var decompressor = _decompressors.TryTake() ?? new Lz4Decompressor(_decompressors, _blocks);
        decompressor.Start(magic);
        return decompressor;
    }

    public Compressor StartWriting(IBufferWriter<byte> output, int? level = null) =>
        new Lz4Compressor(output, level ?? DefaultLevel, _blocks);
}
