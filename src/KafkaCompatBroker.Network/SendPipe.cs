using System.Buffers;
using System.IO.Pipelines;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network;

/// <summary>
/// The bytes that a socket is to send. What is written between two flushes leaves in one system call, and a flush completes when the
/// kernel has all of it. Thread-safe, because TLS writes its alerts beside the responses.
/// </summary>
internal sealed class SendPipe
{
    private static readonly Task<bool> Sent = Task.FromResult(true);
    private static readonly Task<bool> NotSent = Task.FromResult(false);

    private readonly Lock _gate = new();
    private readonly Pipe _pipe = InlinePipes.Create();
    private Task<bool> _flush = Sent;
    private bool _isCompleted;

    public SendPipe(IPipeSocket socket) => _ = DrainAsync(socket);

    /// <summary>Makes the next writes share one segment, up to this size.</summary>
    public void Reserve(int bytes)
    {
        lock (_gate)
        {
            if (!_isCompleted) _pipe.Writer.GetSpan(bytes);
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_isCompleted) return;
            _pipe.Writer.Write(bytes);
        }
    }

    /// <summary>The result is false when the connection has ended.</summary>
    public Task<bool> FlushAsync()
    {
        lock (_gate)
        {
            if (_isCompleted) return NotSent;
            // A pipe permits only one waiting flush.
            if (!_flush.IsCompleted) return FlushAfterAsync(_flush);
            return _flush = ResultOfAsync(_pipe.Writer.FlushAsync());
        }
    }

    /// <summary>Ends the loop and frees the segments, once the socket has been disposed.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            if (_isCompleted) return;
            _isCompleted = true;
        }

        _pipe.Writer.Complete();
    }

    private static async Task<bool> ResultOfAsync(ValueTask<FlushResult> flush) => !(await flush.WithoutHostPool()).IsCompleted;

    private async Task<bool> FlushAfterAsync(Task<bool> earlier)
    {
        if (earlier.IsCompleted) await Workers.Switch();
        return await earlier.WithoutHostPool() && await FlushAsync().WithoutHostPool();
    }

    private async Task DrainAsync(IPipeSocket socket)
    {
        PipeReader reader = _pipe.Reader;
        while (await reader.ReadAsync().WithoutHostPool() is { IsCompleted: false, Buffer: var unsent })
        {
            int bytes = await socket.SendAsync(FirstBytesOf(unsent)).WithoutHostPool();
            if (bytes == 0) break;
            reader.AdvanceTo(unsent.GetPosition(bytes));
        }

        await reader.CompleteAsync().WithoutHostPool();
    }

    private static ReadOnlyMemory<byte> FirstBytesOf(ReadOnlySequence<byte> sequence)
    {
        foreach (ReadOnlyMemory<byte> segment in sequence)
        {
            if (!segment.IsEmpty) return segment;
        }

        return default;
    }
}
