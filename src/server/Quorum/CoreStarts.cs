using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>Starts the Raft core from the state on disk, at first and after each full disk. Used on the driver's thread only.</summary>
internal sealed class CoreStarts(MetadataLogOptions options, MetadataLogFiles files, CommittedFeed feed, QuorumClock clock, ILogger logger)
{
    private readonly FullDiskRecovery _recovery = new(options.Raft.Local.Id);

    /// <summary>When a node without a core starts the next one.</summary>
    public long DueMs => _recovery.RestartMs;

    /// <exception cref="QuorumException">The state on disk does not let this node join the quorum.</exception>
    public RaftNode Start(RaftTransport? transport)
    {
        var disk = files.Log.Load();
        if (disk.StartOffset > (disk.LatestSnapshot?.Offset ?? 0))
        {
            throw new QuorumException($"The metadata log begins at {disk.StartOffset}, and no good snapshot holds what was below.");
        }

        // A full disk may have come between the installation of a leader's snapshot and its loading.
        if (disk.LatestSnapshot is { } latest && feed.Applied < latest.Offset) feed.Load(files.Snapshots.Read(latest));
        var recorded = disk.RecordedVoters is [.., var last] ? last.Voters : null;
        var raft = transport is not null && options.Raft.Endpoints.Count > 0
            ? options.Raft with { Endpoints = transport.CompleteOwnEndpoints(options.Raft.Endpoints, recorded) } : options.Raft;
        var node = new RaftNode(raft, disk, files.QuorumState.Read(), options.StaticVoters, new Random(), clock.NowMs);
        if (!options.IsController && node.Voters.Contains(options.Raft.Local))
        {
            throw new QuorumException(
                $"Node {options.Raft.Local.Id} is a voter of the metadata quorum but does not have the controller role.");
        }

        if (!node.Voters.Contains(options.Raft.Local) && node.Voters.Ids.All(id => id == options.Raft.Local.Id)
            && options.Raft.BootstrapIds.Count == 0)
        {
            throw new QuorumException(
                "No voter of the metadata quorum is known that this node could ask: format it with --standalone or --initial-controllers, "
                + "or set controller.quorum.bootstrap.servers.");
        }

        files.Log.NoteSynced(node.Voters.IsOnly(options.Raft.Local));
        return node;
    }

    /// <inheritdoc cref="FullDiskRecovery.Failed"/>
    public Leadership Failed(DiskFullException full, Leadership seen)
    {
        if (files.Failing.ShouldLog("metadata log", "full")) QuorumLog.MetadataLogFull(logger, full.Message);
        return _recovery.Failed(seen, clock.NowMs);
    }

    /// <inheritdoc cref="FullDiskRecovery.IsOutdated"/>
    public bool IsOutdated(Leadership leadership) => _recovery.IsOutdated(leadership);
}
