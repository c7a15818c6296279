using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.Damage;

namespace KafkaCompatBroker.Broker.Partitions.Repair;

/// <summary>
/// Rewrites a segment with those of its own values that another replica has too. That replica may have missed tombstones itself, so nothing
/// is taken from it, and tombstones and markers stay.
/// </summary>
internal sealed class CommonRecords(PartitionLog log, SegmentRepair into)
{
    private const int ReadBytes = 1024 * 1024;

    // The offsets of the other replicas' records, from _nextOffset on.
    private readonly HashSet<long> _theirs = [];

    // The last offsets of their batches. One without records keeps the state of a producer.
    private readonly HashSet<long> _theirBatchEnds = [];
    private readonly List<(long First, long Next)> _theirLosses = [];
    private long _nextOffset = Math.Max(into.BaseOffset, log.LogStartOffset);

    /// <summary>Takes a replica's next batches. With those before, they are all that the others have below an offset.</summary>
    /// <exception cref="IOException">A batch cannot be read, or there is no room.</exception>
    public void Take(List<ReadOnlyMemory<byte>> batches, long knownEnd)
    {
        try
        {
            batches.ForEach(Note);
            while (_nextOffset < knownEnd && TryAddOwn(knownEnd))
            {
                _theirs.RemoveWhere(offset => offset < _nextOffset);
                _theirBatchEnds.RemoveWhere(offset => offset < _nextOffset);
            }
        }
        catch (RecordFormatException cause)
        {
            throw new IOException($"a batch after offset {_nextOffset} is malformed: {cause.Message}", cause);
        }
    }

    private void Note(ReadOnlyMemory<byte> bytes)
    {
        RecordBatchView.TryRead(bytes.Span, out RecordBatchView batch);
        if (LostBatch.Is(batch)) _theirLosses.Add((batch.BaseOffset, batch.NextOffset));
        _theirBatchEnds.Add(batch.LastOffset);
        using RecordReader records = new(batch);
        while (records.MoveNext()) _theirs.Add(records.Current.Offset);
    }

    private bool IsLostThere(long first, long next) => _theirLosses.Exists(lost => lost.First < next && first < lost.Next);

    private bool TryAddOwn(long knownEnd)
    {
        LogSlice slice = log.Read(_nextOffset, ReadBytes, knownEnd, atLeastOneBatch: true);
        using var lease = slice.Lease;
        if (slice.Status != ReadStatus.Ok) throw Unreadable();
        for (ReadOnlySpan<byte> rest = slice.Memory.Span; !rest.IsEmpty;)
        {
            if (RecordBatchView.TryRead(rest, out RecordBatchView batch) != RecordBatchStatus.Ok || !batch.IsCrcValid()) throw Unreadable();
            var kept = IsLostThere(batch.BaseOffset, batch.NextOffset) ? batch.Bytes
                : BatchFilter.Keep(batch, _theirs, staysEmpty: _theirBatchEnds.Contains(batch.LastOffset));
            if (!kept.IsEmpty) into.Add(kept);
            _nextOffset = batch.NextOffset;
            rest = rest[batch.SizeInBytes..];
        }

        return slice.Length > 0;

        IOException Unreadable() => new($"offset {_nextOffset} cannot be read here");
    }
}
