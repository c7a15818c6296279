namespace KafkaCompatBroker.Storage.Files;

/// <summary>What the host allows this process.</summary>
public static class ProcessLimits
{
    /// <summary>How many descriptors the process may have.</summary>
    public static long DescriptorsMax => NativeFile.OpenFilesMax();

    /// <summary>Takes all descriptors that the hard limit allows, as the JVM does. Call it before a budget is derived from them.</summary>
    public static void RaiseDescriptorsMax() => NativeFile.RaiseOpenFilesMax();
}
