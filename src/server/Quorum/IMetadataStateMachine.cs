using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The state that is built from the records of the metadata log. All methods are called on the driver's thread, in order, and must not
/// block.
/// </summary>
public interface IMetadataStateMachine
{
    /// <summary>Replaces the state with the contents of a snapshot.</summary>
    /// <param name="offset">Offset of the last record that the snapshot replaces.</param>
    /// <param name="epoch">Leader epoch of that record.</param>
    /// <param name="records">The state as records.</param>
    void Load(long offset, int epoch, IEnumerable<IMessage> records);

    /// <summary>Applies committed records.</summary>
    /// <param name="offset">Offset of the last one.</param>
    /// <param name="epoch">Leader epoch of the last one.</param>
    /// <param name="records">The records in order; empty if the batch has only the quorum's control records.</param>
    void Committed(long offset, int epoch, IReadOnlyList<IMessage> records);

    /// <summary>
    /// Called when the leader or the epoch changes. If this node is the leader, all earlier committed records have been applied.
    /// </summary>
    void LeadershipChanged(Leadership leadership);

    /// <summary>
    /// The current state as records, each with its version. It is enumerated later on another thread, so it must not change.
    /// </summary>
    IEnumerable<(IMessage Record, short Version)> SnapshotRecords();
}
