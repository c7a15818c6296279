using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Broker.Partitions.Directories;
using KafkaCompatBroker.Broker.Partitions.DiskFaults;
using KafkaCompatBroker.Broker.Partitions.Elections;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Broker.Partitions.Remote;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>
/// The replicas of this broker, like Kafka's ReplicaManager. Receives metadata images on the publisher's thread, and opens, assigns,
/// configures and deletes replicas before clients can see the image. Requests look replicas up without a lock.
/// </summary>
public sealed class PartitionHost
{
    private readonly ConcurrentDictionary<string, HostedTopic> _byName = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Uuid, HostedTopic> _byId = new();
    private readonly int _brokerId;
    private readonly BrokerConfig _config;
    private readonly LogStore _logs;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly LeaderContext _context;
    private readonly TopicSettingsSource _settings;
    private readonly Lock _applying = new();
    private readonly Lock _counting = new();
    private readonly HashSet<Uuid> _topicsWithOfflineReplicas = [];
    private readonly HashSet<Uuid> _copiedTopics = [];
    private readonly UnsupportedTopics _tieredTopics = new();
    private readonly ReplicaLogs _replicaLogs;
    private readonly IncompleteReplicas _incomplete;
    private readonly FencedReplicas _fenced;
    private readonly List<(TopicIdPartition Id, ReplicaFaults Fault)> _unreportedFaults = [];
    private MetadataPublisher? _publisher;
    private TopicTraffic _ofDeletedTopics;
    private volatile MetadataImage _image = MetadataImage.Empty;

    /// <param name="createTier">Tiered storage works on these replicas, so it is created with this object. It may return null.</param>
    public PartitionHost(
        BrokerConfig config, LogStore logs, Action<Partition, IsrProposal> propose, ReplicaFetchers? fetchers,
        Func<bool> isControllerOwn, Func<PartitionHost, TieredStorage?> createTier, TimeProvider time, ILogger logger)
    {
        (_config, _logs, _time, _logger, _brokerId) = (config, logs, time, logger, config.NodeId);
        (Fetchers, IsControllerOwn) = (fetchers, isControllerOwn);
        _settings = new(config.Resolver, _brokerId);
        _replicaLogs = new(_brokerId, logs);
        _incomplete = new(_brokerId, logs, logger);
        _fenced = new(_brokerId, logs);
        LagTimeMaxMs = config.Values.Get(ReplicationDefinitions.ReplicaLagTimeMaxMs);
        PrefersNearbyReplicas =
            config.Values.Get(ReplicationDefinitions.ReplicaSelectorClass) == "org.apache.kafka.common.replica.RackAwareReplicaSelector";
        Directories = new(config, logs);
        Throttles = new(config.Values, time);
        Bounds = new(config.StateMemory, logs, time, logger);
        fetchers?.Memory.Pool = Bounds;
        Ahead = new(isControllerOwn, time, logger);
        Moves = new(logs, FindByName, Throttles.Moves, time, logger);
        Withdrawals = new(this, time, logger);
        CatchUps = new(this, logs, config, logger);
        _context = new(id => _image.IsAlive(id), propose, LagTimeMaxMs, Withdrawals.Report) { Time = time };
        Tier = createTier(this);

        // The thread that has met the failure may hold the locks of a partition.
        logs.DirectoryFailed += () => logs.Directories.First(static directory => directory.IsOffline).Disk.Start(() =>
        {
            foreach (Partition partition in Partitions) partition.FailWaitsIfOffline();
        });

        Partition? FindByName(TopicPartition name) => _byName.GetValueOrDefault(name.Topic)?.Find(name.Partition);
    }

    /// <summary>How long a follower may lag and stay in the ISR.</summary>
    public long LagTimeMaxMs { get; }

    /// <summary>The replica fetchers; null if this broker does not replicate.</summary>
    public ReplicaFetchers? Fetchers { get; }

    /// <summary>Null if tiered storage is switched off.</summary>
    public TieredStorage? Tier { get; }

    /// <summary>Whether the active controller is known to be ours, and so accepts ReportReplicas.</summary>
    public Func<bool> IsControllerOwn { get; }

