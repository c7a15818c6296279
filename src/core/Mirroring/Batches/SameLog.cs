using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>Compares the last batch of a copy with what the source now has at those offsets.</summary>
public static class SameLog
{
    public static BatchMark MarkOf(RecordBatchView batch)
    {
        uint header = Crc32C.Compute(batch.Bytes[RecordBatchLayout.Attributes..RecordBatchLayout.ProducerId]);
        return new(batch.BaseOffset, batch.SizeInBytes, Crc32C.Append(header, batch.Bytes[RecordBatchLayout.ProducerEpoch..]));
    }

    /// <summary>The first offset at which both batches have a record and these differ. Compaction may have removed others.</summary>
    /// <exception cref="RecordFormatException">The records are malformed.</exception>
    public static long? FindDifference(RecordBatchView copied, RecordBatchView source)
    {
        using RecordReader ours = new(copied);
        using RecordReader theirs = new(source);
        bool hasOurs = ours.MoveNext();
        while (hasOurs && theirs.MoveNext())
        {
            long offset = theirs.Current.Offset;
            while (hasOurs && ours.Current.Offset < offset) hasOurs = ours.MoveNext();
            if (hasOurs && ours.Current.Offset == offset && !AreEqual(ours.Current, theirs.Current)) return offset;
        }

        return null;
    }

    private static bool AreEqual(RecordView left, RecordView right)
    {
        if (left.TimestampMs != right.TimestampMs || left.HeaderCount != right.HeaderCount) return false;
        if (left.HasKey != right.HasKey || left.HasValue != right.HasValue) return false;
        if (!left.Key.SequenceEqual(right.Key) || !left.Value.SequenceEqual(right.Value)) return false;
        RecordHeaderEnumerator others = right.Headers;
        foreach (RecordHeaderView header in left.Headers)
        {
            others.MoveNext();
            if (!header.Key.SequenceEqual(others.Current.Key) || !header.Value.SequenceEqual(others.Current.Value)) return false;
        }

        return true;
    }
}
