using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Appending;

/// <summary>Syncs the active segment of one log from time to time, and then writes its <see cref="RecoveryState"/>.</summary>
internal sealed class RecoveryStateWriter(LogState log)
{
    private const long NotWaiting = -1;

    // A log that is synced anyway, as with flush.messages, gets its state this many times sooner.
    private const int SyncedSpeedUp = 10;

    // Since when the log has had enough bytes that the state does not cover.
    private long _waitingSinceMs = NotWaiting;
    private volatile bool _isQueued;

    /// <summary>Periodic work; it does not block.</summary>
    public void Tick(long wallClockMs)
    {
        if (_isQueued || log.Environment.RecoveryStates is not { } queue) return;
        if (log.RecoveryState.UncoveredBytesOf(log.Segments.Active) < queue.BytesMin) return;
        if (_waitingSinceMs == NotWaiting) _waitingSinceMs = wallClockMs;
        bool isSynced = log.Flusher.RecoveryPoint >= log.LogEndOffset || log.Config.FlushMessages == 1;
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

    private void Write(Segment segment, SyncedWrites writes)
    {
        // The state is not worth the last bytes of a disk.
        if (log.Environment.Reserve.IsReached || TryTake(segment) is not { } state) return;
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
