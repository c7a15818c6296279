using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Storage.Scrubbing;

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
                Raft = new RaftOptions(new ReplicaKey(values.Int("node.id"), VoterRecords.ToDirectoryId(directoryId))),
            };
        return standard with
        {
            IsController = values.List("process.roles").Contains("controller"),
            Raft = standard.Raft with
            {
                BootstrapIds =
                    Enumerable.Range(0, values.List("controller.quorum.bootstrap.servers").Count).ToArray(QuorumEndpoints.BootstrapId),
                ElectionTimeoutMs = values.Int("controller.quorum.election.timeout.ms"),
                ElectionBackoffMaxMs = values.Int("controller.quorum.election.backoff.max.ms"),
                FetchTimeoutMs = values.Int("controller.quorum.fetch.timeout.ms"),
                RequestTimeoutMs = values.Int("controller.quorum.request.timeout.ms"),
                RetryBackoffMs = values.Int("controller.quorum.retry.backoff.ms"),
                FetchBytesMax = values.Int("controller.quorum.fetch.max.bytes"),
                AutoJoins = values.Boolean("controller.quorum.auto.join.enable"),
            },
            StaticVoters = QuorumAddresses.ParseVoters(values.List("controller.quorum.voters")),
            Log = standard.Log with
            {
                SegmentBytes = values.IntOrNull("internal.metadata.log.segment.bytes") ?? values.Int("metadata.log.segment.bytes"),
                SegmentMs = values.Long("metadata.log.segment.ms"),
            },
            SnapshotPieceBytesMax = values.Int("controller.quorum.fetch.snapshot.max.bytes"),
            SnapshotBytes = values.Long("metadata.log.max.record.bytes.between.snapshots"),
            SnapshotIntervalMs = values.Long("metadata.log.max.snapshot.interval.ms"),
            RetentionBytes = values.Long("metadata.max.retention.bytes"),
            RetentionMs = values.Long("metadata.max.retention.ms"),
        };
    }
}
