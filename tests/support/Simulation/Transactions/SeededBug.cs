namespace KafkaCompatBroker.Simulation.Transactions;

/// <summary>Bugs that a run may have on purpose, to show that the invariants can fail.</summary>
internal enum SeededBug
{
    None,

    /// <summary>Clients get a response although nothing was appended to the coordinator's log.</summary>
    AnswersBeforeTheLog,

    /// <summary>Partitions take markers of the epoch that is open.</summary>
    LateMarkersCount,

    /// <summary>Partitions accept the first records of a transaction without verifying it with the coordinator.</summary>
    NobodyVerifies,

    /// <summary>Partitions take records of fenced producers.</summary>
    OldEpochsMayWrite,

    /// <summary>Partitions do not detect duplicate batches.</summary>
    ForgetsSequences,

    /// <summary>A transaction is completed when one of its partitions has its marker.</summary>
    CompletesTooEarly,

    /// <summary>Transactions never time out.</summary>
    NobodyWatchesTheClock,

    /// <summary>A new coordinator does not resume what is prepared.</summary>
    ForgetsPrepared,

    /// <summary>After a power failure, the coordinator is not compared with the logs.</summary>
    NobodyReconciles,

    /// <summary>After a power failure, an ongoing transaction continues.</summary>
    SparesOngoing,

    /// <summary>After a power failure, a prepared commit of version 1 also commits the records that follow its marker.</summary>
    CommitsLaterRecords,
}
