using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>Finds the replica for one partition of a Produce request.</summary>
internal static class ProduceTarget
{
    public const short TopicIdVersion = 13;

    // Tools that repair a coordinator's log use this client id to write to internal topics. The coordinator sees the records on its next
    // load.
    private const string AdministratorsClientId = "__admin_client";

    /// <summary>The replica to append to; null with the error if there is none.</summary>
    public static Partition? Find(
        PartitionHost host,
        RequestContext context,
        ProduceRequest.TopicProduceData topic,
        ProduceRequest.PartitionProduceData data,
        out ErrorCode error)
    {
        error = context.ApiVersion >= TopicIdVersion
            ? host.Find(topic.TopicId, data.Index, out Partition? partition)
            : host.Find(topic.Name, data.Index, out partition);
        if (partition is null) return null;

        // Clients must not write to an internal topic: its coordinator would not know about the records.
        if (TopicName.IsInternal(partition.Name.Topic) && context.ClientId != AdministratorsClientId)
        {
            error = ErrorCode.InvalidTopicException;
        }
        else if (data.Records is null)
        {
            error = ErrorCode.InvalidRecord;
        }

        return error == ErrorCode.None ? partition : null;
    }

    public static PartitionImage? Placement(PartitionHost host, RequestContext context, ProduceRequest.TopicProduceData topic, int index) =>
        context.ApiVersion >= TopicIdVersion ? host.Placement(topic.TopicId, index) : host.Placement(topic.Name, index);
}
