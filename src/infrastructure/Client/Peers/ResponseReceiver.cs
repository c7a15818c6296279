using System.Buffers.Binary;
using System.Net;
using KafkaCompatBroker.Client.Connections;
using KafkaCompatBroker.Network.Connecting;
using KafkaCompatBroker.Network.Transports;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Client.Peers;

/// <summary>Reads the responses of a <see cref="NodeConnection"/>, and gives each to its request.</summary>
/// <param name="blocks">Whether it has a thread of its own, which it never leaves.</param>
/// <param name="broken">Completes when the connection is closed.</param>
internal sealed class ResponseReceiver(DnsEndPoint address, PendingResponses pending, bool blocks, Task broken)
{
    // A small response then takes one system call, not one for its size and one for its body.
    private const int ReadAheadBytes = 8 * 1024;

    public NetworkLink? Link { get; init; }

    public PeerTraffic? Traffic { get; init; }

    /// <summary>Ends only with the exception that breaks the connection.</summary>
    public async Task RunAsync(Stream stream)
    {
        if (blocks) stream = new BufferedStream(stream, ReadAheadBytes);
        byte[] start = new byte[ClientFrames.LengthBytes + ClientFrames.CorrelationIdBytes];
        while (true)
        {
            await ReadAsync(stream, start).WithoutHostPool();
            if (Link is not null) await WaitAsync(Link.PassAsync()).WithoutHostPool();
            int size = BinaryPrimitives.ReadInt32BigEndian(start);
            if (!ClientFrames.IsResponseSize(size)) throw new IOException($"{address.HostAndPort()} sent a frame of {size} bytes.");

            int correlationId = BinaryPrimitives.ReadInt32BigEndian(start.AsSpan(ClientFrames.LengthBytes));
            PendingResponse? waiter = pending.Find(correlationId);
            if (waiter?.Frame?.Reserve(size) is { } granted) await WaitAsync(granted).WithoutHostPool();
            Memory<byte> frame = waiter?.Frame?.Room(size) ?? GC.AllocateUninitializedArray<byte>(size);
            start.AsMemory(ClientFrames.LengthBytes).CopyTo(frame);
            await ReadAsync(stream, frame[ClientFrames.CorrelationIdBytes..]).WithoutHostPool();
            Traffic?.Received(ClientFrames.LengthBytes + size);
            waiter?.TrySetResult(frame);
        }
    }

    private ValueTask ReadAsync(Stream stream, Memory<byte> target)
    {
        if (!blocks) return stream.FillAsync(target);
        stream.ReadExactly(target.Span);
        return default;
    }

    private Task WaitAsync(Task condition)
    {
        if (!blocks) return condition;

        // After an await, the blocking receives would continue on a pool thread.
        Task.WaitAny(condition, broken);
        return Task.CompletedTask;
    }
}