    /// <summary>The leader epochs and producer ids that the logs have used ahead of the metadata.</summary>
    public NumbersAhead Ahead { get; }

    /// <summary>How many replicas have lost records while the broker was down, and are not in sync again.</summary>
    public int IncompleteCount => _logs.Incomplete.FormerEnds.Count;

    /// <inheritdoc cref="LogStore.Failing"/>
    public FailingWork Failing => _logs.Failing;

    /// <inheritdoc cref="IncompleteReplicas.Lost"/>
    public IReadOnlyList<LostOffsets> LostOffsets => _incomplete.Lost;

    /// <summary>The broker whose replicas these are.</summary>
    public int BrokerId => _brokerId;

    /// <summary>Moves replicas between log directories.</summary>
    public ReplicaMoves Moves { get; }

    /// <summary>Replicas that give up leadership and leave the ISR while they have a fault.</summary>
    public ReplicaWithdrawals Withdrawals { get; }

    internal CompactedCatchUps CatchUps { get; }

    /// <summary>Chooses the log directory of new replicas.</summary>
    public DirectoryChoice Directories { get; }

    /// <summary>The replication throttles.</summary>
    public ReplicationThrottles Throttles { get; }

    public StatePool Bounds { get; }

    /// <summary>
    /// Whether consumers get a preferred read replica in their rack (KIP-392). Selectors other than Kafka's own cannot be loaded.
    /// </summary>
    public bool PrefersNearbyReplicas { get; }

    /// <summary>The image whose replicas are open.</summary>
    public MetadataImage Image => _image;

    /// <summary>The directories that hold replicas. The metadata log may have a separate one.</summary>
    public IReadOnlyList<string> DataDirectories => _config.LogDirectories;

    public long ScrubBytesPerSecondMax => _config.Damage.ScrubBytesPerSecondMax;

    /// <summary>Whether the disk of any log directory is slow now.</summary>
    public bool HasSlowDisk
    {
        get
        {
            // Indexed, to avoid allocating an enumerator for each produce.
            for (int index = 0; index < _logs.Directories.Count; index++)
            {
                if (_logs.Directories[index].Disk.IsSlow) return true;
            }

            return false;
        }
    }

    /// <summary>Every replica of this broker.</summary>
    public IEnumerable<Partition> Partitions
    {
        get
        {
            foreach ((_, HostedTopic topic) in _byId)
            {
                foreach (Partition? partition in topic.Partitions)
                {
                    if (partition is not null) yield return partition;
                }
            }
        }
    }

    /// <summary>
    /// The traffic of each topic that has replicas on this broker, and the total since the start, including deleted topics.
    /// </summary>
    internal (IReadOnlyList<(string Topic, TopicTraffic Traffic)> ByTopic, TopicTraffic Sum) ReadTraffic()
    {
        List<(string Topic, TopicTraffic Traffic)> byTopic = [];
        lock (_counting)
        {
            TopicTraffic sum = _ofDeletedTopics;
            foreach ((_, HostedTopic topic) in _byId)
            {
                TopicTraffic traffic = topic.Counts.Read();
                sum += traffic;
                if (topic.Partitions.Any(static partition => partition is not null)) byTopic.Add((topic.Name, traffic));
            }

            return (byTopic, sum);
        }
    }

    /// <summary>
    /// Records a failed append. Clients are expected to handle some errors (not the leader, too large, corrupted in transit). The others
    /// count as failures of this broker and are logged.
    /// </summary>
    internal void AppendFailed(Partition partition, in AppendOutcome outcome)
    {
        if (outcome.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId
            or ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.CorruptMessage or ErrorCode.KafkaStorageError
            or ErrorCode.PolicyViolation)
        {
            return;
        }

        partition.Counts.ProduceFailed();
        BrokerLog.AppendFailed(_logger, partition.Name, outcome.Error, outcome.Message ?? outcome.Error.Message());
    }

    /// <summary>Finds a replica by topic name.</summary>
    /// <returns>UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER when other brokers hold it, KAFKA_STORAGE_ERROR, or none.</returns>
    public ErrorCode Find(string topic, int index, out Partition? partition)
    {
        partition = _byName.TryGetValue(topic, out HostedTopic? hosted) ? hosted.Find(index) : null;
        return partition is not null ? ErrorCode.None : LookupError(_image.Topic(topic), hosted, index);
    }

