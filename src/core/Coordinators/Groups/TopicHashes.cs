using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// Hashes that detect changes in a group's topics: ids, names, partition counts and replica racks (KIP-1101). They are stored in the log
/// and equal Kafka's, so that a group does not rebalance when another broker becomes its coordinator.
/// </summary>
internal sealed class TopicHashes
{
    /// <summary>Version of the layout that is hashed.</summary>
    private const byte LayoutVersion = 0;

    private readonly Dictionary<string, ulong> _known = new(StringComparer.Ordinal);

    /// <summary>Forgets what was computed from metadata that has changed.</summary>
    public void Clear() => _known.Clear();

    /// <summary>The hash of those of the topics that exist; 0 for none.</summary>
    public long OfGroup(IEnumerable<string> topics, MetadataImage image)
    {
        List<byte> bytes = [];
        foreach (string name in topics.Order(StringComparer.Ordinal))
        {
            if (image.Topic(name) is { } topic) Append(bytes, (long)OfTopic(topic, image));
        }

        return bytes.Count == 0 ? 0 : (long)XxHash3.HashToUInt64(CollectionsMarshal.AsSpan(bytes));
    }

    private ulong OfTopic(TopicImage topic, MetadataImage image)
    {
        if (_known.TryGetValue(topic.Name, out ulong hash)) return hash;
        List<byte> bytes = [LayoutVersion];
        Append(bytes, (long)topic.Id.High);
        Append(bytes, (long)topic.Id.Low);
        Append(bytes, topic.Name);
        Append(bytes, topic.Partitions.Length);
        for (int partition = 0; partition < topic.Partitions.Length; partition++)
        {
            Append(bytes, partition);
            foreach (string rack in topic.Partitions[partition].Replicas.Select(id => image.Brokers.GetValueOrDefault(id)?.Rack)
                .OfType<string>().Order(StringComparer.Ordinal))
            {
                // The length prefix keeps two rack names from hashing like one.
                Append(bytes, rack.Length);
                Append(bytes, rack);
            }
        }

        return _known[topic.Name] = XxHash3.HashToUInt64(CollectionsMarshal.AsSpan(bytes));
    }

    private static void Append(List<byte> bytes, int value)
    {
        Span<byte> span = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(span, value);
        bytes.AddRange(span);
    }

    private static void Append(List<byte> bytes, long value)
    {
        Span<byte> span = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(span, value);
        bytes.AddRange(span);
    }

    /// <summary>UTF-16 units, then their number.</summary>
    private static void Append(List<byte> bytes, string text)
    {
        foreach (char unit in text)
        {
            bytes.Add((byte)unit);
            bytes.Add((byte)(unit >> 8));
        }

        Append(bytes, text.Length);
    }
}
