using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Strays;

/// <summary>Proves that a restored partition has every record and marker of a stray log, so that the log may be discarded.</summary>
/// <param name="readRestored">Returns batches from the first that ends at or after an offset; none outside of the log.</param>
public sealed class StrayComparison(Func<long, ReadOnlyMemory<byte>> readRestored)
{
    private ReadOnlyMemory<byte> _restored;

    /// <summary>The first offset, from the given one on, at which the copy has what the partition lacks; null if none.</summary>
    /// <exception cref="IOException">The copy cannot be read.</exception>
    /// <exception cref="RecordFormatException">Records are malformed.</exception>
    public long? FindMissing(StrayReplica stray, long offset, StrayFetch fetch)
    {
        _restored = default;
        for (offset = Math.Max(offset, stray.Range.Start); offset < stray.Range.End;)
        {
            StrayRead read = fetch(stray, offset);
            if (read.Failure is { } failure) throw new IOException(failure);
            if (read.DamageEnd is { } damageEnd)
            {
                // Nothing can be compared, so the damaged offsets must have come from another copy.
                if (!TryFindRestored(offset, out RecordBatchView other) || other.BaseOffset >= damageEnd || other.RecordCount == 0)
                {
                    return offset;
                }

                offset = Math.Max(offset + 1, damageEnd);
                continue;
            }

            if (read.Batches.IsEmpty) return null;
            for (ReadOnlySpan<byte> rest = read.Batches.Span; !rest.IsEmpty;)
            {
                if (RecordBatchView.TryRead(rest, out RecordBatchView batch) != RecordBatchStatus.Ok || batch.NextOffset <= offset)
                {
                    return offset;
                }

                if (!IsRestored(batch)) return batch.BaseOffset;
                offset = batch.NextOffset;
                rest = rest[batch.SizeInBytes..];
            }
        }

        return null;
    }

    private static HashSet<long> OffsetsOf(RecordBatchView batch)
    {
        HashSet<long> offsets = [];
        using RecordReader records = new(batch);
        while (records.MoveNext()) offsets.Add(records.Current.Offset);
        return offsets;
    }

    // Replicas are compacted at different times, so the restored batch may have more records.
    private bool IsRestored(RecordBatchView batch) => batch.RecordCount == 0 || BatchRewriting.IsUnknownControl(batch)
        || (TryFindRestored(batch.LastOffset, out RecordBatchView restored)
            && (SameLog.MarkOf(restored) == SameLog.MarkOf(batch)
                || (OffsetsOf(restored).IsSupersetOf(OffsetsOf(batch)) && SameLog.FindDifference(restored, batch) is null)));

    /// <summary>The first intact batch of the partition that ends at or after an offset.</summary>
    private bool TryFindRestored(long offset, out RecordBatchView batch)
    {
        for (bool isFresh = false; ; isFresh = true)
        {
            while (RecordBatchView.TryRead(_restored.Span, out batch) == RecordBatchStatus.Ok)
            {
                if (batch.LastOffset >= offset) return batch.IsCrcValid();
                _restored = _restored[batch.SizeInBytes..];
            }

            if (isFresh) return false;
            _restored = readRestored(offset);
        }
    }
}