    /// <summary>Finds a replica by topic id.</summary>
    /// <returns>UNKNOWN_TOPIC_ID, or the same errors as the lookup by name.</returns>
    public ErrorCode Find(Uuid topicId, int index, out Partition? partition)
    {
        partition = _byId.TryGetValue(topicId, out HostedTopic? hosted) ? hosted.Find(index) : null;
        if (partition is not null) return ErrorCode.None;

        TopicImage? topic = _image.Topic(topicId);
        return topic is null ? ErrorCode.UnknownTopicId : LookupError(topic, hosted, index);
    }

    /// <summary>Keeps offsets of groups for a deleted topic, if the setting says so, in the directory of their coordinator's log.</summary>
    internal void KeepOffsets(int shard, TopicImage topic, MetadataImage before, DeletedTopicFile.OffsetData[] offsets)
    {
        var keptAs = DeletedTopics.Describe(topic, before, _image, _config.Resolver, _settings, _time.GetUtcNow().ToUnixTimeMilliseconds());
        if (keptAs is null || _logs.Find(new(TopicName.GroupMetadata, shard)) is not { } log) return;
        keptAs.Offsets = offsets;
        log.Disk.Start(() => _logs.DirectoryOf(log).KeepOffsets(keptAs));
    }

    /// <summary>The metadata of a partition that other brokers host; null if it does not exist.</summary>
    public PartitionImage? Placement(string topic, int index) => _image.Topic(topic)?.Partition(index);

    /// <summary>The metadata of a partition by topic id; null if it does not exist.</summary>
    public PartitionImage? Placement(Uuid topicId, int index) => _image.Topic(topicId)?.Partition(index);

    /// <summary>Fails all waiting requests at shutdown, so that clients look for another leader.</summary>
    public void Stop()
    {
        Moves.Stop();
        Bounds.ReportToPlan(isStopping: true);
        foreach (Partition partition in Partitions) partition.Abandon(ErrorCode.NotLeaderOrFollower);
        foreach (Partition partition in Partitions) partition.WaitForWrite();
    }

    /// <summary>The endpoints of some brokers on a listener. Brokers without that listener are left out.</summary>
    public IEnumerable<BrokerEndpoint> Endpoints(IEnumerable<int> brokers, string listener)
    {
        foreach (int id in brokers)
        {
            if (_image.Brokers.TryGetValue(id, out BrokerImage? broker) && broker.EndpointOf(listener) is { } endpoint)
            {
                yield return new(id, endpoint.Host, endpoint.Port, broker.Rack);
            }
        }
    }

    /// <summary>
    /// Loads all logs on disk, even those that are no longer assigned to this broker. The image may be stale, so producers do not expire
    /// under it; logs get their current configuration when their replicas are opened.
    /// </summary>
    /// <remarks>For the same reason any log may be tiered. One that is not moves its start to its first segment when it is
    /// opened.</remarks>
    public void Load(MetadataImage image)
    {
        Bounds.Configure(image.DynamicConfigsOf(_brokerId));
        Bounds.Partitions.LoadingCount =
            image.TopicsById.Values.Sum(topic => topic.Partitions.Count(partition => partition.Replicas.Contains(_brokerId)));
        _logs.Load(name =>
            _settings.Of(image, name.Topic).Log with { ProducerExpirationMs = long.MaxValue, Tiering = Tier is null ? null : new() });
        Bounds.Partitions.LoadingCount = 0;
    }

    /// <summary>Opens every replica of the latest image and subscribes to metadata updates.</summary>
    public void SubscribeTo(MetadataPublisher publisher) => publisher.Subscribe(
        image =>
        {
            _publisher = publisher;
            _incomplete.Confirm(image);
            MetadataChanges everything = new();
            everything.ChangedTopics.UnionWith(image.TopicsById.Keys);
            everything.ChangedBrokers.UnionWith(image.Brokers.Keys);
            Apply(image, everything);
            Ahead.FindProducerId(_logs.Logs);
            _logs.RecordLogStarts();
            Moves.Resume();
        },
        (_, after, changes) => Apply(after, changes));

