using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>
/// From produce to acknowledgement: one connection sends requests at a fixed rate, however many are in flight. Latency counts from the
/// moment at which a request was due, so waiting behind a late one counts.
/// </summary>
internal static class PacedProduceLoad
{
    private const int ResponseTimeoutMs = 60_000;

    public static LoadResult Run(LoadOptions options)
    {
        using var client = new WireClient(options.Bootstrap);
        client.Socket.ReceiveTimeout = ResponseTimeoutMs;
        var frames = new ProduceFrames(options);
        byte[] request = frames.Request(partition: 0, frames.Batch(new RecordBatchOptions { Codec = options.Codec }, seed: 0));
        (long unmeasured, long measured) = ((long)(options.WarmupSeconds * options.Rate), (long)(options.Seconds * options.Rate));
        var schedule = new Schedule(Stopwatch.GetTimestamp(), Stopwatch.Frequency / options.Rate, unmeasured + measured);
        new Thread(() => Send(client.Socket, request, schedule)) { IsBackground = true }.Start();

        var latency = new LatencyHistogram();
        using var responses = new BufferedStream(new NetworkStream(client.Socket), 64 * 1024);
        byte[] response = new byte[4096];
        for (long index = 0; index < schedule.Count; index++)
        {
            responses.ReadExactly(response, 0, sizeof(int));
            responses.ReadExactly(response, 0, BinaryPrimitives.ReadInt32BigEndian(response));
            if (index >= unmeasured) latency.Record(Stopwatch.GetTimestamp() - schedule.Due(index));
            frames.Check(response);
        }

        var result = new LoadResult
        {
            Seconds = options.Seconds,
            Requests = measured,
            Records = measured * options.BatchRecords,
            Bytes = measured * options.BatchRecords * options.RecordBytes,
            Latency = latency,
        };
        foreach ((long floorNs, long count) in latency.Buckets()) result.Extra[$"bucketNs{floorNs}"] = count;
        return result;
    }

    private static void Send(Socket socket, byte[] request, Schedule schedule)
    {
        try
        {
            for (long index = 0; index < schedule.Count; index++)
            {
                PreciseSleep.Until(schedule.Due(index));
                socket.Send(request);
            }
        }
        catch (Exception cause) when (cause is SocketException or ObjectDisposedException)
        {
            // The receiving thread reports the failure.
        }
    }

    private sealed record Schedule(long Start, long Interval, long Count)
    {
        public long Due(long index) => Start + (index * Interval);
    }
}
