using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>A TCP socket without encryption, on System.IO.Pipelines. It serves the systems other than Linux.</summary>
internal sealed class PipeTransport : ITransport
{
    private readonly IAsyncSocket _socket;
    private readonly ReceivePipe _input;
    private readonly SendBuffer _output;
    private readonly BufferedSender _sender;
    private readonly Action _onReadable;
    private NodeValueTaskAwaiter _wait;
    private ITransportEvents? _events;

    public PipeTransport(IAsyncSocket socket)
    {
        _socket = socket;
        _input = new(socket);
        _output = new(socket);
        _sender = new(_output, Write);
        _onReadable = OnReadable;
    }

    public bool HasPeerClosed => _input.HasPeerClosed;

    public void Start(ITransportEvents events)
    {
        _events = events;
        _socket.Start();
        _input.Start(events, isReadable: false);
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes)
    {
        bytes = 0;
        if (!_input.IsReadable()) return TransferStatus.WouldBlock;
        bytes = _input.Read(destination);
        return bytes > 0 ? TransferStatus.Done : TransferStatus.Closed;
    }

    public bool WaitReadable()
    {
        if (_input.IsReadable()) return true;
        ValueTask wait = _input.WaitReadableAsync();
        _wait = wait.WithoutHostPool();
        _wait.UnsafeOnCompleted(_onReadable);
        return false;
    }

    public TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes) => _sender.Send(pieces, out bytes);

    public bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status) =>
        _sender.SendWaiting(piece, _events!, out bytes, out status);

    public void Dispose() => _socket.Dispose();

    private void OnReadable()
    {
        _wait.GetResult();
        _events!.OnReadable();
    }

    private bool Write(ReadOnlySpan<byte> bytes)
    {
        _output.Write(bytes);
        return true;
    }
}
