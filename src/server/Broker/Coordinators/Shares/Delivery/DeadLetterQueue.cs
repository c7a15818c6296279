using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Reading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// Writes the records that share groups failed to process to their dead-letter topics (KIP-1191), at least once each. As in Kafka, a topic
/// that rejects them does not block the group; the broker logs the loss instead. Thread-safe.
/// </summary>
public sealed class DeadLetterQueue(CoordinatorContext context, PartitionClient peers, TopicCreation creation, RequestRetries attempts)
{
    private const short AllReplicas = -1;

    private readonly RepeatedFailures _failures = new(context.Time);

    private static ConfigDefinition<bool> TakesDeadLetters => TopicDefinitions.ErrorsDeadletterqueueGroupEnable;

    private static int TimeoutMs => (int)ShareServices.WriteTimeout.TotalMilliseconds;

    private long WallClockMs => context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <returns>How many dead letters, from the first on, were handled; 0 if they are left to the next leader.</returns>
    internal async Task<int> SendAsync(string groupId, SharedLog log, IReadOnlyList<DeadLetter> letters)
    {
        string topic = log.Settings.DeadLetterTopic;
        if (!log.Settings.Limits.HasDeadLetters) return letters.Count;
        Outcome outcome = await attempts.RunAsync(
            () => TrySendAsync(groupId, topic, log, letters), static attempt => attempt.Error, new(ErrorCode.LeaderNotAvailable))
            .WithoutHostPool();
        if (outcome.Error == ErrorCode.None) return outcome.Count;
        if (attempts.IsStopped || log.View().Error != ErrorCode.None) return 0;
        string reason = outcome.Reason ?? outcome.Error.Message();
        if (_failures.ShouldLog(groupId, reason)) BrokerLog.DeadLettersLost(context.Logger, groupId, topic, reason);
        return outcome.Count > 0 ? outcome.Count : letters.Count;
    }

    private async ValueTask<Outcome> TrySendAsync(string groupId, string name, SharedLog log, IReadOnlyList<DeadLetter> letters)
    {
        MetadataImage image = context.Cluster.Image;
        string prefix = context.Cluster.BrokerValues().Get(GroupCoordinatorDefinitions.ErrorsDeadletterqueueTopicNamePrefix) ?? "";
        if (!name.StartsWith(prefix, StringComparison.Ordinal) || name.StartsWith("__", StringComparison.Ordinal))
        {
            return new(ErrorCode.InvalidConfig, $"its name has to begin with '{prefix}', and not with '__'");
        }

        if (image.Topic(name) is not { } topic) return await CreateAsync(name).WithoutHostPool();
        ConfigValues values = context.Cluster.Configs.TopicValues(
            image.ConfigsOf(new(ConfigResourceType.Topic, name)), image.DynamicConfigsOf(context.Cluster.NodeId));
        if (!values.Get(TakesDeadLetters)) return new(ErrorCode.InvalidConfig, $"it does not have {TakesDeadLetters.Name}=true");

        DeadLetterBatch builder = new(groupId, log.Replica, values.Get(TopicDefinitions.MaxMessageBytes));
        PartitionLog source = log.Replica.Log;
        bool copies = log.Settings.CopiesDeadLetters;
        using RemoteRead? remote = copies && letters[0].Offset < source.Tier.LocalStartOffset && log.Replica.Tier is { } tier
            ? await tier.Reads.ReadAsync(source, new(letters[0].Offset, long.MaxValue, RemoteReads.BytesMax), isCommitted: false, default)
                .WithoutHostPool()
            : null;
        if (remote?.Error is not (null or ErrorCode.None or ErrorCode.OffsetOutOfRange)) return new(ErrorCode.KafkaStorageError);
        RecordBatchBuilder batch = await log
            .OnReadThreadAsync(() => builder.Build(letters, copies, remote?.Records ?? default, WallClockMs))
            .WithoutHostPool();
        int count = batch.RecordCount, index = log.Replica.Name.Partition % topic.Partitions.Length;
        ErrorCode error = topic.Partitions[index].Leader == context.Cluster.NodeId
            ? await AppendAsync(topic, index, batch.BuildInPlace()).WithoutHostPool()
            : await ProduceAsync(topic, index, batch.BuildInPlace()).WithoutHostPool();
        return new(error, Count: count);
    }

    private async Task<Outcome> CreateAsync(string name)
    {
        if (!context.Cluster.BrokerValues().Get(GroupCoordinatorDefinitions.ErrorsDeadletterqueueAutoCreateTopicsEnable))
        {
            return new(ErrorCode.InvalidConfig, "it does not exist, and errors.deadletterqueue.auto.create.topics.enable is false");
        }

        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Configs =
                [new() { Name = TakesDeadLetters.Name, Value = "true" }, new() { Name = "message.timestamp.type", Value = "CreateTime" }],
        };
        await Task.WhenAll(creation.Begin([topic], client: null)).WithoutHostPool();
        return creation.LastErrorOf(name) is { } refusal ? new(ErrorCode.InvalidConfig, refusal) : new(ErrorCode.LeaderNotAvailable);
    }

    private async Task<ErrorCode> AppendAsync(TopicImage topic, int index, ReadOnlyMemory<byte> batch)
    {
        context.Partitions.Find(topic.Id, index, out Partition? partition);
        if (partition is null) return ErrorCode.NotLeaderOrFollower;
        await partition.Log.Disk.SwitchIfSlow();
        AppendOutcome outcome = partition.Append(batch, AllReplicas, WallClockMs, allowsZstd: true, out PartitionView after);
        return await OwnAppends.CommittedAsync(partition, outcome, after, context.Timers, TimeoutMs).WithoutHostPool();
    }

    private async Task<ErrorCode> ProduceAsync(TopicImage topic, int index, ReadOnlyMemory<byte> batch)
    {
        LedPartition partition = new(topic.Name, topic.Id, index, topic.Partitions[index].Leader);
        return (await peers.ProduceAsync(partition, batch, TimeoutMs).WithoutHostPool()).Error;
    }

    private sealed record Outcome(ErrorCode Error, string? Reason = null, int Count = 0);
}
