using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;

namespace KafkaCompatBroker.Storage.Reading;

/// <summary>The producer state of a log. No query waits for an append.</summary>
public sealed class LogProducers
{
    private const int AppendWaitMs = 10;

    private readonly LogState _log;

    internal LogProducers(LogState state) => _log = state;

    /// <summary>How many producers the log knows. Without a lock, it may be a moment old.</summary>
    public int Count => _log.Producers.States.Count;

    /// <summary>A copy of the state of every known producer.</summary>
    public ProducerRecord[] Active()
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.Producers.ToArray(producer => producer.ToRecord());
        }
    }

    public bool Knows(long producerId)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.Knows(producerId);
        }
    }

    /// <summary>Whether the log holds a later sequence of the same producer and epoch, so that the batch may be in the log too.</summary>
    public bool HasLaterBatch(in BatchIdentity batch)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.HasLaterBatch(batch);
        }
    }

    /// <summary>Searches the log for a batch. Takes no lock and may wait for the disk.</summary>
    /// <exception cref="StorageException">The log cannot be read now; that fences nothing.</exception>
    public WrittenBatch? FindInLog(in BatchIdentity batch)
    {
        try
        {
            return WrittenBatchSearch.Find(_log.Segments, batch, _log.LogStartOffset, _log.LogEndOffset);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            StorageLog.ReadFailed(_log.Environment.Logger, _log.Directory, _log.LogStartOffset, cause.Message);
            throw cause as StorageException ?? new StorageException(_log.Environment.Store.Root, "search for a retried batch", cause);
        }
    }

    /// <summary>
    /// Whether a producer's last transaction marker before an offset has at least the given timestamp. False also if the log cannot be
    /// read. Takes no lock and may wait for the disk.
    /// </summary>
    public bool HasMarkerSince(long producerId, long timestampMs, long endOffset)
    {
        try
        {
            return TimestampSearch.FirstAtOrAfter(_log.Segments, timestampMs, _log.LogStartOffset, endOffset) is { } first
                && WrittenBatchSearch.HasMarker(_log.Segments, producerId, timestampMs, first.Offset, endOffset);
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            StorageLog.ReadFailed(_log.Environment.Logger, _log.Directory, _log.LogStartOffset, cause.Message);
            return false;
        }
    }

    /// <summary>Says that the batches up to an offset, which this replica is about to copy, may be of any age.</summary>
    public void CatchUpTo(long endOffset) => _log.Producers.States.CatchUpEndOffset = endOffset;

    /// <summary>Whether a batch of a producer that the log does not know may be a retry all the same.</summary>
    public bool MayHaveDropped(long producerId)
    {
        lock (_log.MemoryLock) return _log.Producers.States.MayHaveDropped(producerId);
    }

    /// <summary>Skips a log whose append takes long, because its disk may hang.</summary>
    internal void Forget(Action<ProducerStates> forget)
    {
        if (_log.Producers.States.Count == 0 || !_log.Lock.TryEnter(AppendWaitMs)) return;
        try
        {
            lock (_log.MemoryLock) forget(_log.Producers.States);
        }
        finally
        {
            _log.Lock.Exit();
        }
    }

    public bool HasOngoingTransaction(long producerId)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.HasOngoingTransaction(producerId);
        }
    }

    /// <inheritdoc cref="ProducerStates.FindOngoingTransaction"/>
    public ProducerRecord? FindOngoingTransaction(long producerIdMin)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.FindOngoingTransaction(producerIdMin);
        }
    }

    /// <summary>
    /// Returns the guard under which a producer may begin a transaction here once its coordinator has verified it; null when none is
    /// needed.
    /// </summary>
    public VerificationGuard? BeginVerification(long producerId, short producerEpoch, int baseSequence, bool startsAtZero, long wallClockMs)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.BeginVerification(producerId, producerEpoch, baseSequence, startsAtZero, wallClockMs);
        }
    }

    /// <summary>Whether transactional records of a producer may come: see <see cref="BeginVerification"/>.</summary>
    public bool IsVerified(long producerId, short producerEpoch, VerificationGuard? guard)
    {
        lock (_log.MemoryLock)
        {
            return !_log.Config.VerifiesTransactions || _log.Producers.States.IsVerified(producerId, producerEpoch, guard);
        }
    }
}
