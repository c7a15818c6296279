using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.DiskFaults;

/// <summary>
/// Handles log directories that complete no writes. They are reported to the controller, their replicas withdraw, and clients whose
/// requests are blocked on them are disconnected once there is another leader.
/// </summary>
internal sealed class StalledDirectories
{
    // Longer than the usual wait of a fetch, so that consumers of other directories keep their connections.
    private static readonly TimeSpan ResponseGrace = TimeSpan.FromSeconds(1);

    private readonly PartitionHost _host;
    private readonly NetworkServer _network;
    private readonly Action _report;
    private readonly ILogger _logger;
    private int _disconnectionsWanted;

    public StalledDirectories(PartitionHost host, NetworkServer network, Action report, ILogger logger)
    {
        _host = host;
        _network = network;
        _report = report;
        _logger = logger;
        host.Withdrawals.HandedOver += OnHandedOver;
    }

    /// <summary>Applies the state that the <see cref="DiskWatcher"/> detected; called on its thread.</summary>
    public void Update(LogDirectory directory, DiskHealth health)
    {
        DiskActivity disk = directory.Disk;
        if (disk.IsHanging == health.IsHanging && disk.IsStalled == health.IsStalled) return;
        disk.IsHanging = health.IsHanging;
        if (disk.IsStalled != health.IsStalled)
        {
            disk.IsStalled = health.IsStalled;
            TopicIdPartition[] replicas =
                _host.Partitions.Where(partition => partition.Log.Disk == disk).ToArray(static partition => partition.Id);
            if (health.IsStalled) OnStalled(directory, replicas);
            else OnStallEnded(directory, replicas);
        }

        _report();
    }

    private void OnStalled(LogDirectory directory, TopicIdPartition[] replicas)
    {
        WithdrawalLog.Stalled(_logger, directory.Path);
        _host.Withdrawals.Report(replicas, ReplicaFaults.DiskStalled);
    }

    private void OnStallEnded(LogDirectory directory, TopicIdPartition[] replicas)
    {
        WithdrawalLog.StallEnded(_logger, directory.Path);
        foreach (TopicIdPartition id in replicas) _host.Withdrawals.Clear(id, ReplicaFaults.DiskStalled);
        _host.Withdrawals.Review();
    }

    private void OnHandedOver(Partition partition)
    {
        if (partition.Log.Disk.IsStalled && Interlocked.Increment(ref _disconnectionsWanted) == 1) DisconnectAsync().StopNodeOnFailure();
    }

    // A blocked write cannot be cancelled and responses are sent in order, so its client would wait for request.timeout.ms.
    private async Task DisconnectAsync()
    {
        for (int served = 1; served > 0; served = Interlocked.Add(ref _disconnectionsWanted, -served))
        {
            await _network.CloseBlockedAsync(ResponseGrace).WithoutHostPool();
        }
    }
}