    /// <summary>Retries opening replicas whose logs could not be created: the disk may have space, or respond, by now.</summary>
    /// <returns>False when some still cannot be opened.</returns>
    public bool OpenOffline()
    {
        List<Uuid> opened = [];
        try
        {
            lock (_applying) return OpenOfflineLocked(opened);
        }
        finally
        {
            // Coordinators, tiering and the reports of directories learn of replicas only from the publisher, whose lock comes first.
            if (opened.Count > 0) _publisher!.Announce(opened);
        }
    }

    private bool OpenOfflineLocked(List<Uuid> opened)
    {
        bool isAllDeleted = _replicaLogs.DeleteLeftovers();
        foreach (Uuid id in _topicsWithOfflineReplicas.ToArray())
        {
            try
            {
                int countBefore = CountReplicas(id);
                if (_image.Topic(id) is { } topic && ApplyTopic(_image, topic)) _topicsWithOfflineReplicas.Remove(id);
                if (CountReplicas(id) > countBefore) opened.Add(id);
            }
            catch (Exception cause) when (cause is not IOException)
            {
                Supervisor.Current.Fail(cause);
                throw;
            }
        }

        ReportFaults();
        return isAllDeleted && _topicsWithOfflineReplicas.Count == 0;

        int CountReplicas(Uuid id) => _byId.GetValueOrDefault(id)?.Partitions.Count(static partition => partition is not null) ?? 0;
    }

    private void Apply(MetadataImage image, MetadataChanges changes)
    {
        lock (_applying) ApplyLocked(image, changes);
    }

    private void ApplyLocked(MetadataImage image, MetadataChanges changes)
    {
        Throttles.Configure(image.DynamicConfigsOf(_brokerId));
        Bounds.Configure(image.DynamicConfigsOf(_brokerId));
        if (changes.ChangedBrokers.Count + changes.ChangedConfigs.Count > 0) ResizeFetchers(image);
        if (changes.IsSnapshot) KeepUnassigned(image);
        foreach (TopicImage topic in changes.DeletedTopics.Values) Delete(topic, image);
        Partition[] stopped = changes.ChangedConfigs.Contains(OwnNotes.Resource) ? TakeStoppedCopies(image) : [];
        foreach (Partition partition in stopped) partition.Mirror.BeginStop();
        foreach (Uuid id in changes.ChangedTopics)
        {
            if (image.Topic(id) is { } topic) ApplyTopic(image, topic);
        }

        foreach (Partition partition in stopped) partition.Mirror.EndStop(_time.GetUtcNow().ToUnixTimeMilliseconds());
        if (changes.ChangedConfigs.Count > 0) ApplyConfigs(image, changes.ChangedConfigs);
        _image = image;
        if (changes.ChangedBrokers.Count > 0) ForgetJoining(image, changes);
        if (changes.ChangedTopics.Count > 0 || changes.DeletedTopics.Count > 0) _incomplete.Update(image);
        if (changes.ChangedTopics.Count + changes.DeletedTopics.Count + changes.ChangedBrokers.Count > 0) _fenced.Update(image, changes);
        ReportFaults();
    }

    // Fencing a broker changes no partition whose ISR lacks it.
    private void ForgetJoining(MetadataImage image, MetadataChanges changes)
    {
        HashSet<int> inactive = [.. changes.ChangedBrokers.Where(id => image.Brokers.GetValueOrDefault(id) is not { IsActive: true })];
        if (inactive.Count == 0) return;
        foreach (Partition partition in Partitions.Where(partition => inactive.Any(partition.IsJoining)))
        {
            partition.ForgetJoining(inactive.Contains);
        }
    }

    // A snapshot does not say why a replica is missing in it. These logs leave the store, so the rest of the change deletes none of them.
    private void KeepUnassigned(MetadataImage image)
    {
        foreach (Partition partition in Partitions)
        {
            if (image.Topic(partition.TopicId)?.Partition(partition.Name.Partition)?.Replicas.Contains(_brokerId) == true) continue;
            Fetchers?.Unfollow(partition);
            partition.Abandon(ErrorCode.NotLeaderOrFollower);
            _replicaLogs.Keep(partition.Name);
        }
    }

