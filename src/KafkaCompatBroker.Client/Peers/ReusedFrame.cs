namespace KafkaCompatBroker.Client.Peers;

/// <summary>
/// A reusable buffer for responses that are fully processed before the next request. It saves allocations and page faults when large
/// responses repeat. It must not be reused after a failed call, because a receive may still be writing into it.
/// </summary>
public sealed class ReusedFrame
{
    private const int KeptBytesMax = 16 * 1024 * 1024;

    private byte[] _bytes = [];

    /// <summary>Returns memory for a response, overwriting the previous one.</summary>
    public Memory<byte> Room(int size)
    {
        if (size > KeptBytesMax) return GC.AllocateUninitializedArray<byte>(size);

        // Full responses differ slightly in size, and each new largest one would otherwise be allocated again.
        if (_bytes.Length < size) _bytes = GC.AllocateUninitializedArray<byte>(size + (size / 8));
        return _bytes.AsMemory(0, size);
    }
}
