using System.Buffers;
using System.Numerics;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Buffers for downloads and their responses. The shared pool keeps an array for each thread and loses it when the thread ends, so a
/// reader that pauses now and then would fill the heap with dead blocks. Large spare buffers are held weakly here: they are reused until
/// the next full collection, which frees them. Thread-safe.
/// </summary>
internal sealed class BlockPool(int blockBytes)
{
    // A read for the clients' default of max.partition.fetch.bytes is a little larger than half a block.
    private readonly int _halfBytes = (blockBytes / 2) + (blockBytes / 128);
    private readonly Stack<WeakReference<byte[]>> _blocks = [];
    private readonly Stack<WeakReference<byte[]>> _halves = [];

    /// <summary>The size of the buffer that holds so many bytes.</summary>
    public long SizeFor(int length) =>
        length <= blockBytes / 4 || length > blockBytes ? BitOperations.RoundUpToPowerOf2((uint)length)
        : length <= _halfBytes ? _halfBytes : blockBytes;

    public byte[] Rent(int length)
    {
        long size = SizeFor(length);
        if (SparesOf(size) is not { } spares) return ArrayPool<byte>.Shared.Rent(length);
        lock (spares)
        {
            while (spares.TryPop(out WeakReference<byte[]>? spare))
            {
                if (spare.TryGetTarget(out byte[]? buffer)) return buffer;
            }
        }

        return GC.AllocateUninitializedArray<byte>((int)size);
    }

    public void Return(byte[] buffer)
    {
        if (SparesOf(buffer.Length) is not { } spares)
        {
            ArrayPool<byte>.Shared.Return(buffer);
            return;
        }

        lock (spares) spares.Push(new WeakReference<byte[]>(buffer));
    }

    private Stack<WeakReference<byte[]>>? SparesOf(long size) => size == blockBytes ? _blocks : size == _halfBytes ? _halves : null;
}
