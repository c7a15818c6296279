using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>Measures the replicas of this broker. The controller refuses further ones, by the <see cref="PartitionCapacity"/>.</summary>
internal sealed class PartitionBound(LogStore logs, long shareBytes, TimeProvider time, ILogger logger)
    : StateBound("partitions", PartitionCapacity.Cure, shareBytes, time, logger)
{
    public override long UsedBytes => logs.Directories.Sum(static directory => (long)directory.LogCount) * PartitionCapacity.ReplicaBytes;

    protected override string DescribeSource() =>
        logs.Logs.CountBy(static log => log.TopicPartition.Topic).OrderByDescending(static topic => topic.Value).FirstOrDefault()
            is ({ } name, var count) ? $"; the largest topic is {name}, with {count}" : "";
}
