using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>
/// Fsyncs the active segment of one log from time to time, and then writes its <see cref="RecoveryState"/> if the log has grown by about
/// the size of that. Otherwise a quiet log with many producers would write far more state than records.
/// </summary>
internal sealed class RecoveryStateWriter(LogState log)
{
    private const long NotWaiting = -1;

    // A log that is synced anyway, as with flush.messages, gets its state this many times sooner.
    private const int SyncedSpeedUp = 10;

    // A producer takes from 55 bytes of the state, with one batch, to 151 with five.
    private const long ProducerBytes = 128;

    // A state of this size costs no more than an empty one.
    private const long BlockBytes = 4096;

    // Since when the log has had enough bytes that the state does not cover.
    private long _waitingSinceMs = NotWaiting;
    private volatile bool _isQueued;

    // Where the log ended when the heap had no room for its state. Asking collects garbage, so the log must grow before the next attempt.
    private (long BaseOffset, int SizeBytes) _refusedAt = (-1, 0);

    /// <summary>Periodic work; it does not block.</summary>
    public void Tick(long wallClockMs)
    {
        if (_isQueued || log.Environment.RecoveryStates is not { } queue) return;
        if (log.RecoveryState.UncoveredBytesOf(log.Segments.Active) < queue.BytesMin) return;
        bool isSynced = log.Flusher.RecoveryPoint >= log.LogEndOffset || log.Config.FlushMessages == 1;
        if (isSynced && !IsWorthWriting(log.Segments.Active)) return;
        if (_waitingSinceMs == NotWaiting) _waitingSinceMs = wallClockMs;
        if (Math.Abs(wallClockMs - _waitingSinceMs) < queue.IntervalMs / (isSynced ? SyncedSpeedUp : 1)) return;
        // The state would only wait for that flush, on a thread that other logs need.
        if (log.Flusher.IsBehind) return;
        _waitingSinceMs = NotWaiting;
        _isQueued = true;
        queue.Add(() =>
        {
            Segment segment = log.Segments.Active;
            log.AttemptOnFiles("write the recovery state", writes => Write(segment, writes), () => segment == log.Segments.Active);
            _isQueued = false;
        });
    }

    private long StateBytes => log.Producers.States.Count * ProducerBytes;

    private bool IsWorthWriting(Segment segment) => log.RecoveryState.UncoveredBytesOf(segment) >= StateBytes - BlockBytes
        && (segment.BaseOffset != _refusedAt.BaseOffset || Math.Abs(segment.SizeBytes - _refusedAt.SizeBytes) >= StateBytes);

    private bool HasRoom(Segment segment)
    {
        if (StateBytes < MemoryPlan.OfProcess.VeryLargeBytes || MemoryPlan.OfProcess.HasRoom(StateBytes)) return true;
        _refusedAt = (segment.BaseOffset, segment.SizeBytes);
        return false;
    }

    private void Write(Segment segment, SyncedWrites writes)
    {
        // The state is not worth the last bytes of a disk, nor those of the heap.
        if (log.Environment.Reserve.IsReached) return;
        if (!IsWorthWriting(segment) || !HasRoom(segment))
        {
            writes.Sync(() => log.Flusher.Flush(log.LogEndOffset));
            return;
        }

        if (TryTake(segment) is not { } state) return;
        IndexFiles.Extend(segment);
        if (IndexFiles.IsAnyLost(segment)) return;
        writes.Sync(() => log.Flusher.Flush(state.End.NextOffset));
        writes.SyncFile(segment.PathOf(SegmentName.OffsetIndexSuffix));
        writes.SyncFile(segment.PathOf(SegmentName.TimeIndexSuffix));
        string transactions = segment.PathOf(SegmentName.TransactionIndexSuffix);
        if (log.Environment.Store.FileExists(transactions)) writes.SyncFile(transactions);
        log.RecoveryState.Write(state, writes);
    }

    private RecoveryState? TryTake(Segment segment)
    {
        try
        {
            // They may have to be loaded, which appends must not wait for.
            _ = (segment.Indexes, segment.Largest);
            RecoveryState state;
            lock (log.Lock)
            {
                if (segment != log.Segments.Active || segment.SizeBytes == 0 || IsDamaged()) return null;
                lock (log.MemoryLock) state = new(segment.BaseOffset, segment.End, segment.Largest, log.Producers.States.Save());
                state = state with
                {
                    Offsets = segment.Indexes.Offsets.Prefix,
                    Times = segment.Indexes.Time.Prefix,
                    Transactions = segment.Transactions.Prefix,
                };
            }

            (long nextOffset, int sizeBytes) = state.End;
            if (!SegmentSearch.TryFindBatch(segment, nextOffset - 1, sizeBytes, out int position, out int size)) return null;
            Span<byte> header = stackalloc byte[Math.Min(size, BatchHeader.BytesMax)];
            uint checksum = RecoveryState.HeaderChecksumOf(header[..segment.ReadInto(position, header)]);
            return state with { LastBatchPosition = position, LastHeaderChecksum = checksum };
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // As for any read, this fences nothing. The next start reads more.
            StorageLog.ReadFailed(log.Environment.Logger, log.Directory, segment.BaseOffset, cause.Message);
            return null;
        }
    }

    // Producer state and indexes that were made over damage are wrong until the repair.
    private bool IsDamaged() =>
        !log.Segments.Active.Damage.IsEmpty || log.Segments.Active.Transactions.IsIncomplete
        || log.Segments.All.ToArray().Any(static segment => segment.StateMadeOverDamage != DerivedState.None);
}
