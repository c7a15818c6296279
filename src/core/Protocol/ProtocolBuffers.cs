using System.Buffers;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Protocol;

/// <summary>
/// The arrays for encoding and for decompression. The runtime's shared pool would keep one of every size for each thread, so it gets only
/// the small ones. This pool keeps a few of up to 4 MiB, which is the largest block of LZ4, and no larger ones.
/// </summary>
internal sealed class ProtocolBuffers : ArrayPool<byte>
{
    private const int SharedBytesMax = 128 * 1024;
    private const int KeptBytesMax = 4 * 1024 * 1024;

    private ArrayPool<byte>? _large;

    internal static ProtocolBuffers Pool { get; } = new();

    private ArrayPool<byte> Large => _large ??= Create(KeptBytesMax, MemoryPlan.OfProcess.CodecArrays);

    public override byte[] Rent(int minimumLength) =>
        minimumLength <= SharedBytesMax ? Shared.Rent(minimumLength) : Large.Rent(minimumLength);

    public override void Return(byte[] array, bool clearArray = false)
    {
        if (array.Length <= SharedBytesMax) Shared.Return(array, clearArray);
        else Large.Return(array, clearArray);
    }
}
