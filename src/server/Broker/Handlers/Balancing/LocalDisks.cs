using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Broker.Handlers.Data;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Directories;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>The log directories of this broker, as the balancer uses them.</summary>
public sealed class LocalDisks(
    PartitionHost host, LogStore logs, ClusterView cluster, TimeProvider time, ILogger logger, Action<AuditedAction> audit)
{
    // The files that a replica leaves behind are deleted a minute later; until then its directory still looks full.
    private static readonly TimeSpan DeletionPause = TimeSpan.FromMinutes(2);

    private long? _movingAtTicks;

    /// <summary>What is kept of deleted topics counts as free, because it gives way before a disk is full.</summary>
    internal DescribeLogDirsResponse Describe()
    {
        DescribeLogDirsResponse response =
            new DescribeLogDirsHandler(logs, host.DataDirectories, directory => host.Directories.IsCordoned(host.Image, directory))
                .Describe(new DescribeLogDirsRequest { Topics = null });
        foreach (DescribeLogDirsResponse.DescribeLogDirsResult result in response.Results.Where(static result => result.UsableBytes >= 0))
        {
            long keptBytes = logs.Directories.First(directory => directory.Path == result.LogDir).Kept.DeletedBytes;
            result.UsableBytes = Math.Min(result.TotalBytes, result.UsableBytes + keptBytes);
        }

        return response;
    }

    /// <summary>Moves one replica at a time out of a directory that is above the limit, if another directory has room.</summary>
    internal void Relieve(DescribeLogDirsResponse directories)
    {
        if (logs.Futures.All.Count > 0) _movingAtTicks = time.GetTimestamp();
        if (_movingAtTicks is { } ticks && time.GetElapsedTime(ticks) < DeletionPause) return;
        if (DirectoryRelief.Choose(cluster.Image, cluster.Configs, directories) is not var (name, path)) return;
        host.Find(name.Topic, name.Partition, out Partition? partition);
        if (partition is null || !FutureLogs.HasRoomFor(name)) return;
        BalancerLog.RelievingDirectory(logger, name, path);
        _movingAtTicks = time.GetTimestamp();
        host.Moves.Start(partition, logs.Directories.First(directory => directory.Path == path));
        audit(new("move-replica", $"topic:{name.Topic}", ("partition", name.Partition), ("new", path)));
    }
}
