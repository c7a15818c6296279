using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Tests.Serving;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

/// <summary>A coordinator with one partition and a real log. Each test decides whether this broker is the leader.</summary>
public abstract class CoordinatorTests : IDisposable
{
    private protected const int Local = 1;
    private protected const int Other = 2;

    private protected static readonly Uuid TopicId = new(7, 7);
    private protected static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly string _directory = Directory.CreateTempSubdirectory("coordinator-").FullName;
    private readonly LogStore _logs;

    private protected ImageSource Images { get; } = new();

    private protected TimerQueue Timers { get; } = new(TimeProvider.System);

    private protected PartitionHost Host { get; }

    private protected List<OffsetsShard> Shards { get; } = [];

    private protected ConcurrentQueue<(LogLevel Level, string Text)> Lines { get; } = [];

    private protected CompressionType Codec { get; set; }

    private protected int CommitTimeoutMs { get; set; } = 60_000;

    private protected int AppendLingerMs { get; set; }

    private protected bool OutlivesEpochs { get; set; }
    private protected CoordinatorRuntime<OffsetsShard>? Runtime { get; private set; }

    protected CoordinatorTests()
    {
        _logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance);
        Host = new PartitionHost(
            ImageSource.Config(_directory), _logs, static (_, _) => { }, fetchers: null, static () => true,
            createTier: static _ => null, TimeProvider.System, NullLogger.Instance);
        Host.SubscribeTo(Images.Publisher);
    }

    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Runtime?.Stop();
        Runtime?.Dispose();
        Timers.Dispose();
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private protected void Start()
    {
        Runtime = new(Options(), Create, Host, Timers, TimeProvider.System, new RecordingLog<object>(Lines));
        Runtime.SubscribeTo(Images.Publisher);
    }

    private protected CoordinatorOptions Options() => new()
    {
        BrokerId = Local,
        Log = CoordinatorLog.Group,
        Topic = TopicName.GroupMetadata,
        Codec = Codec,
        CommitTimeoutMs = () => CommitTimeoutMs,
        AppendLingerMs = AppendLingerMs,
        OutlivesEpochs = OutlivesEpochs,
    };

    private OffsetsShard Create(int partition, int leaderEpoch)
    {
        OffsetsShard shard = new();
        Shards.Add(shard);
        return shard;
    }

    private protected async Task LeadAsync()
    {
        if (Images.Publisher.Image.Topic(TopicId) is null) Images.Publish(Topic(), Partition(Local, epoch: 0));
        Start();

        // Does not await the response, which might wait for followers. Tests rely on commands running inline, which happens only after the
        // thread that loaded the shard has left the mailbox.
        await UntilAsync(() =>
        {
            Thread? runner = null;
            _ = SubmitAsync((_, _, _) => runner = Thread.CurrentThread);
            return runner == Thread.CurrentThread;
        });
    }

    private protected Task<ShardResult<Seen>> SubmitAsync(Action<OffsetsShard, ShardStep, Reply<Seen>> command) =>
        Runtime!.ExecuteAsync("g", command).AsTask();

    private protected Task<ShardResult<Seen>> FetchAsync(string group) =>
        SubmitAsync((shard, step, reply) => shard.Fetch(step, group, reply));

    private protected async Task<long> CommitAsync(string group, long offset) =>
        (await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, group, offset, reply))).Response!.Offset;

    private protected async Task<long> OffsetAsync(string group)
    {
        ShardResult<Seen> response = await UntilAsync(
            () => FetchAsync(group), result => result.Error != ErrorCode.CoordinatorLoadInProgress);
        return response.Response!.Offset;
    }

    private protected static TopicRecord Topic(Uuid? id = null) => new() { Name = TopicName.GroupMetadata, TopicId = id ?? TopicId };

    private protected static ConfigRecord MinInSync(int count) => Config("min.insync.replicas", $"{count}");

    private protected static ConfigRecord Config(string name, string value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = TopicName.GroupMetadata, Name = name, Value = value };

    private protected static PartitionRecord Partition(int leader, int epoch, params int[] replicas) =>
        Partition(leader, epoch, epoch, replicas.Length == 0 ? [leader] : replicas, replicas.Length == 0 ? [leader] : replicas, TopicId);

    private protected static PartitionRecord Partition(int leader, int epoch, int partitionEpoch, int[] isr, params int[] replicas) =>
        Partition(leader, epoch, partitionEpoch, isr, replicas, TopicId);

    private protected static PartitionRecord Partition(
        int leader, int epoch, int partitionEpoch, int[] isr, int[] replicas, Uuid topicId) => new()
        {
            TopicId = topicId,
            PartitionId = 0,
            Replicas = replicas,
            Isr = isr,
            Leader = leader,
            LeaderEpoch = epoch,
            PartitionEpoch = partitionEpoch,
            Directories = [.. replicas.Select(_ => Uuid.Zero)],
        };
}
