using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Quorum;

/// <summary>The configuration of a node's metadata log. The comments name Kafka's property where there is one.</summary>
public sealed record MetadataLogOptions
{
    /// <summary>The node and its directory, and the quorum's timing.</summary>
    public required RaftOptions Raft { get; init; }

    /// <summary>controller.quorum.voters; empty with dynamic voters.</summary>
    public VoterSet StaticVoters { get; init; } = VoterSet.Empty;

    /// <summary>Whether this node has the controller role, so that it must be a voter; others only follow the log.</summary>
    public bool IsController { get; init; } = true;

    /// <summary>Segments of the log: metadata.log.segment.bytes and metadata.log.segment.ms.</summary>
    public LogConfig Log { get; init; } = new() { RetentionMs = -1, MessageBytesMax = int.MaxValue, TimestampAfterMaxMs = long.MaxValue };

    /// <summary>metadata.log.max.record.bytes.between.snapshots</summary>
    public long SnapshotBytes { get; init; } = 20 * 1024 * 1024;

    /// <summary>metadata.log.max.snapshot.interval.ms; 0 = only by size</summary>
    public long SnapshotIntervalMs { get; init; } = 3_600_000;

    /// <summary>metadata.max.retention.bytes, of log and snapshots together; -1 = no limit</summary>
    public long RetentionBytes { get; init; } = 100 * 1024 * 1024;

    /// <summary>metadata.max.retention.ms; -1 = no limit</summary>
    public long RetentionMs { get; init; } = 7 * 24 * 3_600_000L;

    /// <summary>The maximum bytes of a snapshot in one response: controller.quorum.fetch.snapshot.max.bytes</summary>
    public int SnapshotPieceBytesMax { get; init; } = 8 * 1024 * 1024;

    /// <summary>How often retention is checked.</summary>
    public long CleanIntervalMs { get; init; } = 60_000;

    /// <summary>log.scrub.*; null for no scrub.</summary>
    public ScrubOptions? Scrub { get; init; }

    /// <summary>Builds the options from a node's properties.</summary>
    /// <param name="values">The node's properties.</param>
    /// <param name="directoryId">Id of the log directory that holds the metadata log.</param>
    /// <exception cref="FormatException">controller.quorum.voters cannot be parsed.</exception>
    public static MetadataLogOptions From(ConfigValues values, Uuid directoryId)
    {
        var standard =
            new MetadataLogOptions
            {
                Raft = new RaftOptions(new ReplicaKey(values.Get(ControllerDefinitions.NodeId), VoterRecords.ToDirectoryId(directoryId))),
            };
        return standard with
        {
            IsController = values.Get(ControllerDefinitions.ProcessRoles).Contains("controller"),
            Raft = standard.Raft with
            {
                BootstrapIds =
                    Enumerable.Range(0, values.Get(ControllerDefinitions.ControllerQuorumBootstrapServers).Count).ToArray(
                        QuorumEndpoints.BootstrapId),
                ElectionTimeoutMs = values.Get(ControllerDefinitions.ControllerQuorumElectionTimeoutMs),
                ElectionBackoffMaxMs = values.Get(ControllerDefinitions.ControllerQuorumElectionBackoffMaxMs),
                FetchTimeoutMs = values.Get(ControllerDefinitions.ControllerQuorumFetchTimeoutMs),
                RequestTimeoutMs = values.Get(ControllerDefinitions.ControllerQuorumRequestTimeoutMs),
                RetryBackoffMs = values.Get(ControllerDefinitions.ControllerQuorumRetryBackoffMs),
                FetchBytesMax = values.Get(ControllerDefinitions.ControllerQuorumFetchMaxBytes),
                AutoJoins = values.Get(ControllerDefinitions.ControllerQuorumAutoJoinEnable),
            },
            StaticVoters = QuorumAddresses.ParseVoters(values.Get(ControllerDefinitions.ControllerQuorumVoters)),
            Log = standard.Log with
            {
                SegmentBytes = values.Get(ControllerDefinitions.InternalMetadataLogSegmentBytes)
                    ?? values.Get(ControllerDefinitions.MetadataLogSegmentBytes),
                SegmentMs = values.Get(ControllerDefinitions.MetadataLogSegmentMs),
            },
            SnapshotPieceBytesMax = values.Get(ControllerDefinitions.ControllerQuorumFetchSnapshotMaxBytes),
            SnapshotBytes = values.Get(ControllerDefinitions.MetadataLogMaxRecordBytesBetweenSnapshots),
            SnapshotIntervalMs = values.Get(ControllerDefinitions.MetadataLogMaxSnapshotIntervalMs),
            RetentionBytes = values.Get(ControllerDefinitions.MetadataMaxRetentionBytes),
            RetentionMs = values.Get(ControllerDefinitions.MetadataMaxRetentionMs),
        };
    }
}
