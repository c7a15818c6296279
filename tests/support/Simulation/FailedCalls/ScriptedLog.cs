using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Simulation.Logs;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Simulation.FailedCalls;

/// <summary>
/// What a partition holds at each offset, one record a batch: two keys of an idempotent producer, and in every six offsets a transaction
/// that is aborted or committed in turn.
/// </summary>
/// <param name="LaterEpoch">The leader epoch from <see cref="LaterEpochStart"/> on; before it is 0.</param>
internal sealed record ScriptedLog(int LaterEpoch)
{
    public const long LaterEpochStart = 5;

    private const int Period = 6;
    private const int TransactionalAt = 2;
    private const int MarkerAt = 4;
    private const long IdempotentProducer = 1;
    private const long TransactionalProducer = 2;

    private static readonly long TimestampMs = new SimulatedTime().NowMs;

    public static bool IsMarker(long offset) => offset % Period == MarkerAt;

    public int EpochAt(long offset) => offset < LaterEpochStart ? 0 : LaterEpoch;

    /// <summary>The batch as its producer or coordinator sends it.</summary>
    public byte[] Sent(long offset)
    {
        short epoch = (short)(offset / Period);
        if (IsMarker(offset))
        {
            return ControlRecords.EndTransactionMarker(!IsAborted(offset), TransactionalProducer, epoch, coordinatorEpoch: 0, TimestampMs);
        }

        RecordBatchBuilder builder = new(offset % Period == TransactionalAt
            ? BatchSource.Of(TransactionalProducer, epoch, sequence: 0, isTransactional: true)
            : BatchSource.Of(IdempotentProducer, 0, IdempotentBefore(offset), isTransactional: false));
        builder.Append(TimestampMs, BitConverter.GetBytes(KeyAt(offset)), BitConverter.GetBytes((100 * offset) + EpochAt(offset)));
        return builder.Build();
    }

    /// <summary>The batch as a leader has stored it.</summary>
    public byte[] Stored(long offset)
    {
        byte[] batch = Sent(offset);
        BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(RecordBatchLayout.PartitionLeaderEpoch), EpochAt(offset));
        return batch;
    }

    /// <summary>What is wrong with a log that should be a part of this one; null when nothing is.</summary>
    /// <param name="compactedEnd">Where the log ended when it was compacted; 0 when it never was.</param>
    /// <param name="deletedBefore">Records below were deleted; a start may bring some back, without their epochs.</param>
    public string? FindProblem(PartitionLog log, long compactedEnd, long deletedBefore)
    {
        bool mayBeCompacted = compactedEnd > 0;
        HashSet<long> present = [];
        for (long offset = log.LogStartOffset; offset < log.LogEndOffset;)
        {
            LogSlice slice = log.Read(offset, bytesMax: 1, log.LogEndOffset, atLeastOneBatch: true);
            using SegmentLease lease = slice.Lease;
            if (mayBeCompacted && slice is { Status: ReadStatus.Ok, Length: 0 }) break;
            if (RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView batch) != RecordBatchStatus.Ok || batch.NextOffset <= offset)
            {
                return $"reading offset {offset} gives {slice.Status}";
            }

            offset = batch.NextOffset;
            if (mayBeCompacted && batch.RecordCount == 0) continue;
            present.Add(batch.BaseOffset);
            bool isRewritten = mayBeCompacted && batch.IsControl;
            if (!isRewritten && !slice.Memory.Span[..batch.SizeInBytes].SequenceEqual(Stored(batch.BaseOffset)))
            {
                return $"offset {batch.BaseOffset} holds another batch";
            }

            if (batch.BaseOffset >= deletedBefore && log.EpochOf(batch.BaseOffset) != EpochAt(batch.BaseOffset))
            {
                return $"offset {batch.BaseOffset} has another epoch";
            }
        }

        for (long offset = log.LogStartOffset; offset < log.LogEndOffset; offset++)
        {
            if (!present.Contains(offset) && !(offset < compactedEnd && MayBeCleaned(offset, compactedEnd)))
            {
                return $"offset {offset} is gone";
            }

            bool isAbortedRecord = offset % Period == TransactionalAt && IsAborted(offset) && present.Contains(offset)
                && offset + MarkerAt - TransactionalAt < log.LogEndOffset;
            if (isAbortedRecord && log.AbortedTransactions(offset, offset + 1).Count == 0) return $"offset {offset} counts as committed";
        }

        // A compacted log that was truncated may lack the last batches of its producers.
        return log.LogEndOffset < compactedEnd ? null : FindProducerProblem(log);
    }

    private static bool IsAborted(long offset) => offset / Period % 2 == 0;

    private static bool IsIdempotent(long offset) => offset % Period is not (TransactionalAt or MarkerAt);

    private static int IdempotentBefore(long offset) => Enumerable.Range(0, (int)offset).Count(earlier => IsIdempotent(earlier));

    private static long KeyAt(long offset) => IsIdempotent(offset) ? -1 - (IdempotentBefore(offset) % 2) : offset;

    private static bool MayBeCleaned(long offset, long end) => IsIdempotent(offset)
        ? IdempotentBefore(end) - IdempotentBefore(offset) > 2
        : IsAborted(offset) && !IsMarker(offset);

    private static string? FindProducerProblem(PartitionLog log)
    {
        long end = log.LogEndOffset;
        if (end - log.LogStartOffset < 2) return null;
        int sequence = Array.Find(log.Producers.Active(), static producer => producer.ProducerId == IdempotentProducer).LastSequence;
        if (sequence != IdempotentBefore(end) - 1) return $"the last sequence is {sequence}";
        bool isOpen = end % Period is > TransactionalAt and <= MarkerAt;
        return log.Producers.HasOngoingTransaction(TransactionalProducer) == isOpen ? null : $"a transaction is open: {!isOpen}";
    }
}
