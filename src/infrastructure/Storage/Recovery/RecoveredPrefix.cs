using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Recovery;

/// <summary>The beginning of a segment that recovery need not read: a <see cref="RecoveryState"/> that all other files confirm.</summary>
internal sealed record RecoveredPrefix(RecoveryState State, long LastBaseOffset, SegmentIndexes Indexes, TransactionIndex Transactions)
{
    /// <summary>Null unless the segment, its index files and the leader epochs are those for which the state was written.</summary>
    public static RecoveredPrefix? TryConfirm(RecoveryState state, Segment segment, EpochHistory epochs, long logStartOffset)
    {
        (long nextOffset, int sizeBytes) = state.End;
        if (segment.File.FileLength < sizeBytes) return null;
        using ScanBuffer bytes = new(segment.File.ReadInto, sizeBytes);
        bool isSameLog = bytes.TryReadIntact(state.LastBatchPosition, sizeBytes - state.LastBatchPosition, out RecordBatchView last)
            && RecoveryState.HeaderChecksumOf(last.Bytes) == state.LastHeaderChecksum
            && (nextOffset <= logStartOffset || epochs.EpochOf(last.LastOffset) == last.PartitionLeaderEpoch);
        if (!isSameLog) return null;

        var offsets = OffsetIndex.TryLoad(segment, sizeBytes, state.Offsets.Count);
        var times = TimeIndex.TryLoad(segment, nextOffset, state.Times.Count);
        var transactions = TransactionIndex.TryLoad(segment, nextOffset, state.Transactions.Count);
        return offsets?.Prefix == state.Offsets && times?.Prefix == state.Times && transactions?.Prefix == state.Transactions
            ? new(state, last.BaseOffset, new(offsets, times), transactions) : null;
    }
}
