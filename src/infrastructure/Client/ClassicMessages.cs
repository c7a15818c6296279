using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client;

/// <summary>The subscription that a member of a classic group sends to the group leader.</summary>
/// <param name="Topics">The subscribed topics.</param>
/// <param name="Owned">The partitions that the member keeps consuming during the rebalance.</param>
/// <param name="Former">The member's previous assignment.</param>
public sealed record ClassicSubscription(string[] Topics, IReadOnlyList<TopicPartition> Owned, IReadOnlyList<TopicPartition> Former);

/// <summary>The bytes that members of a classic consumer group exchange through their coordinator.</summary>
public static class ClassicMessages
{
    private const short Version = 2;

    /// <summary>The partitions in an assignment; none when it is empty.</summary>
    /// <exception cref="WireFormatException">The bytes are not an assignment.</exception>
    public static List<TopicPartition> ReadAssignment(ReadOnlyMemory<byte> assignment) =>
        assignment.Length <= sizeof(short) ? [] : ReadPartitions(assignment[sizeof(short)..]);

    internal static byte[] WriteAssignment(IEnumerable<TopicPartition> partitions) => Write(new ConsumerProtocolAssignment
    {
        AssignedPartitions = partitions.ByTopic(static (topic, numbers) =>
            new ConsumerProtocolAssignment.TopicPartition { Topic = topic, Partitions = numbers }),
    });

    internal static byte[] WriteSubscription(string assignor, ClassicSubscription subscription, int generation)
    {
        ConsumerProtocolSubscription message = new()
        {
            Topics = subscription.Topics,
            GenerationId = generation,
            OwnedPartitions = subscription.Owned.ByTopic(static (topic, numbers) =>
                new ConsumerProtocolSubscription.TopicPartition { Topic = topic, Partitions = numbers }),
        };
        if (assignor == ClassicAssignors.Sticky)
        {
            // This assignor's own data is an assignment without a version, with the generation in place of the user data.
            byte[] former = WriteAssignment(subscription.Former)[sizeof(short)..];
            BinaryPrimitives.WriteInt32BigEndian(former.AsSpan(^sizeof(int)), generation);
            message.UserData = former;
        }

        return Write(message);
    }

    internal static ClassicSubscription ReadSubscription(string assignor, ReadOnlyMemory<byte> bytes)
    {
        var message = ConsumerMessages.ReadSubscription(bytes) ?? throw new WireFormatException("A member's subscription is malformed.");
        List<TopicPartition> owned =
            [.. message.OwnedPartitions.SelectMany(static topic => PartitionLists.Of(topic.Topic, topic.Partitions))];
        bool hasOwnData = assignor == ClassicAssignors.Sticky && message.UserData is { IsEmpty: false };
        return new ClassicSubscription(message.Topics, owned, hasOwnData ? ReadPartitions(message.UserData!.Value) : owned);
    }

    private static List<TopicPartition> ReadPartitions(ReadOnlyMemory<byte> bytes)
    {
        // Whatever follows the partitions is not needed, and is not user data in the sticky assignor's form.
        WireReader reader = new(bytes);
        List<TopicPartition> partitions = [];
        for (int topics = reader.ReadInt32(); topics > 0; topics--)
        {
            string topic = reader.ReadString(flexible: false) ?? "";
            for (int left = reader.ReadInt32(); left > 0; left--) partitions.Add(new TopicPartition(topic, reader.ReadInt32()));
        }

        return partitions;
    }

    private static byte[] Write(IMessage message)
    {
        using WireBuffer buffer = new();
        buffer.WriteInt16(Version);
        message.Write(buffer, Version);
        return buffer.ToArray();
    }
}
