namespace KafkaCompatBroker.Protocol.Tests.Records;

internal static class Allocations
{
    /// <summary>
    /// The fewest bytes that one of several runs allocates. A single one may find a shared pool emptied, or meet code that the runtime has
    /// just compiled anew.
    /// </summary>
    public static long FewestOf(Action work)
    {
        long fewest = long.MaxValue;
        for (int run = 0; run < 10 && fewest > 0; run++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            work();
            fewest = Math.Min(fewest, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        return fewest;
    }
}
