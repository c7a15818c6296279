using System.Net.Security;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// An SslStream that needs no thread of a host's pool. Its own awaits would go there if a read or write below it completed just while it
/// was being awaited. So a call into the stream, and the completion of a call below it, exclude each other.
/// </summary>
public sealed class NodeSslStream : SslStream
{
    private readonly Lock _gate;

    private NodeSslStream(Stream connection, Lock gate)
        : base(new GatedStream(connection, gate)) => _gate = gate;

    public static SslStream Create(Stream connection) =>
        Workers.UsesRuntimePool ? new SslStream(connection) : new NodeSslStream(connection, new Lock());

    /// <summary>Runs the handshake of a stream from <see cref="Create"/>.</summary>
    public static Task HandshakeAsync(SslStream stream, Func<Task> authenticate)
    {
        if (stream is not NodeSslStream node) return authenticate();
        lock (node._gate) return authenticate().OnWorker();
    }

    // The caller continues on a worker, not under the lock.
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            ValueTask<int> reading = base.ReadAsync(buffer, cancellationToken);
            return reading.IsCompleted ? reading : new(reading.AsTask().OnWorker());
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        lock (_gate)
        {
            ValueTask writing = base.WriteAsync(buffer, cancellationToken);
            return writing.IsCompleted ? writing : new(writing.AsTask().OnWorker());
        }
    }

    private sealed class GatedStream(Stream connection, Lock gate) : DuplexStream
    {
        public override int Read(Span<byte> buffer) => connection.Read(buffer);

        public override int Read(byte[] buffer, int offset, int count) => connection.Read(buffer, offset, count);

        public override void Write(ReadOnlySpan<byte> buffer) => connection.Write(buffer);

        public override void Write(byte[] buffer, int offset, int count) => connection.Write(buffer, offset, count);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            ValueTask<int> reading = connection.ReadAsync(buffer, cancellationToken);
            if (reading.IsCompleted) return reading;
            TaskCompletionSource<int> gated = new();
            _ = RelayAsync();
            return new(gated.Task);

            async Task RelayAsync()
            {
                Task<int> read = reading.ToTask();
                await read.SuppressThrowing();
                Complete(() => gated.SetFromTask(read));
            }
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            ValueTask writing = connection.WriteAsync(buffer, cancellationToken);
            if (writing.IsCompleted) return writing;
            TaskCompletionSource gated = new();
            Task written = writing.AsTask();
            written.Then(() => Complete(() => gated.SetFromTask(written)));
            return new(gated.Task);
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) connection.Dispose();
            base.Dispose(disposing);
        }

        // The completing thread may hold other locks, so it does not wait for this one.
        private void Complete(Action complete)
        {
            if (!gate.TryEnter())
            {
                Workers.Queue(CompleteWhenFree, complete);
                return;
            }

            try
            {
                complete();
            }
            finally
            {
                gate.Exit();
            }
        }

        private void CompleteWhenFree(Action complete)
        {
            lock (gate) complete();
        }
    }
}
