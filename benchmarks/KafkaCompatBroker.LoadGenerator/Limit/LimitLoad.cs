using System.Diagnostics;
using System.Net.Sockets;

namespace KafkaCompatBroker.LoadGenerator.Limit;

/// <summary>
/// Drives <see cref="BareLoops"/> with batches of a given size at a given rate. Only the loops' threads count as the broker's CPU.
/// </summary>
internal static class LimitLoad
{
    /// <summary>Each request has a batch for each of <see cref="LoadOptions.Partitions"/>.</summary>
    public static LoadResult Append(LoadOptions options)
    {
        int batches = options.Partitions;
        (long unmeasured, long measured) = Counts(options, options.Rate);
        var loops = new BareLoops(options.BatchBytes, unmeasured);
        (Socket Near, Socket Far)[] followers = Pairs(options.ReplicationFactor - 1), consumers = Pairs(options.Consumers);
        (Socket leader, Socket producer) = BareSocket.Pair();
        Task<double>[] brokers =
        [
            Start(() => loops.Append(
                leader, batches, LogPath(0), [.. followers.Select(static pair => pair.Near)],
                [.. consumers.Select(static pair => pair.Near)])),
            .. followers.Select((pair, index) => Start(() => loops.Append(pair.Far, batches, LogPath(index + 1), [], []))),
        ];
        Task<long>[] readers =
        [
            Start(() => CountAcknowledgements(producer)),
            .. consumers.Select(pair => Start(() => Follow(pair.Far, batches * options.BatchBytes))),
        ];

        byte[] request = new byte[batches * options.BatchBytes];
        Random.Shared.NextBytes(request);
        Pace(unmeasured + measured, options.Rate, () => producer.Send(request));
        producer.Shutdown(SocketShutdown.Send);

        if (Finish(readers).Any(count => count != unmeasured + measured)) throw new IOException("the bare loop lost batches");
        return Result(options, measured, Finish(brokers).Sum());

        string LogPath(int replica) => Path.Combine(options.Path, $"{replica}.log");
    }

    public static LoadResult Serve(LoadOptions options)
    {
        double rate = (double)options.Rate / options.Consumers;
        (long unmeasured, long measured) = Counts(options, rate);
        var loops = new BareLoops(options.BatchBytes, unmeasured);
        (Socket Near, Socket Far)[] pairs = Pairs(options.Consumers);
        Task<double>[] brokers = [.. pairs.Select(pair => Start(() => loops.Serve(pair.Near, options.Path)))];
        Finish([.. pairs.Select(pair => Start(() => Fetch(pair.Far)))]);
        return Result(options, measured * pairs.Length, Finish(brokers).Sum());

        bool Fetch(Socket socket)
        {
            (byte[] request, byte[] response) = (new byte[BareSocket.ShortMessageBytes], new byte[options.BatchBytes]);
            Pace(unmeasured + measured, rate, () =>
            {
                socket.Send(request);
                BareSocket.TryReceive(socket, response);
            });
            socket.Shutdown(SocketShutdown.Send);
            return true;
        }
    }

    private static (long Unmeasured, long Measured) Counts(LoadOptions options, double rate) =>
        (Math.Max(1, (long)(options.WarmupSeconds * rate)), Math.Max(1, (long)(options.Seconds * rate)));

    private static LoadResult Result(LoadOptions options, long batches, double cpuMs) =>
        new() { Seconds = options.Seconds, Requests = batches, Bytes = batches * options.BatchBytes, BrokerCpuMs = cpuMs };

    private static void Pace(long count, double rate, Action step)
    {
        long start = Stopwatch.GetTimestamp();
        for (long index = 0; index < count; index++)
        {
            PreciseSleep.Until(start + (long)(index * Stopwatch.Frequency / rate));
            step();
        }
    }

    private static long CountAcknowledgements(Socket socket)
    {
        (byte[] message, long count) = (new byte[BareSocket.ShortMessageBytes], 0);
        while (BareSocket.TryReceive(socket, message)) count++;
        return count;
    }

    private static long Follow(Socket socket, int batchBytes)
    {
        (byte[] request, byte[] batch, long count) = (new byte[BareSocket.ShortMessageBytes], new byte[batchBytes], 0);
        for (socket.Send(request); BareSocket.TryReceive(socket, batch); socket.Send(request)) count++;
        return count;
    }

    private static (Socket Near, Socket Far)[] Pairs(int count) => [.. Enumerable.Range(0, count).Select(static _ => BareSocket.Pair())];

    private static Task<T> Start<T>(Func<T> loop) =>
        Task.Factory.StartNew(loop, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static T[] Finish<T>(Task<T>[] loops) => Task.WhenAll(loops).GetAwaiter().GetResult();
}
