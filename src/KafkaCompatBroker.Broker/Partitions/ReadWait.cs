using KafkaCompatBroker.Coordination.Partitions;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>A reader that waits in a partition for more to read.</summary>
internal abstract class ReadWait : FetchWait
{
    /// <summary>There may be more now; called without the partition's lock.</summary>
    public abstract void Wake();
}
