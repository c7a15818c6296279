using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Coordinators.Groups.Offsets;
using KafkaCompatBroker.Coordinators.Groups.Share;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators.Groups;

/// <summary>Builds the group coordinator from this broker's configuration.</summary>
/// <param name="cluster">The newest image, which holds the dynamic configuration.</param>
/// <param name="initializeShareState">Initializes the share state of partitions that a share group starts to consume.</param>
public sealed class GroupCoordinator(
    ClusterView cluster, Action<CoordinatorRuntime<GroupShard>, int, InitializeShareState> initializeShareState)
{
    private volatile CurrentSettings? _settings;

    /// <summary>Creates the runtime, which serves requests once it subscribes to the metadata.</summary>
    public CoordinatorRuntime<GroupShard> CreateRuntime(PartitionHost partitions, TimerQueue timers, TimeProvider time, ILogger logger)
    {
        ConfigValues values = cluster.BrokerValues();
        CoordinatorRuntime<GroupShard> runtime = null!;
        CoordinatorOptions options = new()
        {
            OutlivesEpochs = true,
            BrokerId = cluster.NodeId,
            Log = CoordinatorLog.Group,
            Topic = TopicName.GroupMetadata,
            Bound = partitions.Bounds.Groups,
            Codec = (CompressionType)values.Get(GroupCoordinatorDefinitions.OffsetsTopicCompressionCodec),
            CommitTimeoutMs = () => cluster.BrokerValues().Get(GroupCoordinatorDefinitions.OffsetsCommitTimeoutMs),
            AppendLingerMs = values.Get(GroupCoordinatorDefinitions.GroupCoordinatorAppendLingerMs),
            KeptBufferBytesMax = () => cluster.BrokerValues().Get(GroupCoordinatorDefinitions.GroupCoordinatorCachedBufferMaxBytes),
            LoadBufferBytes = values.Get(GroupCoordinatorDefinitions.OffsetsLoadBufferSize),
            Effects = (partition, _, effect) => RunEffect(runtime, partitions, partition, effect, logger),
            LoadsAtOnce = Math.Min(values.Get(GroupCoordinatorDefinitions.GroupCoordinatorThreads), Environment.ProcessorCount),
        };
        runtime = new CoordinatorRuntime<GroupShard>(
            options, (_, _) => new GroupShard(Settings, RandomId.Next, options.Bound), partitions, timers, time, logger);
        return runtime;
    }

    private void RunEffect(CoordinatorRuntime<GroupShard> runtime, PartitionHost host, int partition, ShardEffect effect, ILogger logger)
    {
        switch (effect)
        {
            case TopicResolution resolution:
                Resolve(runtime, partition, resolution);
                break;
            case InitializeShareState state:
                initializeShareState(runtime, partition, state);
                break;
            case OffsetsDropped dropped:
                host.KeepOffsets(partition, dropped.Topic, dropped.Before, dropped.Offsets);
                break;
            case RebalanceBegan began:
                BrokerLog.RebalanceBegan(logger, began.GroupId, began.Generation, began.Reason);
                break;
            case RebalanceEnded ended:
                BrokerLog.RebalanceEnded(logger, ended.GroupId, ended.Generation, ended.MemberCount);
                break;
            case MemberFailed failed:
                BrokerLog.MemberFailed(logger, failed.MemberId, failed.GroupId);
                break;
            default:
                break;
        }
    }

    private static void Resolve(CoordinatorRuntime<GroupShard> runtime, int partition, TopicResolution resolution) => Workers.Run(() =>
    {
        IReadOnlyDictionary<string, IReadOnlySet<string>> found = resolution.Run();
        return runtime.ExecuteAsync<TopicResolution>(
            partition, (shard, step, reply) => shard.TopicsResolved(step, resolution, found, reply)).ToTask();
    }).LogFailure("resolution of a regular expression");

    /// <summary>The current settings, parsed once for each configuration change.</summary>
    private GroupSettings Settings()
    {
        ConfigValues values = cluster.BrokerValues();
        if (_settings is { } known && ReferenceEquals(known.Source, values)) return known.Settings;

        GroupSettings settings = GroupSettings.From(values);
        _settings = new CurrentSettings(values, settings);
        return settings;
    }

    private sealed record CurrentSettings(ConfigValues Source, GroupSettings Settings);
}
