using KafkaCompatBroker.ObjectStorage.Objects;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>The files beside a segment's log, in the order in which Aiven's layout joins them.</summary>
public enum SegmentIndexKind
{
    Offset,
    Time,
    ProducerSnapshot,
    LeaderEpochs,
    Transaction,
}

/// <summary>A segment to copy. Each index has the format of its local file, without padding.</summary>
/// <param name="ProducerSnapshot">The snapshot at the base offset of the next segment.</param>
/// <param name="LeaderEpochs">A leader epoch checkpoint with all epochs up to the end of the segment.</param>
/// <param name="TransactionIndex">Empty without aborted transactions; it is then not stored.</param>
public sealed record SegmentContents(
    IObjectContent Log,
    ReadOnlyMemory<byte> OffsetIndex,
    ReadOnlyMemory<byte> TimeIndex,
    ReadOnlyMemory<byte> ProducerSnapshot,
    ReadOnlyMemory<byte> LeaderEpochs,
    ReadOnlyMemory<byte> TransactionIndex)
{
    /// <summary>The indexes that are stored, in the order of <see cref="SegmentIndexKind"/>.</summary>
    internal IEnumerable<(SegmentIndexKind Kind, ReadOnlyMemory<byte> Bytes)> Indexes()
    {
        yield return (SegmentIndexKind.Offset, OffsetIndex);
        yield return (SegmentIndexKind.Time, TimeIndex);
        yield return (SegmentIndexKind.ProducerSnapshot, ProducerSnapshot);
        yield return (SegmentIndexKind.LeaderEpochs, LeaderEpochs);
        if (!TransactionIndex.IsEmpty) yield return (SegmentIndexKind.Transaction, TransactionIndex);
    }
}
