using System.Text;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>Parses the subscribed topics from the members' metadata in a group with the protocol type "consumer".</summary>
internal static class SubscribedTopics
{
    public const string ConsumerProtocolType = "consumer";

    /// <summary>Topics of all members; null when a member's metadata is not that of a consumer.</summary>
    public static HashSet<string>? Of(IEnumerable<ClassicMember> members, string? protocolName)
    {
        var topics = new HashSet<string>(StringComparer.Ordinal);
        foreach (ClassicMember member in members)
        {
            if (!TryAdd(member.MetadataFor(protocolName), topics)) return null;
        }

        return topics;
    }

    /// <summary>Whether the member's latest JoinGroup names the topic. OffsetFetch asks this often, so no name is decoded.</summary>
    public static bool Include(ClassicMember member, string topic)
    {
        byte[] name = Encoding.UTF8.GetBytes(topic), metadata = member.Protocols[0].Metadata;
        var reader = new WireReader(metadata);
        try
        {
            if (reader.ReadInt16() < 0) return false;
            for (int left = reader.ReadInt32(); left > 0; left--)
            {
                int length = reader.ReadInt16();
                if (length < 0 || length > reader.Remaining) return false;
                if (metadata.AsSpan(reader.Position, length).SequenceEqual(name)) return true;
                reader.SkipTo(reader.Position + length);
            }

            return false;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private static bool TryAdd(byte[] metadata, HashSet<string> topics)
    {
        var reader = new WireReader(metadata);
        try
        {
            // Every version begins as version 0 does, and versions that are not known yet will too.
            if (reader.ReadInt16() < 0) return false;
            topics.UnionWith(ConsumerProtocolSubscription.Read(ref reader, 0).Topics);
            return true;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }
}
