namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>A transaction on the partition: where it begins, and how it ended once its marker is there.</summary>
internal sealed class ExpectedTransaction
{
    public required long FirstOffset { get; init; }

    /// <summary>Offset of its marker; -1 while it is open.</summary>
    public long MarkerOffset { get; set; } = -1;

    public bool IsCommitted { get; set; }

    public bool IsAborted => MarkerOffset >= 0 && !IsCommitted;
}

/// <summary>What of a record can be seen from outside.</summary>
/// <param name="TimestampMs">Its time.</param>
/// <param name="Epoch">Leader epoch of its batch.</param>
/// <param name="ProducerId">The producer id; -1 for none.</param>
/// <param name="Key">Number of its key; -1 without one.</param>
/// <param name="Value">Number of its value, no two alike; -1 for a tombstone.</param>
/// <param name="Marker">Whether it is a marker that commits or aborts; null for data.</param>
internal readonly record struct RecordFacts(
    long Offset, long TimestampMs, int Epoch, long ProducerId, int Key, long Value, bool? Marker = null);

/// <summary>A record that was appended, whatever has become of it.</summary>
internal sealed class ExpectedRecord(in RecordFacts facts)
{
    public RecordFacts Facts { get; } = facts;

    public long Offset => Facts.Offset;

    /// <summary>First offset of its batch.</summary>
    public long BatchOffset { get; init; }

    /// <summary>Its number in the order of its producer; -1 without one.</summary>
    public int Sequence { get; init; } = -1;

    /// <summary>Epoch of its producer.</summary>
    public short ProducerEpoch { get; init; }

    public bool IsTransactional { get; init; }

    /// <summary>When it was appended.</summary>
    public long AppendedMs { get; init; }

    public ExpectedTransaction? Transaction { get; set; }

    /// <summary>Whether a round of compaction was allowed to remove it.</summary>
    public bool MayBeGone { get; set; }

    /// <summary>
    /// Whether its producer wrote a later record. Compaction then keeps no trace of this one, although the later one may be truncated.
    /// </summary>
    public bool WasFollowed { get; set; }

    /// <summary>From when on a round may remove this tombstone.</summary>
    public long HorizonMs { get; set; } = long.MaxValue;

    /// <summary>Whether it is known whether readers of committed data see it.</summary>
    public bool IsDecided => Transaction is null || Transaction.MarkerOffset >= 0;

    /// <summary>Whether a read_committed consumer that starts late sees it.</summary>
    public bool Counts => Facts.Marker is null && (Transaction is null || Transaction.IsCommitted);
}
