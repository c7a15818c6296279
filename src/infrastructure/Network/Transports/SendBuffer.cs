using System.Buffers;
using KafkaCompatBroker.Network.Sockets;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Transports;

/// <summary>
/// The bytes that a socket is to send. What is written between two flushes leaves in one system call, and a flush completes when the
/// kernel has all of it. It holds no array while it is empty. Thread-safe, because TLS writes its alerts beside the responses.
/// </summary>
internal sealed class SendBuffer(IAsyncSocket socket)
{
    private readonly Lock _gate = new();
    private byte[] _bytes = [];
    private int _sent;
    private int _written;
    private Task<bool>? _flush;

    // Whether the flush will still see new bytes. It stays set after a failure, so that later flushes fail too.
    private bool _isFlushing;

    /// <summary>Makes room for the next writes at once.</summary>
    public void Reserve(int bytes)
    {
        lock (_gate) Grow(bytes);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            Grow(bytes.Length);
            bytes.CopyTo(_bytes.AsSpan(_written));
            _written += bytes.Length;
        }
    }

    /// <summary>The result is false when the connection has ended.</summary>
    public Task<bool> FlushAsync()
    {
        lock (_gate) return _isFlushing ? _flush! : _flush = SendAllAsync();
    }

    private async Task<bool> SendAllAsync()
    {
        for (int sent = 0; UnsentAfter(sent) is { IsEmpty: false } unsent;)
        {
            sent = await socket.SendAsync(unsent).WithoutHostPool();
            if (sent == 0) return false;
        }

        return true;
    }

    private ReadOnlyMemory<byte> UnsentAfter(int sent)
    {
        lock (_gate)
        {
            _sent += sent;
            _isFlushing = _sent < _written;
            if (!_isFlushing) MoveTo([]);
            return _bytes.AsMemory(_sent.._written);
        }
    }

    private void Grow(int bytes)
    {
        if (bytes > _bytes.Length - _written) MoveTo(ArrayPool<byte>.Shared.Rent(_written - _sent + bytes));
    }

    private void MoveTo(byte[] other)
    {
        _bytes.AsSpan(_sent.._written).CopyTo(other);

        // A send that waits for the socket still reads the old array.
        if (!_isFlushing) ArrayPool<byte>.Shared.Return(_bytes);
        (_bytes, _written, _sent) = (other, _written - _sent, 0);
    }
}
