using static KafkaCompatBroker.Storage.Recovery.RecoveryStep;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>What a start finds in one place of a log.</summary>
internal enum Finding
{
    /// <summary>A segment that was closed, and whose index files match it.</summary>
    ClosedSegment,

    /// <summary>A full segment whose offset index is missing, or whose transaction index is damaged.</summary>
    BadIndexes,

    /// <summary>A full segment from which the producer state has to be made again, for example because it was made over damage.</summary>
    StaleProducerState,

    /// <summary>A last segment that was not closed, or does not end as its index says.</summary>
    OpenSegment,

    /// <summary>Zeros up to the end of the file: space that was allocated and never written.</summary>
    Zeros,

    /// <summary>The beginning of one batch at the end of the log. No client or replica knows of that batch.</summary>
    TornBatch,

    /// <summary>One batch with a valid checksum and a wrong base offset, length, leader epoch or magic.</summary>
    DamagedHeader,

    /// <summary>Other damage that is followed by an intact batch.</summary>
    DamagedBatches,

    /// <summary>Other damage up to the end of the file.</summary>
    DamagedEnd,

    /// <summary>A full segment ends where the next one begins, or earlier without a sign of a loss, as after compaction.</summary>
    NextSegmentFollows,

    /// <summary>A full segment has had later records, and the next one has records too.</summary>
    MissingRecords,

    /// <summary>A segment was cut, overlaps the next one, or lacks records before an empty one, as during a truncation.</summary>
    BrokenSequence,
}

/// <summary>What a crash can have done to that place.</summary>
internal enum Durability
{
    /// <summary>Nothing: it was on the device.</summary>
    Synced,

    /// <summary>It was not synced, but only the process was killed, so every completed write is there.</summary>
    Cached,

    /// <summary>Any part of it may have been lost with the power.</summary>
    Unsynced,
}

internal enum RecoveryStep
{
    /// <summary>Use it as it is.</summary>
    Trust,

    /// <summary>Read the segment for its indexes. It keeps its size and its end.</summary>
    Reindex,

    /// <summary>The same, and make the producer state from it.</summary>
    Replay,

    /// <summary>The same, but decide about each damaged range and about the end of the segment.</summary>
    Scan,

    /// <summary>Leave it in the log for a repair from another replica. Later records stay.</summary>
    KeepAsDamage,

    /// <summary>Cut it off. It never held a whole batch.</summary>
    Trim,

    /// <summary>Cut it off with what follows, keep the bytes in .cut files, and report a loss.</summary>
    SetAside,
}

/// <summary>Decides what a start does with the records of a log. Pure.</summary>
internal static class RecoveryRules
{
    public static RecoveryStep Decide(Finding finding, Durability durability)
    {
        (RecoveryStep Synced, RecoveryStep Cached, RecoveryStep Unsynced) row = finding switch
        {
            Finding.ClosedSegment => (Trust, Scan, Scan),
            Finding.BadIndexes => (Reindex, Scan, Scan),
            Finding.StaleProducerState => (Replay, Scan, Scan),
            Finding.OpenSegment => (Scan, Scan, Scan),
            Finding.Zeros => (Trim, Trim, Trim),
            Finding.TornBatch => (Trim, Trim, Trim),

            // Only a power loss leaves a valid checksum behind a header that was never written.
            Finding.DamagedHeader => (KeepAsDamage, KeepAsDamage, SetAside),
            Finding.DamagedBatches => (KeepAsDamage, SetAside, SetAside),

            // Nothing tells at which offset these bytes end.
            Finding.DamagedEnd => (SetAside, SetAside, SetAside),
            Finding.NextSegmentFollows => (Trust, Trust, Trust),

            // Without a power loss, somebody has removed or emptied a file.
            Finding.MissingRecords => (KeepAsDamage, KeepAsDamage, SetAside),
            Finding.BrokenSequence => (SetAside, SetAside, SetAside),
            _ => throw new ArgumentOutOfRangeException(nameof(finding)),
        };
        return durability switch { Durability.Synced => row.Synced, Durability.Cached => row.Cached, _ => row.Unsynced };
    }
}
