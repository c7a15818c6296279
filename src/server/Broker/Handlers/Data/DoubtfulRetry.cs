using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// A batch with the sequences of one in the log, under an id that <see cref="OwnProducerIds.MayBeShared"/>. It may be another producer's,
/// so only the same records make it a retry.
/// </summary>
internal sealed class DoubtfulRetry
{
    // The request's buffer is returned before the log is read.
    private readonly byte[] _sent;

    private DoubtfulRetry(byte[] sent) => _sent = sent;

    /// <summary>Null if the sequences of a valid batch are proof enough.</summary>
    public static DoubtfulRetry? Of(ReadOnlySpan<byte> sent, MetadataImage image) =>
        BatchIdentity.Of(sent) is { } batch && OwnProducerIds.MayBeShared(batch.ProducerId, image) ? new(sent.ToArray()) : null;

    /// <summary>May wait for the disk.</summary>
    public bool Repeats(WrittenBatch written, PartitionLog log)
    {
        _ = RecordBatchView.TryRead(_sent, out RecordBatchView sent);
        LogSlice slice = log.Read(written.BaseOffset, 1, log.LogEndOffset, atLeastOneBatch: true);
        using var lease = slice.Lease;
        bool isWhole = RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView stored) == RecordBatchStatus.Ok
            && stored.BaseOffset == written.BaseOffset && stored.RecordCount == sent.RecordCount;

        // Timestamps are the last resort, because the broker may have replaced them, and KafkaJS gives a retry new ones.
        return isWhole ? HaveSameRecords(sent, stored) : written.TimestampMs == sent.MaxTimestamp;
    }

    private static bool HaveSameRecords(RecordBatchView sent, RecordBatchView stored)
    {
        using RecordReader left = new(sent), right = new(stored);
        while (left.MoveNext() && right.MoveNext())
        {
            if (!left.Current.HasContentOf(right.Current)) return false;
        }

        return true;
    }
}
