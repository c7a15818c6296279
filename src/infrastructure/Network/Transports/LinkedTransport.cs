using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>An accepted connection that goes over a <see cref="NetworkLink"/>: it would block for as long as that is paused.</summary>
internal sealed class LinkedTransport(ITransport inner, NetworkLink link) : ITransport
{
    private readonly Completion _ended = new();
    private ITransportEvents? _events;
    private bool _wasReadingHeld;

    public X509Certificate2? PeerCertificate => inner.PeerCertificate;

    public long WokenTicks => inner.WokenTicks;

    private bool IsHeld => link.IsPaused && !_ended.Task.IsCompleted;

    public void Start(ITransportEvents events)
    {
        _events = events;
        inner.Start(events);
        link.Add(this);
    }

    public TransferStatus Receive(Span<byte> destination, out int bytes)
    {
        bytes = 0;
        if (_ended.Task.IsCompleted) return TransferStatus.Closed;
        _wasReadingHeld = IsHeld;
        return _wasReadingHeld ? TransferStatus.WouldBlock : inner.Receive(destination, out bytes);
    }

    public bool WaitReadable()
    {
        // The socket raises no new event for bytes that were left unread.
        if (!_wasReadingHeld) return inner.WaitReadable();
        ReadLaterAsync().LogFailure("delayed read");
        return false;
    }

    public TransferStatus Send(ReadOnlySpan<ReadOnlyMemory<byte>> pieces, out int bytes)
    {
        bytes = 0;
        return IsHeld ? TransferStatus.WouldBlock : inner.Send(pieces, out bytes);
    }

    public bool SendWaiting(ReadOnlyMemory<byte> piece, out int bytes, out TransferStatus status)
    {
        if (!IsHeld) return inner.SendWaiting(piece, out bytes, out status);
        bytes = 0;
        status = TransferStatus.WouldBlock;
        SendLaterAsync(piece).LogFailure("delayed send");
        return false;
    }

    public void Dispose()
    {
        link.Remove(this);
        inner.Dispose();
        _ended.TrySetResult();
    }

    private async Task ReadLaterAsync()
    {
        await Task.WhenAny(link.PassAsync(), _ended.Task).WithoutHostPool();
        await Workers.Switch();
        _events!.OnReadable();
    }

    private async Task SendLaterAsync(ReadOnlyMemory<byte> piece)
    {
        await Task.WhenAny(link.PassAsync(), _ended.Task).WithoutHostPool();
        await Workers.Switch();
        if (SendWaiting(piece, out int bytes, out TransferStatus status)) _events!.OnSent(bytes, status);
    }
}
