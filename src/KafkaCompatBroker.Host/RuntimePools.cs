using System.Globalization;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Host;

/// <summary>The runtime sizes its pools of threads and of arrays by the processors that it sees, whatever memory it has.</summary>
internal static class RuntimePools
{
    // The runtime reads this when it first shares an array between threads. It has no other setting for it.
    private const string ArrayPartitions = "DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXPARTITIONCOUNT";

    public static void FitToMemory()
    {
        if (MemoryPlan.OfProcess.Processors == Environment.ProcessorCount) return;
        if (Environment.GetEnvironmentVariable(ArrayPartitions) is null)
        {
            Environment.SetEnvironmentVariable(ArrayPartitions, MemoryPlan.OfProcess.Processors.ToString(CultureInfo.InvariantCulture));
        }

        ThreadPool.GetMinThreads(out _, out int completionPorts);
        ThreadPool.SetMinThreads(MemoryPlan.OfProcess.Processors, completionPorts);
    }
}
