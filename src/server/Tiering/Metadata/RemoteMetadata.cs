using System.Collections.Concurrent;
using System.Globalization;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Tiering.Metadata;

/// <summary>The feeds of __remote_log_metadata, made on demand, and the creation of that topic. Thread-safe.</summary>
internal sealed class RemoteMetadata(TieringContext context, LogDirectory checkpoints)
{
    private const short ReplicationFactor = 3;
    private const int MinInSync = 2;

    private readonly ConcurrentDictionary<(Uuid TopicId, int Index), MetadataFeed> _feeds = new();

    /// <summary>The feed that has a partition's records; null while the topic does not exist.</summary>
    /// <exception cref="MetadataUnavailableException">The topic has the wrong number of partitions.</exception>
    public MetadataFeed? Find(TopicIdPartition id)
    {
        if (context.Host.Image.Topic(RemoteLogRecords.Topic) is not { } topic) return null;
        int expected = context.Options.MetadataPartitions;
        return topic.Partitions.Length == expected
            ? Feed(topic, RemoteLogRecords.PartitionOf(id, expected))
            : throw new MetadataUnavailableException(
                $"{topic.Name} has {topic.Partitions.Length} partitions, "
                + $"but rlmm.config.remote.log.metadata.topic.num.partitions is {expected}.");
    }

    /// <exception cref="MetadataUnavailableException">The topic does not exist, or has the wrong number of partitions.</exception>
    public MetadataFeed Require(TopicIdPartition id) =>
        Find(id) ?? throw new MetadataUnavailableException($"{RemoteLogRecords.Topic} does not exist yet.", isBrief: true);

    public MetadataFeed[] All() => context.Host.Image.Topic(RemoteLogRecords.Topic) is { } topic
        ? [.. Enumerable.Range(0, topic.Partitions.Length).Select(index => Feed(topic, index))] : [];

    /// <summary>The feeds of the partitions that this broker leads.</summary>
    public IEnumerable<MetadataFeed> Led() => context.Host.Image.Topic(RemoteLogRecords.Topic) is { } topic
        ? Enumerable.Range(0, topic.Partitions.Length).Where(index => topic.Partitions[index].Leader == context.Host.BrokerId)
            .Select(index => Feed(topic, index))
        : [];

    /// <summary>
    /// Creates the topic. That waits for the first tiered partition, because the brokers that have registered by then decide its
    /// replication factor.
    /// </summary>
    public Task CreateTopicAsync()
    {
        TieringOptions options = context.Options;
        short replicas = options.MetadataReplicationFactor ?? (short)Math.Min(ReplicationFactor, context.Host.Image.Brokers.Count);
        return context.Host.CreateTopicAsync(new CreateTopicsRequest.CreatableTopic
        {
            Name = RemoteLogRecords.Topic,
            NumPartitions = options.MetadataPartitions,
            ReplicationFactor = replicas,
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "delete" },
                new() { Name = "remote.storage.enable", Value = "false" },
                Number("retention.ms", options.MetadataRetentionMs),
                Number("retention.bytes", -1),
                Number("min.insync.replicas", options.MetadataMinInSync ?? Math.Min(MinInSync, (int)replicas)),
            ],
        });

        static CreateTopicsRequest.CreatableTopicConfig Number(string name, long value) =>
            new() { Name = name, Value = value.ToString(CultureInfo.InvariantCulture) };
    }

    private MetadataFeed Feed(TopicImage topic, int index) =>
        _feeds.GetOrAdd((topic.Id, index), key => new MetadataFeed(context, key.TopicId, key.Index, checkpoints));
}
