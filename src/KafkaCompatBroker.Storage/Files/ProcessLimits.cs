using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>What the host allows this process, and the budgets that follow from it.</summary>
public static class ProcessLimits
{
    // Requests, unread responses, the cleaner, mappings and remote reads get a share each. The rest is for the node's state and garbage.
    private const int MemoryShares = 8;

    /// <summary>How many descriptors the process may have.</summary>
    public static long DescriptorsMax => NativeFile.OpenFilesMax();

    /// <summary>Takes all descriptors that the hard limit allows, as the JVM does. Call it before a budget is derived from them.</summary>
    public static void RaiseDescriptorsMax() => NativeFile.RaiseOpenFilesMax();

    /// <summary>The size of a budget that the user has not set: the usual one, or less if the process has little memory.</summary>
    public static long FitMemory(long usualBytes) => Math.Min(usualBytes, ProcessMemory.HeapBytesMax / MemoryShares);
}
