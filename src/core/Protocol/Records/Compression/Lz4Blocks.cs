using K4os.Compression.LZ4;

namespace KafkaCompatBroker.Protocol.Records.Compression;

/// <summary>
/// Compresses and decompresses LZ4 blocks, with liblz4 or managed code. Framing is implemented in this project, to support Kafka's
/// variants.
/// </summary>
internal sealed unsafe class Lz4Blocks(bool isNative)
{
    private const int StrongestLevel = 12;

    /// <summary>The bytes written; negative when the block is malformed or expands to more.</summary>
    internal int Decompress(byte* source, byte* destination, int sourceSize, int destinationSize) => isNative
        ? Lz4Native.Decompress(source, destination, sourceSize, destinationSize)
        : LZ4Codec.Decode(source, sourceSize, destination, destinationSize);

    /// <summary>The bytes written, or 0 when they do not fit.</summary>
    internal int Compress(byte* source, byte* destination, int sourceSize, int destinationSize, int level)
    {
        bool isFast = level == Lz4Codec.DefaultLevel;
        int strength = Math.Clamp(level, 1, StrongestLevel);
        if (!isNative)
        {
            LZ4Level managed = isFast ? LZ4Level.L00_FAST : (LZ4Level)Math.Max(strength, (int)LZ4Level.L03_HC);
            return Math.Max(LZ4Codec.Encode(source, sourceSize, destination, destinationSize, managed), 0);
        }

        return isFast
            ? Lz4Native.CompressFast(source, destination, sourceSize, destinationSize)
            : Lz4Native.CompressHigh(source, destination, sourceSize, destinationSize, strength);
    }
}
