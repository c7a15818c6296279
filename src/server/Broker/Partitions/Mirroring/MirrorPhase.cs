namespace KafkaCompatBroker.Broker.Partitions.Mirroring;

/// <summary>Who may append to a leader. A replica of a copied topic goes from <see cref="Copying"/> down the list.</summary>
internal enum MirrorPhase
{
    /// <summary>Only AppendMirrored.</summary>
    Copying,

    /// <summary>
    /// Nobody, while an image with the stop is applied. It may also change the leader, before or after the stop. So the old leader must not
    /// admit a producer yet, and the new one must not admit AppendMirrored any more.
    /// </summary>
    Stopping,

    /// <summary>Only the markers that abort the open transactions of the source.</summary>
    Aborting,

    /// <summary>Producers and coordinators, as in any topic.</summary>
    Open,
}
