namespace KafkaCompatBroker.Storage;

/// <summary>The properties of a topic with remote.storage.enable=true. Values that refer to other properties are resolved.</summary>
public sealed record TieredLogConfig
{
    /// <summary>local.retention.ms; -1 keeps everything</summary>
    public long LocalRetentionMs { get; init; } = -1;

    /// <summary>local.retention.bytes; -1 keeps everything</summary>
    public long LocalRetentionBytes { get; init; } = -1;

    /// <summary>remote.log.copy.disable</summary>
    public bool IsCopyDisabled { get; init; }

    /// <summary>The topic inherits a cleanup.policy with compact, which does not apply to it.</summary>
    public bool InheritsCompaction { get; init; }

    /// <summary>remote.copy.lag.ms</summary>
    public long CopyLagMs { get; init; }

    /// <summary>remote.copy.lag.bytes</summary>
    public long CopyLagBytes { get; init; } = -1;
}
