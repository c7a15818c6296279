using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller;

/// <summary>Refuses new partitions beyond a broker's <see cref="PartitionCapacity"/>. It adds up the topics of one request.</summary>
/// <param name="registryTopic">The Schema Registry's topic, which is exempt like the internal ones.</param>
internal sealed class ReplicaAdmission(MetadataImage image, ReplicaCounts counts, BrokerSessions sessions, string? registryTopic)
{
    private readonly Dictionary<int, int> _admitted = [];

    /// <param name="replicas">The broker of each new replica.</param>
    public CommandError? Admit(string topic, IEnumerable<int> replicas)
    {
        if (PartitionCapacity.IsExempt(topic) || topic == registryTopic) return null;
        KeyValuePair<int, int>[] wanted = [.. replicas.CountBy(static broker => broker)];
        foreach ((int broker, int count) in wanted)
        {
            int total = counts.Of(broker) + _admitted.GetValueOrDefault(broker) + count;
            if (sessions.CapacityOf(image.Brokers[broker]) is not { } capacity || total <= capacity) continue;
            return new CommandError(
                ErrorCode.PolicyViolation,
                $"Broker {broker} has memory for {capacity} partitions, and would have {total}. "
                + $"{PartitionCapacity.Cure} {PartitionCapacity.MoreMemory}");
        }

        foreach ((int broker, int count) in wanted) _admitted[broker] = _admitted.GetValueOrDefault(broker) + count;
        return null;
    }
}
