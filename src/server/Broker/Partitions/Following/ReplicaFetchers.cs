using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Broker.Partitions.Repair;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>
/// Manages the replica fetchers for the replicas that this broker follows. There are <c>num.replica.fetchers</c> for each leader and log
/// directory, so that a slow disk does not delay the others. They are created on demand. <see cref="PartitionHost"/> calls this class when
/// the metadata changes. Thread-safe.
/// </summary>
public sealed class ReplicaFetchers
{
    private readonly ClusterView _cluster;
    private readonly PeerListener _listener;
    private readonly ReplicaFetcherContext _context;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Directory, int Index), PeerConnections> _connections = [];
    private readonly Dictionary<(int LeaderId, string Directory, int Index), ReplicaFetcher> _fetchers = [];
    private readonly Dictionary<TopicIdPartition, (LocalFollower Follower, ReplicaFetcher Lane, long Turn)> _followed = [];
    private readonly Dictionary<(int LeaderId, string Directory), long> _turns = [];
    private readonly int _receiveBufferBytes;
    private int _fetchersPerLeader;
    private bool _isStopped;

    /// <param name="cluster">The leaders' endpoints, and this broker's configuration.</param>
    /// <param name="listener">The inter-broker listener.</param>
    /// <param name="brokerEpoch">Returns the current broker epoch.</param>
    public ReplicaFetchers(ClusterView cluster, PeerListener listener, Func<long> brokerEpoch, TimeProvider time, ILogger logger)
    {
        _cluster = cluster;
        _listener = listener;
        ConfigValues values = cluster.BrokerValues();

        // Kafka's default would limit a follower to 64 KiB for each round trip. The kernel tunes a buffer whose size is not set.
        ConfigDefinition<int> receiveBuffer = ReplicationDefinitions.ReplicaSocketReceiveBufferBytes;
        _receiveBufferBytes = cluster.Configs.StaticConfigs.ContainsKey(receiveBuffer.Name) ? values.Get(receiveBuffer) : -1;
        _fetchersPerLeader = values.Get(ReplicationDefinitions.NumReplicaFetchers);
        FollowerLimits limits = new(
            cluster.NodeId,
            Math.Max(0, values.Get(ReplicationDefinitions.ReplicaFetchMinBytes)),
            values.Get(ReplicationDefinitions.ReplicaFetchMaxBytes),
            values.Get(ReplicationDefinitions.ReplicaFetchResponseMaxBytes),
            values.Get(ReplicationDefinitions.ReplicaFetchWaitMaxMs),
            values.Get(ReplicationDefinitions.ReplicaFetchBackoffMs));
        _context =
            new(limits, TimeSpan.FromMilliseconds(values.Get(ReplicationDefinitions.ReplicaSocketTimeoutMs)), brokerEpoch, time, logger)
            {
                LostTouchWith = cluster.OnLeaderDisconnected,
                Memory = new(
                    MemoryPlan.OfProcess.FollowerBytes,
                    cluster.Configs.StaticConfigs.ContainsKey(ReplicationDefinitions.ReplicaFetchResponseMaxBytes.Name)),
            };
    }

    internal FetcherMemory Memory => _context.Memory;

    /// <summary>Starts fetching a replica from a leader. Does nothing if it is already fetched in that epoch.</summary>
    internal void Follow(Partition partition, int leaderId, int leaderEpoch, ReplicationThrottle throttle, CompactedCatchUps catchUps)
    {
        lock (_lock)
        {
            TopicIdPartition id = new(partition.TopicId, partition.Name.Partition);
            if (_isStopped || (_followed.TryGetValue(id, out var known) && known.Follower.Partition == partition
                && known.Follower.LeaderId == leaderId && known.Follower.LeaderEpoch == leaderEpoch))
            {
                return;
            }

            Unfollow(partition);
            LocalFollower follower = new(partition, leaderId, leaderEpoch, throttle, catchUps);
            BrokerLog.Following(_context.Logger, partition.Name, leaderId, leaderEpoch, follower.Position.LogEndOffset);

            // Fetchers take replicas in turn. The indexes of one leader's partitions are at equal distances and could all select one.
            (int, string) source = (leaderId, partition.Log.LogDirectory);
            long turn = _turns.GetValueOrDefault(source);
            _turns[source] = turn + 1;
            Start(id, follower, turn);
        }
    }

    /// <summary>Redistributes the replicas over a new number of fetchers for each leader.</summary>
    public void Resize(int fetchersPerLeader)
    {
        lock (_lock)
        {
            if (_isStopped || fetchersPerLeader == _fetchersPerLeader) return;

            _fetchersPerLeader = fetchersPerLeader;
            BrokerLog.FetchersResized(_context.Logger, fetchersPerLeader);
            foreach ((LocalFollower follower, _, _) in _followed.Values.ToArray()) Relocate(follower.Partition);
        }
    }

    /// <summary>Reassigns a replica to the right fetcher, for example after it has moved to another log directory.</summary>
    public void Relocate(Partition partition)
    {
        lock (_lock)
        {
            if (_isStopped || !_followed.TryGetValue(partition.Id, out var known)) return;
            if (FetcherOf(known.Follower, known.Turn) == known.Lane) return;
            Unfollow(partition);
            Start(partition.Id, known.Follower.CloneForNewFetcher(), known.Turn);
        }
    }

    /// <summary>Stops fetching a replica, because this broker leads it, it has no leader, or it is being removed.</summary>
    public void Unfollow(Partition partition)
    {
        lock (_lock)
        {
            TopicIdPartition id = new(partition.TopicId, partition.Name.Partition);
            if (!_followed.Remove(id, out var known)) return;
            known.Follower.Retire();
            known.Lane.Unfollow(id);
        }
    }

    /// <summary>The replicas that are being fetched, each with its fetcher.</summary>
    internal (LocalFollower Follower, ReplicaFetcher Lane)[] Followed()
    {
        lock (_lock) return [.. _followed.Values.Select(static known => (known.Follower, known.Lane))];
    }

    /// <summary>Completes when no fetcher writes to a log any more.</summary>
    public async Task StopAsync()
    {
        List<Task> stopping = [];
        lock (_lock)
        {
            _isStopped = true;
            foreach (ReplicaFetcher fetcher in _fetchers.Values) stopping.Add(fetcher.StopAsync());
            foreach (PeerConnections connection in _connections.Values) connection.Dispose();
        }

        await Task.WhenAll(stopping).WithoutHostPool();
    }

    private void Start(TopicIdPartition id, LocalFollower follower, long turn)
    {
        ReplicaFetcher fetcher = FetcherOf(follower, turn);
        _followed[id] = (follower, fetcher, turn);
        fetcher.Follow(follower);
    }

    private ReplicaFetcher FetcherOf(LocalFollower follower, long turn)
    {
        string directory = follower.Partition.Log.LogDirectory;
        int index = (int)(turn % _fetchersPerLeader);
        if (_fetchers.TryGetValue((follower.LeaderId, directory, index), out ReplicaFetcher? fetcher)) return fetcher;

        if (!_connections.TryGetValue((directory, index), out PeerConnections? connections))
        {
            _connections[(directory, index)] = connections =
                new PeerConnections(_listener, $"broker-{_cluster.NodeId}-fetcher-{index}", () => _cluster.Image, _receiveBufferBytes)
                {
                    ThreadName = $"fetcher-{index}",
                };
        }

        return _fetchers[(follower.LeaderId, directory, index)] = new ReplicaFetcher(follower.LeaderId, connections, _context);
    }
}
