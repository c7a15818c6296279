namespace KafkaCompatBroker.ObjectStorage.Objects;

/// <summary>The content of a small object that is in memory.</summary>
public sealed class MemoryContent(ReadOnlyMemory<byte> bytes) : IObjectContent
{
    public long Length => bytes.Length;

    public ValueTask ReadAsync(long position, Memory<byte> destination, CancellationToken cancellation)
    {
        bytes.Slice((int)position, destination.Length).CopyTo(destination);
        return ValueTask.CompletedTask;
    }
}
