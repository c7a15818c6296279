using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>Measures the replicas of this broker. The controller refuses further ones, by the <see cref="PartitionCapacity"/>.</summary>
public sealed class PartitionBound(StatePool pool, LogStore logs) : StateBound(pool, "partitions", PartitionCapacity.Cure, isByTopic: true)
{
    public override long UsedBytes
    {
        get
        {
            // Indexed, to avoid allocating an enumerator for each produce.
            long count = 0;
            for (int at = 0; at < logs.Directories.Count; at++) count += logs.Directories[at].LogCount;
            return Math.Max(count, LoadingCount) * PartitionCapacity.ReplicaBytes;
        }
    }

    /// <summary>The replicas that a start is loading. The producers of the first logs must leave room for the last.</summary>
    internal int LoadingCount { get; set; }

    protected override Task<StateHolder[]> FindHoldersAsync() => Task.FromResult<StateHolder[]>(
    [
        .. logs.Logs.CountBy(static log => log.TopicPartition.Topic).Where(static topic => !PartitionCapacity.IsExempt(topic.Key))
            .Select(static topic => new StateHolder(topic.Key, (long)topic.Value * PartitionCapacity.ReplicaBytes, topic.Value)),
    ]);
}
