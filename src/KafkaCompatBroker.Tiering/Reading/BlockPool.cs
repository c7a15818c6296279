using System.Buffers;

namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>
/// Buffers for downloads and their responses. The shared pool keeps an array for each thread and loses it when the thread ends, so a
/// reader that pauses now and then would fill the heap with dead blocks. Spare blocks are held weakly here: they are reused until the next
/// full collection, which frees them. Thread-safe.
/// </summary>
internal sealed class BlockPool(int blockBytes)
{
    private readonly Stack<WeakReference<byte[]>> _spare = [];

    public byte[] Rent(int length)
    {
        if (length <= blockBytes / 2 || length > blockBytes) return ArrayPool<byte>.Shared.Rent(length);
        lock (_spare)
        {
            while (_spare.TryPop(out WeakReference<byte[]>? spare))
            {
                if (spare.TryGetTarget(out byte[]? block)) return block;
            }
        }

        return GC.AllocateUninitializedArray<byte>(blockBytes);
    }

    public void Return(byte[] buffer)
    {
        if (buffer.Length != blockBytes)
        {
            ArrayPool<byte>.Shared.Return(buffer);
            return;
        }

        lock (_spare) _spare.Push(new WeakReference<byte[]>(buffer));
    }
}
