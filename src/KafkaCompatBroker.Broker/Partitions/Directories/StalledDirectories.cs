using KafkaCompatBroker.Coordination.Partitions;
using KafkaCompatBroker.Network;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Directories;

/// <summary>
/// Handles log directories that complete no writes. Their replicas withdraw, and clients whose requests are blocked on them are
/// disconnected once there is another leader. <see cref="WithdrawalReviews"/> lets the replicas return.
/// </summary>
internal sealed class StalledDirectories
{
    // Longer than the usual wait of a fetch, so that consumers of other directories keep their connections.
    private static readonly TimeSpan ResponseGrace = TimeSpan.FromSeconds(1);

    private readonly PartitionHost _host;
    private readonly NetworkServer _network;
    private readonly ILogger _logger;
    private int _disconnectionsWanted;

    public StalledDirectories(PartitionHost host, NetworkServer network, ILogger logger)
    {
        _host = host;
        _network = network;
        _logger = logger;
        host.Withdrawals.HandedOver += OnHandedOver;
    }

    /// <summary>Applies the state that the <see cref="DiskWatcher"/> detected; called on its thread.</summary>
    public void Update(LogDirectory directory, bool isStalled)
    {
        if (directory.Disk.IsStalled == isStalled) return;
        directory.Disk.IsStalled = isStalled;
        if (!isStalled)
        {
            WithdrawalLog.StallEnded(_logger, directory.Path);
            return;
        }

        WithdrawalLog.Stalled(_logger, directory.Path);
        _host.Withdrawals.Report(
            _host.Partitions.Where(partition => partition.Log.Disk == directory.Disk).ToArray(static partition => partition.Id),
            ReplicaFaults.DiskStalled);
    }

    private void OnHandedOver(Partition partition)
    {
        if (partition.Log.Disk.IsStalled && Interlocked.Increment(ref _disconnectionsWanted) == 1) _ = DisconnectAsync();
    }

    // A blocked write cannot be cancelled and responses are sent in order, so its client would wait for request.timeout.ms.
    private async Task DisconnectAsync()
    {
        for (int served = 1; served > 0; served = Interlocked.Add(ref _disconnectionsWanted, -served))
        {
            await _network.CloseBlockedAsync(ResponseGrace).ConfigureAwait(false);
        }
    }
}