    private Partition[] TakeStoppedCopies(MetadataImage image)
    {
        Uuid[] ids = [.. _copiedTopics.Where(id => image.CopiedFrom(id) is null)];
        _copiedTopics.ExceptWith(ids);
        return [.. ids.SelectMany(id => _byId.GetValueOrDefault(id)?.Partitions ?? []).OfType<Partition>()];
    }

    // Withdrawals are decided from the image, so report faults only once it contains the replicas.
    private void ReportFaults()
    {
        foreach ((TopicIdPartition id, ReplicaFaults fault) in _unreportedFaults) Withdrawals.Report(id, fault);
        _unreportedFaults.Clear();
    }

    /// <summary>False when a replica is offline.</summary>
    private bool ApplyTopic(MetadataImage image, TopicImage topic)
    {
        bool hasAllReplicas = true;
        HostedTopic? hosted = _byId.GetValueOrDefault(topic.Id);
        TopicImage? before = _image.Topic(topic.Id);
        TopicSettings? settings = null;
        TopicCounts counts = hosted?.Counts ?? new();
        Partition?[] partitions = new Partition?[topic.Partitions.Length];
        long wallClockMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        for (int index = 0; index < partitions.Length; index++)
        {
            PartitionImage partition = topic.Partitions[index];
            Partition? replica = hosted?.Find(index);
            if (replica is not null && ReferenceEquals(before?.Partition(index), partition))
            {
                partitions[index] = replica;
                continue;
            }

            if (!partition.Replicas.Contains(_brokerId))
            {
                if (replica is not null) Drop(replica, ErrorCode.NotLeaderOrFollower);
                continue;
            }

            settings ??= _settings.Of(image, topic.Name);
            replica ??= Open(image, topic, index, settings, counts);
            partitions[index] = replica;
            hasAllReplicas &= replica is not null;
            if (replica is null) continue;
            replica.Throttled = settings.ThrottledRolesOf(index);
            replica.Assign(AssignmentOf(partition), settings.MinInSyncReplicas, wallClockMs);
            FollowLeader(replica, partition);
        }

        HostedTopic next = new(topic.Name, topic.Id, partitions, counts, hasAllReplicas);
        _byId[topic.Id] = next;
        _byName[topic.Name] = next;
        return hasAllReplicas;
    }

    private void ApplyConfigs(MetadataImage image, HashSet<ConfigResource> changed)
    {
        if (changed.Contains(ConfigResource.AllBrokers) || changed.Contains(ConfigResource.Broker(_brokerId)))
        {
            foreach ((_, HostedTopic topic) in _byId) Configure(image, topic);
            return;
        }

        foreach (ConfigResource resource in changed)
        {
            if (resource.Type == ConfigResourceType.Topic && _byName.TryGetValue(resource.Name, out HostedTopic? topic))
            {
                Configure(image, topic);
            }
        }
    }

    private void ResizeFetchers(MetadataImage image) => Fetchers?.Resize(
        FetcherCount.Configured(_config.Resolver, image.DynamicConfigsOf(_brokerId))
            ?? FetcherCount.ByDefault(
                MemoryPlan.OfProcess.Processors, image.Brokers.Count, _logs.Directories.Count,
                FetcherCount.ConnectionsMax(_config.Resolver.BrokerValues(image.DynamicConfigsOf(_brokerId)))));

    private void Configure(MetadataImage image, HostedTopic topic)
    {
        TopicSettings settings = _settings.Of(image, topic.Name);
        foreach (Partition? partition in topic.Partitions)
        {
            if (partition is null) continue;
            partition.Throttled = settings.ThrottledRolesOf(partition.Name.Partition);
            partition.Configure(settings.Log, settings.MinInSyncReplicas);
        }
    }

