using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>
/// Finds the partitioner that has placed the newest keys of a topic. With another one, an update or a tombstone would miss its key.
/// </summary>
internal sealed class KeySample(ToolContext context, ClusterClient client, string topic)
{
    private const int RecordsMax = 200;
    private const int PartitionsMax = 24;

    // Large records must not make the start slow.
    private const int PartitionBytesMax = 64 * 1024;
    private const int BytesMax = 8 * 1024 * 1024;

    private const string Advice = "To choose one, add --command-property partitioner=murmur2_random for Java's, or consistent_random "
        + "for librdkafka's.";

    private readonly RecordFetcher _fetcher =
        new(client, new() { PartitionBytesMax = PartitionBytesMax, ResetTo = PartitionOffsets.Earliest });

    // Those that explain every key so far, with Java's first.
    private readonly List<Partitioner> _possible = [.. Enum.GetValues<Partitioner>()];
    private int _partitionCount;
    private bool _hasKeys;
    private long _bytes;

    /// <summary>Java's, unless another explains all keys and Java's does not.</summary>
    public Partitioner FindPartitioner()
    {
        bool isComplete = TryRead();
        Partitioner found = _possible.FirstOrDefault(Partitioner.Murmur2);
        if (!isComplete && !_hasKeys)
        {
            context.Log("WARN", $"The keys of {topic} cannot be read now, so Java's partitioner is used. {Advice}");
        }
        else if (_possible.Count == 0)
        {
            context.Log("WARN", $"No single partitioner explains the newest keys of {topic}, so Java's is used. {Advice}");
        }
        else if (found != Partitioner.Murmur2)
        {
            string name = found == Partitioner.Crc32 ? "consistent_random" : "fnv1a_random";
            context.Log("INFO", $"Using partitioner={name}, which has placed the newest keys of {topic}.");
        }

        return found;
    }

    private bool TryRead()
    {
        try
        {
            bool hasAllLeaders = client.Retry("sample", Begin);
            long deadline = Environment.TickCount64 + client.Settings.ApiTimeoutMs;
            while (Unfinished() is [_, ..] unfinished && _bytes < BytesMax)
            {
                if (Environment.TickCount64 >= deadline) return false;
                _fetcher.Poll(waitMs: 100, Visit, unfinished);
                if (!_fetcher.IsThrottled) continue;

                // A quota for reading mutes the connection, on which the records would then wait.
                client.CloseConnections();
                return false;
            }

            return hasAllLeaders;
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            // Records that cannot be read must not keep new ones from being written.
            return false;
        }
    }

    /// <summary>Returns false if a partition is left out because it has no leader.</summary>
    private bool Begin()
    {
        MetadataResponse.MetadataResponseTopic found = client.Metadata("sample", [topic], withOperations: true).Topics[0];
        if (!found.Allows(AclOperation.Read)) return true;
        _partitionCount = found.Partitions.Length;
        List<TopicPartition> partitions = _fetcher.Available([.. PartitionLists.Of(topic, Enumerable.Range(0, _partitionCount))]);
        Dictionary<TopicPartition, long> starts = PartitionOffsets.Find(client, partitions, PartitionOffsets.Earliest);
        Dictionary<TopicPartition, long> ends = PartitionOffsets.Find(client, partitions, PartitionOffsets.Latest);
        List<TopicPartition> filled = [.. partitions.Where(partition => ends[partition] > starts[partition]).Take(PartitionsMax)];
        foreach (TopicPartition partition in filled)
        {
            _fetcher.Ends[partition] = ends[partition];
            _fetcher.Seek(partition, new CommittedOffset(Math.Max(starts[partition], ends[partition] - (RecordsMax / filled.Count))));
        }

        return partitions.Count == _partitionCount;
    }

    private List<TopicPartition> Unfinished() => [.. _fetcher.Ends.Keys.Where(_fetcher.IsBeforeEnd)];

    private bool Visit(TopicPartition partition, RecordBatchView batch, RecordView record)
    {
        _bytes += record.Key.Length + record.Value.Length;
        if (record.Key.IsEmpty) return true;
        _hasKeys = true;
        for (int i = _possible.Count - 1; i >= 0; i--)
        {
            if (_possible[i].PartitionOf(record.Key, _partitionCount) != partition.Partition) _possible.RemoveAt(i);
        }

        return true;
    }
}
