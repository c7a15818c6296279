using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Compaction;

/// <summary>What a round of compaction knows when it looks at a batch.</summary>
/// <param name="Keys">The latest offset of each key of the dirty part.</param>
/// <param name="FirstUncleanable">Where the round ends; the batch that ends there stays, so that the offsets it covers stay known.</param>
/// <param name="LastBatches">The last batch of each producer, which stays so that its sequence numbers go on.</param>
/// <param name="DeleteRetentionMs">delete.retention.ms: how long tombstones and markers stay after they were first seen.</param>
/// <param name="Time">When the round began.</param>
internal sealed record CleaningRound(
    KeyOffsets Keys, long FirstUncleanable, IReadOnlyDictionary<long, ProducerRecord> LastBatches, long DeleteRetentionMs,
    ExpiryTime Time);

/// <summary>
/// Decides what to retain of each batch in turn. Offsets, sequence numbers and the range of a batch never change; a batch that loses
/// nothing is kept byte for byte. A tombstone or marker gets a delete horizon when it is first seen, and is removed in a round after that
/// time (KIP-534), unless another replica may still lack it.
/// </summary>
internal sealed class BatchCleaner(CleaningRound round, long replicatedEnd, long holdMsMax)
{
    private readonly CleanedTransactions _transactions = new();
    private readonly RecordChoice _choice = new(round.Keys);
    private readonly BatchFilter _filter = new();

    public HeldTombstones? Held { get; private set; }

    /// <summary>When the first of the retained tombstones expires, apart from the held ones.</summary>
    public long FirstHorizonMs { get; private set; } = long.MaxValue;

    public void Expect(IEnumerable<AbortedTransaction> transactions) => _transactions.Expect(transactions);

    /// <summary>Returns the bytes that replace the batch, valid until the next call; empty when it is removed.</summary>
    /// <param name="batch">The next batch of the log.</param>
    /// <param name="aborted">
    /// The aborted transaction whose marker it is, if the index must go on naming it. It does so as long as the marker stays, because a
    /// copy of a running node may have an earlier segment from before the round that removed the records.
    /// </param>
    /// <exception cref="RecordFormatException">The batch cannot be read.</exception>
    public ReadOnlySpan<byte> Clean(in RecordBatchView batch, out AbortedTransaction? aborted)
    {
        bool isUseless = _transactions.IsDiscardable(batch, out aborted);

        // Without its placeholder a loss would look like compaction, and a repair from this replica would spread it.
        if (batch.BaseOffset > round.Keys.LatestOffset || LostBatch.Is(batch))
        {
            return batch.Bytes;
        }

        HeldTombstones? expired = IsPastHorizon(batch) ? new(1, batch.NextOffset, batch.DeleteHorizonMs!.Value) : null;
        bool isReleased = expired?.IsReleased(replicatedEnd, holdMsMax, round.Time.For(holdMsMax)) == true;
        if (isUseless && (!batch.IsControl || isReleased))
        {
            aborted = null;
            return StaysEmpty(batch) ? BatchFilter.Empty(batch) : default;
        }

        _choice.Choose(batch, keepsTombstones: !isReleased);
        if (_choice.StayingCount == 0)
        {
            return StaysEmpty(batch) ? BatchFilter.Empty(batch) : default;
        }

        bool awaitsRemoval = _choice.HasTombstones || (isUseless && batch.IsControl);
        if (awaitsRemoval && expired is not null && !isReleased) Held = Held?.Add(expired) ?? expired;
        bool needsHorizon = awaitsRemoval && batch.DeleteHorizonMs is null;
        long? horizonMs = needsHorizon ? Deadlines.After(round.Time.WallClockMs, round.DeleteRetentionMs) : batch.DeleteHorizonMs;
        if (_choice.HasTombstones && expired is null && horizonMs >= 0) FirstHorizonMs = Math.Min(FirstHorizonMs, horizonMs.Value);
        bool isUnchanged = _choice.StayingCount == _choice.Stays.Count && !needsHorizon;
        return isUnchanged ? batch.Bytes : _filter.Rebuild(batch, _choice.Stays, horizonMs);
    }

    // A negative horizon is a sum that overflowed in the broker that wrote it, and was meant to be never.
    private bool IsPastHorizon(in RecordBatchView batch) =>
        batch.DeleteHorizonMs is >= 0 and var horizonMs && horizonMs <= round.Time.For(round.DeleteRetentionMs);

    private bool StaysEmpty(in RecordBatchView batch)
        => batch.NextOffset == round.FirstUncleanable
            || (batch.HasProducerId
                && round.LastBatches.TryGetValue(batch.ProducerId, out ProducerRecord last)
                && (last.LastOffset >= 0
                    ? batch.LastOffset == last.LastOffset : batch.IsControl && batch.ProducerEpoch == last.ProducerEpoch));
}
