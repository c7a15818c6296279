using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>
/// From produce to acknowledgement: the connections take turns to send requests at a fixed rate, however many are in flight. Latency counts
/// from the moment at which a request was due, so waiting behind a late one counts. Responses are read in the order of the requests.
/// </summary>
internal static class PacedProduceLoad
{
    private const int ResponseTimeoutMs = 60_000;

    public static LoadResult Run(LoadOptions options)
    {
        WireClient[] clients = [.. Enumerable.Range(0, options.Connections).Select(_ => new WireClient(options.Bootstrap))];
        try
        {
            foreach (WireClient client in clients) client.Socket.ReceiveTimeout = ResponseTimeoutMs;
            return Run(options, [.. clients.Select(static client => client.Socket)]);
        }
        finally
        {
            foreach (WireClient client in clients) client.Dispose();
        }
    }

    private static LoadResult Run(LoadOptions options, Socket[] sockets)
    {
        var frames = new ProduceFrames(options);
        byte[] request = frames.Request(partition: 0, frames.Batch(new RecordBatchOptions { Codec = options.Codec }, seed: 0));
        long unmeasured = Math.Max(sockets.Length, (long)(options.WarmupSeconds * options.Rate));
        long measured = (long)(options.Seconds * options.Rate);
        var schedule = new Schedule(Stopwatch.GetTimestamp(), Stopwatch.Frequency / options.Rate, unmeasured + measured);
        new Thread(() => Send(sockets, request, schedule)) { IsBackground = true }.Start();

        var latency = new LatencyHistogram();
        Stream[] streams = [.. sockets.Select(static socket => new BufferedStream(new NetworkStream(socket)))];
        CpuWindow? window = null;
        byte[] response = new byte[4096];
        for (long index = 0; index < schedule.Count; index++)
        {
            if (index == unmeasured) window = new CpuWindow(options);
            Stream responses = streams[index % streams.Length];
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
            BrokerCpuMs = window?.End().BrokerCpuMs,
        };
        foreach ((long floorNs, long count) in latency.Buckets()) result.Extra[$"bucketNs{floorNs}"] = count;
        return result;
    }

    private static void Send(Socket[] sockets, byte[] request, Schedule schedule)
    {
        try
        {
            for (long index = 0; index < schedule.Count; index++)
            {
                PreciseSleep.Until(schedule.Due(index));
                sockets[index % sockets.Length].Send(request);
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
