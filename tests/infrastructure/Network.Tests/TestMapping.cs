using System.Buffers;

namespace KafkaCompatBroker.Network.Tests;

/// <summary>Stands in for mapped bytes of a file: they are gone after the disposal, and an access can fail.</summary>
internal sealed class TestMapping(byte[] bytes) : MemoryManager<byte>
{
    private volatile bool _isDisposed;

    public bool IsDisposed => _isDisposed;

    public bool IsUnreadable { get; init; }

    public override Memory<byte> Memory => CreateMemory(bytes.Length);

    public override Span<byte> GetSpan() => Readable;

    public override MemoryHandle Pin(int elementIndex = 0) => Readable.AsMemory(elementIndex).Pin();

    public override void Unpin()
    {
    }

    protected override void Dispose(bool disposing)
    {
        Array.Clear(bytes);
        _isDisposed = true;
    }

    private byte[] Readable => IsUnreadable ? throw new IOException("Input/output error") : bytes;
}
