using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>
/// From produce to consume: one connection sends single records at a fixed rate (open loop: a slow broker does not slow the sender down),
/// another long-polls. The record carries its intended send time, so waiting behind a late one counts.
/// </summary>
internal static class TailLoad
{
    private const int BatchCrcAt = 17;
    private const int BatchCrcFromAt = 21;

    public static LoadResult Run(LoadOptions options)
    {
        var latency = new LatencyHistogram();
        using var producer = new WireClient(options.Bootstrap);
        using var consumer = new WireClient(options.Bootstrap);
        long firstOffset = EndOffset(consumer, options);
        (string Group, Uuid Topic)? shared = options.IsShared ? ShareMember.NewGroup(consumer, options, firstOffset) : null;
        long start = Stopwatch.GetTimestamp();
        long measureFrom = start + (long)(options.WarmupSeconds * Stopwatch.Frequency);
        long end = measureFrom + (long)(options.Seconds * Stopwatch.Frequency);
        double brokerCpu = 0;

        var consuming = shared is var (group, topic)
            ? new Thread(() => Share(new(consumer, group, topic, options), options, measureFrom, latency))
            : new Thread(() => Consume(consumer, options, firstOffset, measureFrom, latency));
        consuming.Start();
        var draining = new Thread(() => Drain(producer.Socket));
        draining.Start();
        byte[] frame = Frame(options, out int batchAt, out int valueAt);
        long interval = Stopwatch.Frequency / options.Rate;
        bool measures = false;
        long sent = 0;
        for (long due = start; due < end; due += interval)
        {
            if (!measures && due >= measureFrom)
            {
                measures = true;
                brokerCpu = options.BrokerPid is { } pid ? ProcessCpu.Ms(pid) : 0;
            }
            PreciseSleep.Until(due);
            BinaryPrimitives.WriteInt64BigEndian(frame.AsSpan(valueAt), due);
            uint crc = Crc32C.Compute(frame.AsSpan(batchAt + BatchCrcFromAt));
            BinaryPrimitives.WriteUInt32BigEndian(frame.AsSpan(batchAt + BatchCrcAt), crc);
            producer.Socket.Send(frame);
            if (measures) sent++;
        }
        brokerCpu = options.BrokerPid is { } again ? ProcessCpu.Ms(again) - brokerCpu : 0;
        for (int waits = 0; waits < 1_000 && latency.Count < sent; waits++) Thread.Sleep(10);
        consumer.Socket.Shutdown(SocketShutdown.Both);
        producer.Socket.Shutdown(SocketShutdown.Both);
        consuming.Join();
        draining.Join();
        return new LoadResult
        {
            Seconds = options.Seconds,
            Requests = sent,
            Records = latency.Count,
            Bytes = latency.Count * options.RecordBytes,
            Errors = latency.Count >= sent ? 0 : 1,
            FirstError = latency.Count >= sent ? "" : $"{sent} records sent, {latency.Count} received",
            Latency = latency,
            BrokerCpuMs = options.BrokerPid is null ? null : brokerCpu,
        };
    }

    private static byte[] Frame(LoadOptions options, out int batchAt, out int valueAt)
    {
        byte[] value = new byte[Math.Max(sizeof(long), options.RecordBytes)];
        new Random(5).NextBytes(value);
        var builder = new RecordBatchBuilder(new RecordBatchOptions());
        builder.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, value);
        byte[] batch = builder.Build();
        byte[] frame = new ProduceFrames(options).Request(partition: 0, batch);
        batchAt = frame.AsSpan().IndexOf(batch);
        valueAt = frame.AsSpan().IndexOf(value);
        return frame;
    }

    public static long EndOffset(WireClient client, LoadOptions options)
    {
        ListOffsetsResponse response = client.Call(
            new ListOffsetsRequest
            {
                ReplicaId = -1,
                Topics = [new() { Name = options.Topic, Partitions = [new() { PartitionIndex = 0, Timestamp = -1 }] }],
            },
            5);
        return response.Topics[0].Partitions[0].Offset;
    }

    private static void Consume(WireClient client, LoadOptions options, long offset, long measureFrom, LatencyHistogram latency)
    {
        var layout = new FetchResponseLayout(options.Topic);
        byte[] response = new byte[(2 * options.MaxBytes) + 4096];
        int valueBytes = options.RecordBytes;
        while (true)
        {
            client.Socket.Send(FetchResponseLayout.Request(options.Topic, 0, offset, options.MaxBytes, waitMs: 500));
            if (ReadFrame(client.Socket, response) is not { } length) return;
            offset = Note(layout.Records(response.AsSpan(0, length)), valueBytes, measureFrom, latency) ?? offset;
        }
    }

    private static void Share(ShareMember member, LoadOptions options, long measureFrom, LatencyHistogram latency)
    {
        (byte[] response, int valueBytes) = (new byte[2 * options.MaxBytes], options.RecordBytes);
        try
        {
            while (true) Note(member.Fetch(response).Span, valueBytes, measureFrom, latency);
        }
        catch (Exception cause) when (cause is IOException or SocketException)
        {
            // Expected at the end of the run; an earlier failure shows as missing records.
        }
    }

    /// <returns>The offset behind the batches; null when there are none.</returns>
    private static long? Note(ReadOnlySpan<byte> batches, int valueBytes, long measureFrom, LatencyHistogram latency)
    {
        long now = Stopwatch.GetTimestamp();
        long? next = null;
        // The value is followed by the count of headers (one byte); with a fixed shape its place counts from the end of the batch.
        int valueFromEnd = Math.Max(sizeof(long), valueBytes) + 1;
        while (RecordBatchView.TryRead(batches, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            long due = BinaryPrimitives.ReadInt64BigEndian(batches[(batch.SizeInBytes - valueFromEnd)..]);
            if (due >= measureFrom) latency.Record(now - due);
            next = batch.NextOffset;
            batches = batches[batch.SizeInBytes..];
        }
        return next;
    }

    private static int? ReadFrame(Socket socket, byte[] target)
    {
        if (!TryRead(socket, target.AsSpan(0, sizeof(int)))) return null;
        int length = BinaryPrimitives.ReadInt32BigEndian(target);
        return TryRead(socket, target.AsSpan(0, length)) ? length : null;
    }

    private static bool TryRead(Socket socket, Span<byte> target)
    {
        while (!target.IsEmpty)
        {
            int received = socket.Receive(target, SocketFlags.None, out SocketError error);
            if (received <= 0 || error != SocketError.Success) return false;
            target = target[received..];
        }
        return true;
    }

    private static void Drain(Socket socket)
    {
        byte[] buffer = new byte[64 * 1024];
        while (socket.Receive(buffer, SocketFlags.None, out SocketError error) > 0 && error == SocketError.Success)
        {
        }
    }
}
