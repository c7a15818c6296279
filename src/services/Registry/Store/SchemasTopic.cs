using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>The leader of the schemas topic, as this node's metadata has it.</summary>
/// <param name="TopicId">Changes if the topic is deleted and created again.</param>
/// <param name="Id">The broker.</param>
/// <param name="Epoch">The leader epoch.</param>
/// <param name="TombstoneMs">The topic's delete.retention.ms.</param>
/// <param name="IsCompacted">False while the topic only inherits a policy that deletes records.</param>
internal sealed record TopicLeader(Uuid TopicId, int Id, int Epoch, long TombstoneMs, bool IsCompacted)
{
    public int Partition { get; init; }
}

/// <summary>
/// The Kafka requests for the schemas topic. Nothing is retried here. A failure that may pass throws an exception for which
/// <see cref="RequestFailures.IsNoResponse"/> holds, and any other a <see cref="RegistryException"/>.
/// </summary>
internal sealed class SchemasTopic(RegistryNode node) : IDisposable
{
    private const int TimeoutMs = 5_000;

    // When it is over, the writer watches the topic for its batch, which frees the connection.
    private const int AppendTimeoutMs = 500;
    private const int FetchBytes = 4 * 1024 * 1024;
    private const int ExpandedBytesMax = 64 * 1024 * 1024;

    // Longer than the timeout in the requests, so that the broker's own error arrives.
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(TimeoutMs + 1_000);

    // Responses of a connection come in order, so a write that waits for replicas would delay reads.
    private readonly PeerConnections _reading = node.Connect("schema-registry");
    private readonly PeerConnections _writing = node.Connect(ConditionalAppend.ClientId);

    private PartitionClient Reader => new(_reading, ResponseTimeout);

    private PartitionClient Writer => new(_writing, ResponseTimeout);

    private string Name => node.Config.Registry.Topic;

    /// <summary>Null if this node knows no such topic.</summary>
    public TopicLeader? FindLeader()
    {
        MetadataImage image = node.Image();
        if (image.Topic(Name) is not { } topic) return null;
        var own = image.ConfigsOf(ConfigResource.Topic(Name));
        ConfigValues values = node.Config.Resolver.TopicValues(own, image.DynamicConfigsOf(node.Config.NodeId));
        bool isCompacted = values.Get(TopicDefinitions.CleanupPolicy) is ["compact"];
        if (!isCompacted && own.ContainsKey("cleanup.policy")) throw NotCompacted();
        PartitionImage partition = topic.Partitions[0];
        return partition.Leader == PartitionImage.NoLeader ? throw new IOException($"Topic {Name} has no leader.")
            : new(topic.Id, partition.Leader, partition.LeaderEpoch, values.Get(TopicDefinitions.DeleteRetentionMs), isCompacted);
    }

    /// <summary>
    /// Confirms with the controller that there is no topic: this node's metadata may be behind another node's first write.
    /// </summary>
    public async Task ConfirmMissingAsync()
    {
        if ((await SendCreateAsync(Reader, isDryRun: true).WithoutHostPool()).ErrorCode == ErrorCode.TopicAlreadyExists)
        {
            throw new IOException($"This broker has not yet learned of topic {Name}.");
        }
    }

    /// <summary>Why the topic cannot be used, or null. It neither creates nor loads it.</summary>
    public async Task<string?> FindProblemAsync()
    {
        try
        {
            // This node may not lead the topic now, but it must reach itself to create it, and when it leads.
            await Reader.CallAsync(node.Config.NodeId, new MetadataRequest { Topics = [] }).WithoutHostPool();
            if (FindLeader() is { } leader) await FindOffsetAsync(leader, OffsetListing.Latest).WithoutHostPool();
            return null;
        }
        catch (Exception cause) when (cause is RegistryException || RequestFailures.IsNoResponse(cause))
        {
            return cause.Message;
        }
    }

