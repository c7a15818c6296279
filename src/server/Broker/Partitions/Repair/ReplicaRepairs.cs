using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>Runs the repairs of this broker, one at a time, on a thread that exists only while there is work.</summary>
internal sealed class ReplicaRepairs(
    PartitionHost host, LogStore logs, PeerConnections peers, long timeoutMs, TimeProvider time, ILogger logger) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly PartitionClient _client = new(peers, TimeSpan.FromSeconds(10));
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<TopicPartition, ReplicaRepair> _repairs = [];
    private Thread? _thread;
    private Queue<PartitionLog> _unchecked = [];
    private bool _hasNewDamage;
    private bool _isStopped;
    private long _repairedCount;

    /// <summary>Damaged ranges that were replaced by a good copy since the broker started.</summary>
    public long RepairedCount => Interlocked.Read(ref _repairedCount);

    /// <summary>Call it when the replicas are open, so that damage which recovery has found is repaired too.</summary>
    public void Start()
    {
        // Loading trusts the names of closed segments, to be quick. Whether one is missing is checked here, while the broker serves.
        _unchecked = new(logs.Logs.Where(static log => log.SegmentCount > 1 && !log.Config.IsCompacted));
        foreach (LogDirectory directory in logs.Directories) directory.Damaged.Added += Wake;
        if (_unchecked.Count > 0 || logs.Directories.Any(static directory => !directory.Damaged.IsEmpty)) Wake();
    }

    public void Dispose()
    {
        Thread? thread;
        lock (_lock)
        {
            thread = _thread;
            _isStopped = true;
        }

        _stopping.Cancel();
        peers.Dispose();
        thread?.Join();
        _stopping.Dispose();
    }

    private void Wake()
    {
        lock (_lock)
        {
            _hasNewDamage = true;
            if (_thread is not null || _isStopped) return;
            _thread = Supervisor.Current.NewThread("repair", Work);
            _thread.Start();
        }
    }

    private void Work()
    {
        while (_unchecked.TryDequeue(out PartitionLog? log)) FindMissing(log);
        while (TakeTurn())
        {
            foreach (TopicPartition name in logs.Directories.SelectMany(static directory => directory.Damaged.Take()))
            {
                if (Find(name) is { } partition && _repairs.GetValueOrDefault(name)?.Partition != partition)
                {
                    _repairs[name] = new ReplicaRepair(partition, host.Withdrawals, host.BrokerId, timeoutMs, time, logger);
                }
            }

            foreach ((TopicPartition name, ReplicaRepair repair) in _repairs)
            {
                if (Find(name) == repair.Partition && !repair.Partition.Log.IsOffline && Attempt(repair)) continue;
                repair.End();
                _repairs.Remove(name);
            }

            _stopping.Token.WaitHandle.WaitOne(Interval);
        }
    }

    private void FindMissing(PartitionLog log)
    {
        try
        {
            log.Damage.FindMissing(_stopping.Token);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // A read that reaches the gap finds it too, and reports a failure of the disk.
        }
    }

    private bool TakeTurn()
    {
        lock (_lock)
        {
            bool hasWork = !_isStopped && (_hasNewDamage || _repairs.Count > 0);
            _hasNewDamage = false;
            if (!hasWork) _thread = null;
            return hasWork;
        }
    }

    // False when nothing is left to repair.
    private bool Attempt(ReplicaRepair repair)
    {
        int before = repair.RepairedCount;
        try
        {
            foreach (RepairFetch fetch in repair.Attempt())
            {
                fetch.Response = Send(fetch);

                // A closed connection says nothing about the other replica.
                if (_stopping.IsCancellationRequested) break;
            }
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            repair.Failed(cause);
        }

        Interlocked.Add(ref _repairedCount, repair.RepairedCount - before);
        return !repair.IsDone;
    }

    private FetchResponse? Send(RepairFetch fetch)
    {
        try
        {
            return _client.CallAsync(fetch.BrokerId, fetch.Request).GetAwaiter().GetResult();
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            return null;
        }
    }

    private Partition? Find(TopicPartition name)
        => host.Find(name.Topic, name.Partition, out Partition? partition) == ErrorCode.None ? partition : null;
}
