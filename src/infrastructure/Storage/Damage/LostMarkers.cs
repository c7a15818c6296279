using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// Makes the transaction markers again that a repair gets from no replica. Without its marker a transaction never ends for consumers,
/// followers and the cleaner, or ends as the next one of its producer does. The transaction index says where an abort marker was; a
/// transaction that is neither in that index nor open was committed.
/// </summary>
internal sealed class LostMarkers(LogState log, Segment segment, bool replacesAll, long wallClockMs)
{
    private readonly Dictionary<long, ProducerRecord> _committed = [];
    private readonly HashSet<long> _copied = [];
    private DamagedRange _range;
    private List<AbortedTransaction>? _aborted;
    private Dictionary<long, ProducerRecord> _producers = [];
    private bool _isSearched;

    /// <summary>Goes on with the next damaged range.</summary>
    public void Begin(in DamagedRange range)
    {
        _producers = new LogProducers(log).Active().ToDictionary(static producer => producer.ProducerId);
        (_range, _aborted) = (range, null);
        _committed.Clear();
        _copied.Clear();
        _isSearched = false;
    }

    /// <summary>Finds the committed transactions that are open at an offset and whose marker is in no intact batch. Once a range.</summary>
    public void SearchCommitted(long offset)
    {
        if (_isSearched) return;

        _isSearched = true;
        ProducerStates states;
        lock (log.Lock) states = log.Producers.ReadBefore(segment.BaseOffset, wallClockMs, log.Config.ProducerExpirationMs);
        Walk(states.EndOffset, next => next < offset, (in RecordBatchView batch, int _) => ProducerReplay.Apply(states, batch, null));
        foreach (ProducerEntry open in states.Producers.Where(producer => producer.TransactionFirstOffset >= 0))
        {
            if (IsCommitted(open.ProducerId, offset)) _committed[open.ProducerId] = open.ToRecord();
        }

        Walk(offset, _ => _committed.Count > 0, (in RecordBatchView batch, int _) =>
        {
            if (batch.IsControl && IsCommitted(batch.ProducerId, batch.BaseOffset)) _committed.Remove(batch.ProducerId);
        });
    }

    /// <summary>A replica has delivered a marker of a producer.</summary>
    public void NoteCopied(long producerId) => _copied.Add(producerId);

    /// <summary>The markers for offsets that get no batch, in order; the end is exclusive.</summary>
    public SortedList<long, byte[]> Take(long firstOffset, long nextOffset)
    {
        SortedList<long, byte[]> markers = [];
        foreach (AbortedTransaction aborted in _aborted ??= ReadAborted())
        {
            if (aborted.LastOffset < firstOffset || aborted.LastOffset >= nextOffset) continue;

            short epoch = _producers.GetValueOrDefault(aborted.ProducerId).ProducerEpoch;
            markers[aborted.LastOffset] = Build(commit: false, aborted.ProducerId, epoch, aborted.LastOffset);
        }

        // Any offset will do before the producer begins a transaction that is not committed.
        long offset = firstOffset;
        foreach (ProducerRecord producer in _committed.Values.ExceptBy(_copied, static open => open.ProducerId).ToList())
        {
            while (markers.ContainsKey(offset)) offset++;
            if (offset >= nextOffset || !IsCommitted(producer.ProducerId, offset)) continue;

            markers[offset] = Build(commit: true, producer.ProducerId, producer.ProducerEpoch, offset);
            _committed.Remove(producer.ProducerId);
        }

        return markers;
    }

    // Read only for offsets without a batch, so that a repair which fills its ranges needs no index. A copy of a whole compacted log lacks
    // a marker only together with its records.
    private List<AbortedTransaction> ReadAborted() => replacesAll && !_isSearched && !AbortedTransactionReader.TryMakeReadable(log, segment)
        ? [] : AbortedTransactionReader.Read(log, _range.FirstOffset, _range.NextOffset, segment);

    // Whether a transaction that a producer has open at an offset is known as committed. A producer expires only between transactions.
    private bool IsCommitted(long producerId, long offset)
        => (!_producers.TryGetValue(producerId, out ProducerRecord now) || now.TransactionFirstOffset < 0
                || now.TransactionFirstOffset > offset)
            && !AbortedTransactionReader.Read(log, offset, offset + 1).Exists(aborted => aborted.ProducerId == producerId);

    private byte[] Build(bool commit, long producerId, short producerEpoch, long offset)
    {
        // A marker must not make the segment younger for retention.
        long timestampMs = segment.Largest.TimestampMs is >= 0 and var largestMs ? largestMs : wallClockMs;
        byte[] marker = ControlRecords.EndTransactionMarker(commit, producerId, producerEpoch, 0, timestampMs);
        RecordBatchEdit.SetBaseOffset(marker, offset);
        RecordBatchEdit.SetPartitionLeaderEpoch(marker, log.Epochs.History.EpochOf(offset));
        return marker;
    }

    private void Walk(long from, Func<long, bool> goesOnTo, BatchVisitor visit)
    {
        ReadOnlySpan<Segment> all = log.Segments.All;
        foreach (Segment each in all[Math.Max(0, SegmentList.Floor(all, from))..])
        {
            using var walk = new BatchWalk(each, each.SizeBytes);
            for (bool hasBatch = SegmentSearch.TryFindBatch(walk, from); hasBatch; hasBatch = walk.MovePastDamage())
            {
                if (!goesOnTo(walk.Current.BaseOffset)) return;
                if (walk.TryReadBatch(out RecordBatchView batch) && batch.HasProducerId && batch.IsCrcValid()) visit(batch, walk.Position);
            }
        }
    }
}
