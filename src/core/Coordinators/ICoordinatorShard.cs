using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators;

/// <summary>
/// The state machine for one partition of a coordinator's log. Only one thread uses it at a time. Commands write their records to a <see
/// cref="ShardStep"/>. State that is stored in the log changes only through <see cref="Apply"/> and <see cref="ApplyMarker"/>, identically
/// on the leader and on reload. Commands change soft state (pending requests, heartbeat times) directly.
/// </summary>
public interface ICoordinatorShard
{
    /// <summary>The latest monotonic time at which <see cref="Tick"/> must be called; long.MaxValue when there is no deadline.</summary>
    long DeadlineMs { get; }

    /// <summary>The memory that counts against the <see cref="IStateBound"/>. It is read after every step.</summary>
    long EstimatedBytes => 0;

    /// <summary>What <see cref="EstimatedBytes"/> consists of.</summary>
    IEnumerable<StateHolder> Holders => [];

    /// <summary>Applies a record of the log.</summary>
    void Apply(in CoordinatorRecord record, in RecordOrigin origin);

    /// <summary>Ends a transaction whose records are in this log.</summary>
    void ApplyMarker(long producerId, short producerEpoch, bool isCommit);

    /// <summary>Called when the whole log has been applied, before the first command.</summary>
    void Loaded(ShardStep step, MetadataImage image);

    /// <summary>Called when the cluster metadata has changed.</summary>
    void MetadataChanged(ShardStep step, MetadataImage image, MetadataChanges changes);

    /// <summary>Handles one expired deadline; called repeatedly while another has expired.</summary>
    void Tick(ShardStep step);

    /// <summary>Called when the records of the last <see cref="Tick"/> could not be appended: the same deadline must fire again.</summary>
    /// <param name="againMs">Monotonic time of the retry.</param>
    void TickRefused(long againMs);
    /// <summary>Called when the broker no longer leads the partition: responds to every pending request with NOT_COORDINATOR.</summary>
    void Unload(ShardStep step);
}
