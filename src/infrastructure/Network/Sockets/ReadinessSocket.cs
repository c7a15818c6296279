using System.Threading.Tasks.Sources;
using KafkaCompatBroker.Network.Transports;

namespace KafkaCompatBroker.Network.Sockets;

/// <summary>
/// Makes the events of an <see cref="EpollTransport"/> awaitable. Requests over TLS therefore run on the threads of the
/// <see cref="ReadinessLoop"/>s, which can be replaced when a request blocks one.
/// </summary>
internal sealed class ReadinessSocket(ITransport transport) : IAsyncSocket, ITransportEvents, IValueTaskSource, IValueTaskSource<int>
{
    private ManualResetValueTaskSourceCore<bool> _readable;
    private ManualResetValueTaskSourceCore<int> _sent;

    public bool HasPeerClosed => transport.HasPeerClosed;

    public void Start() => transport.Start(this);

    public ValueTask WaitReadableAsync()
    {
        _readable.Reset();
        return transport.WaitReadable() ? ValueTask.CompletedTask : new(this, _readable.Version);
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes) => transport.Receive(destination, out bytes);

    public ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        _sent.Reset();
        return transport.SendWaiting(bytes, out int sentBytes, out _) ? new(sentBytes) : new(this, _sent.Version);
    }

    public void Dispose() => transport.Dispose();

    void ITransportEvents.OnReadable() => _readable.SetResult(true);

    void ITransportEvents.OnSent(int bytes, TransferStatus status) => _sent.SetResult(bytes);

    void IValueTaskSource.GetResult(short token) => _readable.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _readable.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _readable.OnCompleted(continuation, state, token, flags);

    int IValueTaskSource<int>.GetResult(short token) => _sent.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _sent.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _sent.OnCompleted(continuation, state, token, flags);
}
