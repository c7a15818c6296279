using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The batches in a range of log bytes, and the position at which each ends.</summary>
internal sealed class BatchesRead
{
    private readonly List<ReadBatch> _batches = [];
    private readonly List<int> _ends = [];

    public IReadOnlyList<ReadBatch> Batches => _batches;

    /// <param name="records">Whole batches.</param>
    /// <param name="from">The offset at which the read started.</param>
    /// <param name="aborted">The aborted transactions, whose records must not be delivered, in any order.</param>
    public static BatchesRead In(ReadOnlySpan<byte> records, long from, FetchResponse.AbortedTransaction[]? aborted)
    {
        if (aborted is { Length: > 1 }) aborted = [.. aborted.OrderBy(static transaction => transaction.FirstOffset)];
        BatchesRead read = new();
        HashSet<long> abortedProducers = [];
        int nextAborted = 0;
        int position = 0;
        while (RecordBatchView.TryRead(records[position..], out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            while (nextAborted < aborted?.Length && aborted[nextAborted].FirstOffset <= batch.LastOffset)
            {
                abortedProducers.Add(aborted[nextAborted++].ProducerId);
            }

            // A commit or abort marker ends the producer's transaction. Members receive markers and acknowledge them as gaps.
            if (batch.IsControl) abortedProducers.Remove(batch.ProducerId);
            bool isAborted = batch.IsTransactional && abortedProducers.Contains(batch.ProducerId);
            position += batch.SizeInBytes;
            // An old compressed message set has the offset of its last message only.
            read._batches.Add(new(batch.Magic < 2 ? Math.Min(from, batch.BaseOffset) : batch.BaseOffset, batch.LastOffset, !isAborted));
            read._ends.Add(position);
            from = batch.NextOffset;
        }

        return read;
    }

    /// <summary>The number of bytes up to the end of the batch that contains an offset; null if the bytes end before it.</summary>
    public int? BytesUpTo(long offset) => _batches.FindIndex(batch => batch.Last >= offset) is >= 0 and var index ? _ends[index] : null;

    /// <summary>The batches that contain a range of offsets.</summary>
    public ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> records, long first, long last)
    {
        int begin = _batches.FindIndex(batch => batch.Last >= first);
        int end = _batches.FindLastIndex(batch => batch.First <= last);
        return records[(begin == 0 ? 0 : _ends[begin - 1]).._ends[end]];
    }
}