    public async Task CreateAsync()
    {
        CreateTopicsResponse.CreatableTopicResult result = await SendCreateAsync(Writer, isDryRun: false).WithoutHostPool();
        if (result.ErrorCode == ErrorCode.TopicAlreadyExists) return;
        ThrowIfError(result.ErrorCode, result.ErrorMessage);
        RegistryLog.TopicCreated(node.Logger, Name, Describe().ReplicationFactor);
    }

    /// <summary>Gives the settings of the registry to an unused topic that a client has created without any.</summary>
    public async Task AdoptAsync()
    {
        var own = node.Image().ConfigsOf(ConfigResource.Topic(Name));
        var missing = RegistryConfig.TopicConfigs.Where(config => !own.ContainsKey(config.Name));
        var request = ConfigRequests.Alter(ConfigResourceType.Topic, Name, missing.Select(static each => (each.Name, (string?)each.Value)));
        var response = await Writer.CallAsync(node.Config.NodeId, request).WithoutHostPool();
        ErrorCode error = response.Responses[0].ErrorCode;
        if (error != ErrorCode.None && !error.IsRetriable()) throw NotCompacted();
        ThrowIfError(error);
    }

    /// <summary>Only the first partition is used. Ids in another one would be given again.</summary>
    public async Task DemandOtherPartitionsUnusedAsync(TopicLeader first)
    {
        foreach ((int index, PartitionImage partition) in (node.Image().Topic(Name)?.Partitions ?? []).Index().Skip(1))
        {
            if (partition.Leader == PartitionImage.NoLeader) throw new IOException($"Partition {index} of topic {Name} has no leader.");
            TopicLeader leader = first with { Partition = index, Id = partition.Leader, Epoch = partition.LeaderEpoch };
            if (await IsUsedAsync(leader).WithoutHostPool())
            {
                throw Failure($"Partition {index} of topic {Name} has records, but all must be in partition 0. Copy them to a topic with "
                    + "one partition, and name that in kafkastore.topic.");
            }
        }
    }

    /// <summary>Whether a partition has a record of a registry, or has lost records that may have been such.</summary>
    public async Task<bool> IsUsedAsync(TopicLeader leader)
    {
        long end = await FindOffsetAsync(leader, OffsetListing.Latest).WithoutHostPool();
        bool isUsed = end > 0 && await FindOffsetAsync(leader, OffsetListing.Earliest).WithoutHostPool() > 0;
        for (long offset = 0; offset < end && !isUsed;) offset = await FetchAsync(leader, offset, Look).WithoutHostPool();
        return isUsed;

        void Look(long offset, StoreRecord record) =>
            isUsed |= !ReferenceEquals(RegistryState.Empty.Apply(record, []), RegistryState.Empty);
    }

    /// <summary>Refuses a change while a mirror or a restore writes the topic.</summary>
    public void DemandNotCopied()
    {
        if (node.Image().CopyRefusal(Name) is { } refusal)
        {
            throw new RegistryException(RegistryError.OperationNotPermitted, $"This registry only reads. {refusal}");
        }
    }

    public RegistryException NotCompacted() => Failure(
        $"Topic {Name} would lose schemas, because its cleanup.policy is not compact. Run: kafka-configs.sh "
        + $"--bootstrap-server HOST:PORT --alter --topic {Name} --add-config cleanup.policy=compact");

    /// <summary>The first offset, or the high watermark. A new leader refuses until its high watermark has caught up (KIP-207).</summary>
    public async Task<long> FindOffsetAsync(TopicLeader leader, long timestamp)
    {
        ListedOffset listed = await Reader.ListOffsetAsync(Led(leader), timestamp).WithoutHostPool();
        ThrowIfError(listed.Error);
        return listed.Offset;
    }

    /// <summary>Fetches once from an offset on. Returns the offset at which to continue. It throws if no record follows.</summary>
    public async Task<long> FetchAsync(TopicLeader leader, long offset, Action<long, StoreRecord> apply)
    {
        FetchResponse.PartitionData data = await Reader.FetchAsync(new(Led(leader), offset, FetchBytes)).WithoutHostPool();
        ThrowIfError(data.ErrorCode);
        long next = offset;
        for (ReadOnlySpan<byte> bytes = data.Records.GetValueOrDefault().Span;
            RecordBatchView.TryRead(bytes, out RecordBatchView batch) == RecordBatchStatus.Ok;
            bytes = bytes[batch.SizeInBytes..])
        {
            if (!batch.IsControl) Read(batch, next, apply);
            next = Math.Max(next, batch.NextOffset);
        }

        return next > offset ? next : throw new IOException($"Broker {leader.Id} has no records at offset {offset} yet.");
    }

