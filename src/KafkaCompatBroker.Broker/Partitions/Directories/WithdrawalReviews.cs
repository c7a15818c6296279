using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Reviews <see cref="ReplicaWithdrawals"/> once a second while there are any, and clears the faults of disks that are healthy again.
/// A healthy broker runs nothing here.
/// </summary>
internal sealed class WithdrawalReviews(PartitionHost host, LogStore logs, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private bool _isRunning;

    /// <summary>Starts the reviews unless they are running.</summary>
    public void Start(CancellationToken token)
    {
        lock (_lock)
        {
            if (_isRunning) return;
            _isRunning = true;
        }

        _ = RunAsync(token);
    }

    /// <summary>Runs one review, which queries the free space of the file systems.</summary>
    public void Review()
    {
        ClearWhere(ReplicaFaults.DiskStalled, static directory => !directory.Disk.IsStalled);
        ClearWhere(ReplicaFaults.DiskFull, directory => !directory.Disk.IsStalled && logs.HasRoom(directory));
        host.Withdrawals.Review();
    }

    private void ClearWhere(ReplicaFaults fault, Predicate<LogDirectory> isHealthy)
    {
        Dictionary<LogDirectory, bool> judged = [];
        foreach (TopicIdPartition id in host.Withdrawals.WithFault(fault))
        {
            // A replica whose log could not be created keeps its fault until it has one.
            host.Find(id.TopicId, id.Partition, out Partition? partition);
            if (partition is null) continue;
            LogDirectory directory = logs.DirectoryOf(partition.Log);
            if (!judged.ContainsKey(directory)) judged[directory] = isHealthy(directory);
            if (judged[directory]) host.Withdrawals.Clear(id, fault);
        }
    }

    private async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            await Task.Delay(Interval, time, token).OnWorker().SuppressThrowing();
            if (token.IsCancellationRequested) return;
            Review();
            lock (_lock)
            {
                _isRunning = host.Withdrawals.NeedsReview;
                if (!_isRunning) return;
            }
        }
    }
}