    private void Delete(TopicImage topic, MetadataImage image)
    {
        _topicsWithOfflineReplicas.Remove(topic.Id);
        HostedTopic? hosted;
        lock (_counting)
        {
            if (!_byId.TryRemove(topic.Id, out hosted)) return;
            _ofDeletedTopics += hosted.Counts.Read();
        }

        // A topic of the same name may exist again, with another id.
        _byName.TryRemove(new KeyValuePair<string, HostedTopic>(topic.Name, hosted));
        var keptAs = DeletedTopics.Describe(topic, _image, image, _config.Resolver, _settings, _time.GetUtcNow().ToUnixTimeMilliseconds());
        foreach (Partition partition in hosted.Partitions.OfType<Partition>())
        {
            bool isKept = DeletedTopics.WasComplete(topic.Partition(partition.Name.Partition), _brokerId);
            Drop(partition, ErrorCode.UnknownTopicOrPartition, isKept ? keptAs : null);
        }
    }

    private void FollowLeader(Partition replica, PartitionImage partition)
    {
        if (partition.Leader >= 0 && partition.Leader != _brokerId && !replica.Log.IsOffline)
        {
            Fetchers?.Follow(replica, partition.Leader, partition.LeaderEpoch, Throttles.Followers, CatchUps);
        }
        else
        {
            Fetchers?.Unfollow(replica);
        }
    }

    private void Drop(Partition partition, ErrorCode error, DeletedTopicFile.TopicData? keptAs = null)
    {
        Fetchers?.Unfollow(partition);
        partition.Abandon(error);
        Withdrawals.Clear(partition.Id, ReplicaFaults.MissedTombstones);
        _replicaLogs.Delete(partition.Name, keptAs);
    }

    private Partition? Open(MetadataImage image, TopicImage topic, int index, TopicSettings settings, TopicCounts counts)
    {
        TopicPartition name = new(topic.Name, index);
        if (Tier is null && _tieredTopics.MustStayOffline(_image, image, topic, _logger)) return null;
        try
        {
            if (_replicaLogs.Open(image, topic, index, settings.Log, Directories) is { } log)
            {
                int leaderEpoch = topic.Partitions[index].LeaderEpoch;
                if (log.HighestEpoch > leaderEpoch && Ahead.MustWait(log, leaderEpoch, log.HighestEpoch))
                {
                    _topicsWithOfflineReplicas.Add(topic.Id);
                    return null;
                }

                if (log.MayHaveErasedKeys) _unreportedFaults.Add((new(topic.Id, index), ReplicaFaults.MissedTombstones));
                CatchUps.NoteAbsence(log, topic.Partitions[index], _time.GetUtcNow().ToUnixTimeMilliseconds());
                MirrorSource? copiedFrom = image.CopiedFrom(topic.Id);
                if (copiedFrom is not null) _copiedTopics.Add(topic.Id);
                return new Partition(name, topic.Id, _brokerId, log, _context, copiedFrom, counts, Tier);
            }

            _unreportedFaults.Add((new(topic.Id, index), ReplicaFaults.DiskStalled));
            if (_topicsWithOfflineReplicas.Add(topic.Id)) WithdrawalLog.CreationDelayed(_logger, name);
        }
        catch (Exception cause) when (cause is StorageException or DiskFullException)
        {
            if (cause is DiskFullException) _unreportedFaults.Add((new(topic.Id, index), ReplicaFaults.DiskFull));
            if (_topicsWithOfflineReplicas.Add(topic.Id)) BrokerLog.PartitionOffline(_logger, cause, name);
        }

        return null;
    }

    // Replicas are added and removed shortly before the image is updated.
    private ErrorCode LookupError(TopicImage? topic, HostedTopic? hosted, int index)
    {
        if (topic?.Partition(index) is not { } partition) return ErrorCode.UnknownTopicOrPartition;
        return hosted is { HasAllReplicas: false } && partition.Replicas.Contains(_brokerId)
            ? ErrorCode.KafkaStorageError
            : ErrorCode.NotLeaderOrFollower;
    }

    private static PartitionAssignment AssignmentOf(PartitionImage partition) =>
        new(partition.Leader, partition.LeaderEpoch, partition.PartitionEpoch, partition.Replicas, partition.Isr)
        {
            Withdrawn = partition.Directories.Contains(Uuid.LostDirectory)
                ? [.. partition.Replicas.Where((_, at) => partition.Directories.ElementAtOrDefault(at) == Uuid.LostDirectory)] : [],
        };
}