    /// <summary>Appends the records in one batch and waits until they are committed. False if the log ends at another offset.</summary>
    public async Task<bool> TryAppendAsync(TopicLeader leader, long logEndOffset, IEnumerable<StoreRecord> records)
    {
        RecordBatchBuilder builder = new(new RecordBatchOptions());
        foreach (StoreRecord record in records) builder.Append(node.Time.GetUtcNow().ToUnixTimeMilliseconds(), record.Key, record.Value);
        byte[] batch = builder.Build();
        ConditionalAppend.Require(batch, logEndOffset);
        ProduceResult result = await Writer.ProduceAsync(Led(leader), batch, AppendTimeoutMs).WithoutHostPool();
        switch (result.Error)
        {
            case ConditionalAppend.Conflict:
                return false;
            case ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge:
                throw new RegistryException(
                    RegistryError.SchemaTooLarge, $"The change takes {batch.Length} bytes, more than max.message.bytes of topic {Name}.");
            case ErrorCode.InvalidRecord:
                throw Failure($"Broker {leader.Id} leads topic {Name} and runs Apache Kafka, so this registry can "
                    + "only read. Move the leadership to a broker of this release.");
            default:
                ThrowIfError(result.Error, result.Message);
                return true;
        }
    }

    public void Dispose()
    {
        _reading.Dispose();
        _writing.Dispose();
    }

    // A damaged batch is never skipped: its ids would be given again.
    private void Read(RecordBatchView batch, long from, Action<long, StoreRecord> apply)
    {
        try
        {
            if (!batch.IsCrcValid()) throw Damaged(batch.BaseOffset, "The checksum is wrong.");
            using RecordReader records = new(batch, ExpandedBytesMax);
            while (records.MoveNext() && records.Current is var record)
            {
                if (record.Offset >= from) apply(record.Offset, new(record.Key.ToArray(), record.HasValue ? record.Value.ToArray() : null));
            }
        }
        catch (RecordFormatException cause)
        {
            throw Damaged(batch.BaseOffset, cause.Message);
        }

        RegistryException Damaged(long offset, string reason) => Failure($"The batch at offset {offset} of {Name} is damaged. {reason}");
    }

    private async Task<CreateTopicsResponse.CreatableTopicResult> SendCreateAsync(PartitionClient brokers, bool isDryRun)
    {
        CreateTopicsRequest request = new() { TimeoutMs = TimeoutMs, ValidateOnly = isDryRun, Topics = [Describe()] };
        var response = await brokers.CallAsync(node.Config.NodeId, request).WithoutHostPool();
        CreateTopicsResponse.CreatableTopicResult result = response.Topics[0];
        if (result.ErrorCode.IsRetriable()) ThrowIfError(result.ErrorCode, result.ErrorMessage);
        return result;
    }

    private CreateTopicsRequest.CreatableTopic Describe() => node.Config.Registry.DescribeTopic(node.Image().Brokers.Count);

    private LedPartition Led(TopicLeader leader) => new(Name, leader.TopicId, leader.Partition, leader.Id, leader.Epoch);

    private void ThrowIfError(ErrorCode error, string? message = null)
    {
        if (error == ErrorCode.None) return;
        string reason = $"Topic {Name}: {(string.IsNullOrEmpty(message) ? error.Message() : message)}";
        if (error.IsRetriable()) throw new IOException(reason);
        throw Failure(error == ErrorCode.TopicAuthorizationFailed
            ? $"{reason} The brokers' own principal needs Create, Read and Write on the topic." : reason);
    }

    private static RegistryException Failure(string message) => new(RegistryError.StoreError, message);
}
