using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Protocol.Wire;

/// <summary>Reads what the consumers of a classic group exchange: a version, followed by a message.</summary>
public static class ConsumerMessages
{
    /// <summary>Reads a subscription; null when it is malformed.</summary>
    public static ConsumerProtocolSubscription? ReadSubscription(ReadOnlyMemory<byte> bytes)
    {
        WireReader reader = new(bytes);
        try
        {
            short version = reader.ReadInt16();
            return version < 0
                ? null : ConsumerProtocolSubscription.Read(ref reader, short.Min(version, ConsumerProtocolSubscription.HighestVersion));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    /// <summary>Reads an assignment; null when it is malformed. Empty bytes mean no partitions.</summary>
    public static ConsumerProtocolAssignment? ReadAssignment(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.IsEmpty) return new ConsumerProtocolAssignment();
        WireReader reader = new(bytes);
        try
        {
            short version = reader.ReadInt16();
            return version < 0
                ? null : ConsumerProtocolAssignment.Read(ref reader, short.Min(version, ConsumerProtocolAssignment.HighestVersion));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}
