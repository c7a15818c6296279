using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Simulation.Replication;

/// <summary>What histories of clusters must get into; one that is never reached means that the faults miss something.</summary>
public enum Situation
{
    DivergingEpoch,
    DivergedOverSeveralEpochs,
    FollowerOutOfRange,
    FetchSessionRefused,
    ProposalOfOldPartitionEpoch,
    ProposalOfIneligibleReplica,
    HighWatermarkBehindEpochStart,
    EligibleReplicaElected,
    LastKnownLeaderElected,
    EligibleReplicaDoubted,
    VouchedAfterStop,
    VouchedAfterKill,
    KilledWhileWriting,
    CommittedRecordsLostWithPower,
    SyncFailed,
    AppendRefusedByDisk,
    DiskStalled,
    ReplicaWithdrew,
    LeaderHandedOverInSync,
    LastLeaderLostItsLog,
    LongerLogElected,
    FileBesideSegmentsDamaged,
    OlderSegmentLost,
    Reassigned,
    ControllerFailedOver,
    DuplicateRecognized,
    InFlightToTwoLeaders,
    RetryBehindFiveBatches,
    ProducerFenced,
    MarkersOfEarlierCoordinator,
    AbortedRecordsSkipped,
    OffsetsUnstable,
    MemberFenced,
    DamageRepaired,
    RepairSourceDamaged,
    RestartedDuringRepair,
}
