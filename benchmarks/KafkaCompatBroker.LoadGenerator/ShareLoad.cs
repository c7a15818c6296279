using System.Diagnostics;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Share groups on a partition that was filled before. Members do not send heartbeats: only delivery is measured.</summary>
internal static class ShareLoad
{
    /// <summary>One new group after the other reads the partition; the time between two does not count.</summary>
    public static LoadResult Run(LoadOptions options)
    {
        Measure(options, options.WarmupSeconds);
        return Measure(options, options.Seconds);
    }

    /// <summary>Groups of one member take as many records as they may, and keep them.</summary>
    public static LoadResult Hold(LoadOptions options)
    {
        int pid = options.BrokerPid ?? throw new ArgumentException("share-hold needs --pid");
        byte[] buffer = new byte[2 * options.MaxBytes];
        WireClient[] clients = Connect(options);
        (string Group, Uuid Topic)[] groups = [.. clients.Select(client => ShareMember.NewGroup(client, options, 0))];
        double before = ProcessMemory.DataKib(pid);
        long records = 0;
        foreach ((WireClient client, (string group, Uuid topic)) in clients.Zip(groups))
        {
            ShareMember member = new(client, group, topic, options);
            for (long had = records; !member.Fetch(buffer, accepts: false).IsEmpty || records == had;) records += member.HeldCount;
        }

        LoadResult result = new() { Records = records };
        result.Extra["residentKib"] = ProcessMemory.ResidentKib(pid);
        result.Extra["kibPerMillionRecords"] = (ProcessMemory.DataKib(pid) - before) * 1e6 / records;
        foreach (WireClient client in clients) client.Dispose();
        return result;
    }

    private static WireClient[] Connect(LoadOptions options) =>
        [.. Enumerable.Range(0, options.Connections).Select(_ => new WireClient(options.Bootstrap))];

    private static LoadResult Measure(LoadOptions options, double seconds)
    {
        (double passed, double cpuMs, long records, long fetches) = (0, 0, 0, 0);
        byte[][] buffers = [.. Enumerable.Range(0, options.Connections).Select(_ => new byte[2 * options.MaxBytes])];
        while (passed < seconds)
        {
            WireClient[] clients = Connect(options);
            long wanted = records + TailLoad.EndOffset(clients[0], options);
            if (wanted == records) throw new ArgumentException($"{options.Topic} has no records");
            (string group, Uuid topic) = ShareMember.NewGroup(clients[0], options, 0);
            cpuMs -= options.BrokerPids.Sum(ProcessCpu.Ms);
            Stopwatch watch = Stopwatch.StartNew();
            Task<double>[] members = [.. clients.Zip(buffers, (client, buffer) => Task.Factory.StartNew(() =>
            {
                ShareMember member = new(client, group, topic, options);
                while (Volatile.Read(ref records) < wanted && passed + watch.Elapsed.TotalSeconds < seconds)
                {
                    if (!member.Fetch(buffer).IsEmpty) Interlocked.Increment(ref fetches);
                    Interlocked.Add(ref records, member.HeldCount);
                }

                return watch.Elapsed.TotalSeconds;
            }, TaskCreationOptions.LongRunning))];

            // The others still wait for records when the first has seen the end.
            passed += Task.WhenAll(members).GetAwaiter().GetResult().Min();
            cpuMs += options.BrokerPids.Sum(ProcessCpu.Ms);
            foreach (WireClient client in clients) client.Dispose();
        }

        LoadResult result = new() { Seconds = passed, Requests = fetches, Records = records, BrokerCpuMs = cpuMs };
        result.Extra["brokerCpuMsPerMillionRecords"] = cpuMs * 1e6 / records;
        return result;
    }
}
