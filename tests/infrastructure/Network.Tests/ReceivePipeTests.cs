using System.Buffers;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network.Tests;

public sealed class ReceivePipeTests
{
    [Fact]
    public void A_receive_that_finds_nothing_returns_its_segment()
    {
        using SilentSocket socket = new();
        ReceivePipe pipe = new(socket);
        pipe.Start(socket, isReadable: true);
        Assert.False(pipe.IsReadable());

        // Everything ran on this thread, and the pool first offers a thread the array that it returned last.
        Assert.Equal(socket.Mark, ArrayPool<byte>.Shared.Rent(socket.SegmentBytes)[..socket.Mark.Length]);
    }

    /// <summary>Marks the segment that it is offered, and never has bytes.</summary>
    private sealed class SilentSocket : IAsyncSocket, ITransportEvents
    {
        public byte[] Mark { get; } = Guid.NewGuid().ToByteArray();

        public int SegmentBytes { get; private set; }

        public ValueTask WaitReadableAsync() => new(new TaskCompletionSource().Task);

        public TransferStatus Receive(Span<byte> destination, out int bytes)
        {
            Mark.CopyTo(destination);
            (SegmentBytes, bytes) = (destination.Length, 0);
            return TransferStatus.WouldBlock;
        }

        public void Start() => throw new NotSupportedException();

        public ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes) => throw new NotSupportedException();

        public void OnReadable() => throw new NotSupportedException();

        public void OnSent(int bytes, TransferStatus status) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
