using System.Text;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>partition.metadata: the id of the topic a partition directory belongs to (KIP-516).</summary>
public static class PartitionMetadata
{
    public const string FileName = "partition.metadata";

    private const string VersionLine = "version: 0";
    private const string TopicIdKey = "topic_id: ";

    /// <summary>The topic id; <see cref="Uuid.Zero"/> when the file is missing or damaged.</summary>
    public static Uuid Read(IFileStore store, string directory) => Parse(store.ReadAll(Path.Combine(directory, FileName)) ?? []);

    public static void Write(IFileStore store, string directory, Uuid topicId, bool durable)
        => store.Write(Path.Combine(directory, FileName), Encoding.UTF8.GetBytes($"{VersionLine}\n{TopicIdKey}{topicId}"), durable);

    /// <summary>
    /// The ids that the file may have had before one of its bits flipped. Topic ids are random, so a topic that has one of them is the
    /// owner; that needs no checksum, and holds for the files of Apache Kafka too.
    /// </summary>
    internal static HashSet<Uuid> ReadIdsOneBitAway(IFileStore store, string directory)
    {
        const int BytesMax = 64;
        byte[] content = store.ReadAll(Path.Combine(directory, FileName)) ?? [];
        HashSet<Uuid> ids = [];
        for (int bit = 0; bit < Math.Min(content.Length, BytesMax) * 8; bit++)
        {
            byte[] other = [.. content];
            other[bit / 8] ^= (byte)(1 << (bit % 8));
            ids.Add(Parse(other));
        }

        ids.Remove(Uuid.Zero);
        return ids;
    }

    private static Uuid Parse(byte[] content)
    {
        string[] lines = Encoding.UTF8.GetString(content).Split('\n');
        return lines.Length >= 2
            && lines[0] == VersionLine
            && lines[1].StartsWith(TopicIdKey, StringComparison.Ordinal)
            && Uuid.TryParse(lines[1][TopicIdKey.Length..], out Uuid topicId) ? topicId : Uuid.Zero;
    }
}
