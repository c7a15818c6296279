using System.Collections.Immutable;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Coordinators;

/// <summary>
/// Runs the shards of one coordinator: one for each partition of its topic that this broker leads. It receives metadata images on the
/// publisher's thread and posts the work to the shards' mailboxes. Commands may come from any thread.
/// </summary>
public sealed class CoordinatorRuntime<TShard> : IDisposable
    where TShard : class, ICoordinatorShard
{
    private readonly CoordinatorOptions _options;
    private readonly PartitionHost _partitions;
    private readonly SemaphoreSlim _loads;
    private readonly ShardContext<TShard> _context;
    private volatile Assigned _assigned = new(Uuid.Zero, []);

    public CoordinatorRuntime(
        CoordinatorOptions options, ShardFactory<TShard> create, PartitionHost partitions, TimerQueue timers, TimeProvider time,
        ILogger logger)
    {
        _options = options;
        _partitions = partitions;
        _loads = new SemaphoreSlim(options.LoadsAtOnce);
        _context = new ShardContext<TShard>(options, create, timers, time, _loads, logger, partitions.Failing);
        options.Bound?.Sampling += SampleAsync;
    }

    /// <summary>Name of the internal topic.</summary>
    public string Topic => _options.Topic;

    /// <summary>The number of partitions of the topic; 0 while it does not exist.</summary>
    public int ShardCount => _assigned.Hosts.Length;

    /// <summary>Whether any shard is reading its log, other than to try again after a failure.</summary>
    public bool IsLoading => _assigned.Hosts.Any(static host => host.IsLoading);

    /// <summary>The partition that owns a key, such as a group id or a transactional id; null while the topic does not exist.</summary>
    public int? PartitionOf(string key)
    {
        int count = _assigned.Hosts.Length;
        return count == 0 ? null : JavaHash.CoordinatorPartition(key, count);
    }

    /// <summary>Runs a command on the shard that owns a key. Completes when the command's records are committed.</summary>
    public ValueTask<ShardResult<TResponse>> ExecuteAsync<TResponse>(string key, Action<TShard, ShardStep, Reply<TResponse>> command)
        where TResponse : class
    {
        ImmutableArray<ShardHost<TShard>> hosts = _assigned.Hosts;
        return hosts.IsEmpty
            ? new(new ShardResult<TResponse>(ErrorCode.NotCoordinator, null))
            : hosts[JavaHash.CoordinatorPartition(key, hosts.Length)].ExecuteAsync(command);
    }

    /// <summary>Runs a command on the shard of one partition.</summary>
    public ValueTask<ShardResult<TResponse>> ExecuteAsync<TResponse>(int partition, Action<TShard, ShardStep, Reply<TResponse>> command)
        where TResponse : class
    {
        ImmutableArray<ShardHost<TShard>> hosts = _assigned.Hosts;
        return (uint)partition >= (uint)hosts.Length
            ? new(new ShardResult<TResponse>(ErrorCode.NotCoordinator, null))
            : hosts[partition].ExecuteAsync(command);
    }

    /// <summary>Runs a read-only query on the shard that owns a key. The result reflects committed state.</summary>
    public Task<ShardResult<TResponse>> ReadAsync<TResponse>(string key, Action<TShard, ShardStep, Reply<TResponse>> query)
        where TResponse : class
    {
        ImmutableArray<ShardHost<TShard>> hosts = _assigned.Hosts;
        return hosts.IsEmpty
            ? Task.FromResult(new ShardResult<TResponse>(ErrorCode.NotCoordinator, null))
            : hosts[JavaHash.CoordinatorPartition(key, hosts.Length)].ReadAsync(query);
    }

    /// <summary>Runs a read-only query on every shard that this broker leads. The results reflect committed state.</summary>
    public Task<ShardResult<TResponse>[]> ReadAllAsync<TResponse>(Action<TShard, ShardStep, Reply<TResponse>> query)
        where TResponse : class =>
        Task.WhenAll(_assigned.Hosts.Where(host => host.IsLed).ToArray(host => host.ReadAsync(query)));
    /// <summary>
    /// Appends a transaction marker to one partition and applies it to the shard. Completes when the marker is committed.
    /// </summary>
    /// <returns>None, NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, or the error of the append.</returns>
    public Task<ErrorCode> WriteMarkerAsync(int partition, TransactionMarker marker)
    {
        ImmutableArray<ShardHost<TShard>> hosts = _assigned.Hosts;
        return (uint)partition >= (uint)hosts.Length
            ? Task.FromResult(ErrorCode.NotCoordinator) : hosts[partition].WriteMarkerAsync(marker);
    }

    /// <summary>
    /// Loads the shards that this broker leads and subscribes to metadata updates. Call it after the partition host has subscribed.
    /// </summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe(Assign, Apply);

    /// <summary>Fails all waiting requests at shutdown, so that clients look for another coordinator.</summary>
    public void Stop()
    {
        Assigned assigned = _assigned;
        _assigned = new(Uuid.Zero, []);
        foreach (ShardHost<TShard> host in assigned.Hosts) host.Stop();
    }

    public void Dispose() => _loads.Dispose();

    private async Task<StateHolder[]> SampleAsync(long stepBytes)
    {
        ShardResult<StateHolder[]>[] samples = await ReadAllAsync<StateHolder[]>(
            (shard, step, reply) => step.Respond(reply, CoordinatorBound.Sample(shard.Holders, stepBytes))).WithoutHostPool();
        return [.. samples.SelectMany(static sample => sample.Response ?? [])];
    }

    private void Apply(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        Uuid topicId = _assigned.TopicId;
        if (changes.DeletedTopics.ContainsKey(topicId)) Stop();
        if (after.Topic(_options.Topic) is { } topic && changes.ChangedTopics.Contains(topic.Id)) Assign(after);
        if (!AffectsShards(changes)) return;

        foreach (ShardHost<TShard> host in _assigned.Hosts)
        {
            if (host.IsLed) host.MetadataChanged(after, changes);
        }
    }

    private static bool AffectsShards(MetadataChanges changes) =>
        changes.ChangedTopics.Count > 0
        || changes.DeletedTopics.Count > 0
        || changes.ChangedConfigs.Count > 0
        || changes.ChangedBrokers.Count > 0
        || changes.HasFeatureChanges;

    private void Assign(MetadataImage image)
    {
        if (image.Topic(_options.Topic) is not { } topic) return;

        _options.Bound?.Assign(_options.BrokerId, [.. topic.Partitions.Select(static each => (each.Leader, each.Replicas.ToArray()))]);
        ImmutableArray<ShardHost<TShard>> known = _assigned.TopicId == topic.Id ? _assigned.Hosts : [];
        ImmutableArray<ShardHost<TShard>> hosts =
            [.. known, .. Enumerable.Range(known.Length, topic.Partitions.Length - known.Length)
                .Select(index => new ShardHost<TShard>(_context, index))];
        for (int index = 0; index < hosts.Length; index++)
        {
            PartitionImage partition = topic.Partitions[index];
            _partitions.Find(topic.Id, index, out Partition? replica);
            if (partition.Leader != _options.BrokerId)
            {
                hosts[index].Resign(partition.LeaderEpoch);
            }
            else if (replica is null)
            {
                // The log may still be opened in this epoch, and a shard is never elected in an epoch from which it has resigned.
                hosts[index].Resign(partition.LeaderEpoch - 1);
            }
            else
            {
                hosts[index].Elect(replica, partition.LeaderEpoch, image);
            }
        }

        _assigned = new(topic.Id, hosts);
    }

    private sealed record Assigned(Uuid TopicId, ImmutableArray<ShardHost<TShard>> Hosts);
}
