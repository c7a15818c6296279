using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Opens connections that send one request and then stay idle; compares the broker's memory before and after.</summary>
internal static class IdleLoad
{
    public static LoadResult Run(LoadOptions options)
    {
        int pid = options.BrokerPid ?? throw new ArgumentException("idle needs --pid");
        double before = ProcessMemory.DataKib(pid);
        var clients = new List<WireClient>();
        for (int i = 0; i < options.Connections; i++)
        {
            var client = new WireClient(options.Bootstrap);
            client.Call(new ApiVersionsRequest(), 0);
            clients.Add(client);
        }
        Thread.Sleep(TimeSpan.FromSeconds(options.WarmupSeconds));
        double after = ProcessMemory.DataKib(pid), resident = ProcessMemory.ResidentKib(pid);
        double cpu = ProcessCpu.Ms(pid);
        Thread.Sleep(TimeSpan.FromSeconds(options.Seconds));
        cpu = ProcessCpu.Ms(pid) - cpu;
        foreach (WireClient client in clients) client.Dispose();
        var result = new LoadResult { Seconds = options.Seconds, BrokerCpuMs = cpu };
        result.Extra["residentKib"] = resident;
        result.Extra["dataKib"] = after;
        result.Extra["anonymousKib"] = ProcessMemory.AnonymousKib(pid);
        result.Extra["kibPerConnection"] = options.Connections == 0 ? 0 : (after - before) / options.Connections;
        result.Extra["cpuMsPerSecond"] = cpu / options.Seconds;
        return result;
    }
}
