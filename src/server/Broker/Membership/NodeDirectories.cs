using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Membership;

/// <summary>The locked log directories of a node, verified to belong to this node and to one cluster.</summary>
/// <param name="Logs">The logs in them.</param>
/// <param name="Data">The directories of log.dirs; the metadata log may have a separate one.</param>
/// <param name="Metadata">The directory of the metadata log.</param>
/// <param name="ClusterId">The cluster id from meta.properties.</param>
/// <param name="Tiered">The signs of tiered storage that were read before the directories were opened.</param>
internal sealed record NodeDirectories(
    LogStore Logs, IReadOnlyList<LogDirectory> Data, LogDirectory Metadata, string ClusterId, TieredLogs Tiered)
{
    /// <summary>Ids of the online directories.</summary>
    public IReadOnlyList<Uuid> Ids => Logs.Directories.Where(directory => !directory.IsOffline).ToArray(directory => directory.Id);

    /// <summary>Ids of the online directories with the given paths; <c>*</c> matches all.</summary>
    public IReadOnlyList<Uuid> IdsOf(IReadOnlyList<string> paths) => Logs.Directories.Where(directory =>
        !directory.IsOffline && (paths.Contains("*") || paths.Any(path => DirectoryPath.Of(path) == directory.Path)))
        .ToArray(static directory => directory.Id);

    /// <summary>
    /// The previous broker epoch if no directory has lost anything written in that epoch, otherwise -1 (KIP-966). Valid once the logs are
    /// loaded.
    /// </summary>
    public long PreviousEpoch =>
        Data.Select(static directory => directory.IsOffline ? -1 : directory.PreviousBrokerEpoch).Distinct().ToArray() is [long epoch]
            ? epoch : -1;

    /// <summary>Opens and locks the directories.</summary>
    /// <exception cref="BrokerStartException">One is in use, not formatted, tiered, or belongs to another node or cluster.</exception>
    public static NodeDirectories Open(BrokerConfig config, TimeProvider time, ILoggerFactory loggers)
    {
        TieredLogs tiered = CheckTieredLogs(config);
        LogStore logs;
        try
        {
            ILogger logger = loggers.CreateLogger<LogStore>();
            logs = LogStore.Open(config.LogStoreOptions(), time, logger, clock: new(time, logger), failing: FailingWork.OfNode);
        }
        catch (Exception cause) when (cause is DirectoryInUseException or InvalidDataException)
        {
            throw new BrokerStartException(cause.Message, cause);
        }

        try
        {
            return Identify(config, logs, tiered, time);
        }
        catch
        {
            logs.Dispose();
            throw;
        }
    }

    /// <summary>Reads the directories without locking them.</summary>
    /// <exception cref="BrokerStartException">They have tiered logs, and tiered storage is off.</exception>
    public static TieredLogs CheckTieredLogs(BrokerConfig config)
    {
        TieredLogs tiered =
            new(config.NodeId, config.LogDirectories, config.Values.Get(RemoteStorageDefinitions.RemoteLogStorageSystemEnable));
        tiered.ThrowIfAny(MetadataImage.Empty);
        return tiered;
    }

    /// <summary>Why a formatted directory is not one of this node; null if it is.</summary>
    /// <param name="clusterId">That of the metadata directory.</param>
    public static string? FindMismatch(BrokerConfig config, string clusterId, string directory, MetaProperties found)
    {
        string file = $"{directory}/{MetaProperties.FileName}";
        return found.ClusterId != clusterId ? $"Invalid cluster.id in {file}: expected {clusterId}, but read {found.ClusterId}"
            : found.NodeId == config.NodeId ? null
            : $"Invalid node.id in {file}: configured {config.NodeId}, but read {found.NodeId}. A node cannot change its id.";
    }

    private static NodeDirectories Identify(BrokerConfig config, LogStore logs, TieredLogs tiered, TimeProvider time)
    {
        LogDirectory metadata = logs.Directories.First(directory => directory.Path == config.MetadataDirectory);
        if (metadata.Failure is { } failure)
        {
            throw new BrokerStartException($"metadata.log.dir={metadata.Path}: {failure.Message}", failure);
        }

        if (metadata.Meta is not { } meta)
        {
            throw new BrokerStartException(
                $"No meta.properties found in {metadata.Path}: format it with bin/kafka-storage.sh format --standalone -t "
                + "$(bin/kafka-storage.sh random-uuid) -c FILE");
        }

        foreach (LogDirectory directory in logs.Directories)
        {
            if (directory.IsOffline) continue;

            if (directory.Meta is not { } own)
            {
                directory.WriteMeta(new MetaProperties(meta.ClusterId, config.NodeId, RandomId.Next()), time.GetUtcNow());
            }
            else if (FindMismatch(config, meta.ClusterId, directory.Path, own) is { } mismatch)
            {
                throw new BrokerStartException(mismatch);
            }
            else if (own.DirectoryId is null)
            {
                directory.WriteMeta(own with { DirectoryId = RandomId.Next() }, time.GetUtcNow());
            }
        }

        LogDirectory[] data = [.. logs.Directories.Where(directory => config.LogDirectories.Contains(directory.Path))];
        return new(logs, data, metadata, meta.ClusterId, tiered);
    }
}
