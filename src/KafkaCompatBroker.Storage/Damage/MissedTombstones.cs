using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// Notices that a compacted log which was loaded from the disk has been away for longer than delete.retention.ms, and that the leader has
/// since removed offsets which it never got. Those may have been tombstones, whose keys this log would then keep for ever.
/// </summary>
public sealed class MissedTombstones
{
    private const long None = -1;

    private readonly LogState _log;

    // Until the log has first caught up with a leader. Only the writer uses it.
    private bool _isReturning;
    private long _doubtedEnd = None;

    internal MissedTombstones(LogState log)
    {
        _log = log;
        _isReturning = log.LogEndOffset > log.LogStartOffset;
    }

    /// <summary>The records below this offset may have erased keys; null if none may. Any thread.</summary>
    public long? DoubtedEnd =>
        Math.Min(Volatile.Read(ref _doubtedEnd), _log.LogEndOffset) is var end && end > _log.LogStartOffset ? end : null;

    /// <summary>Set while the log is compared with other replicas. Any thread.</summary>
    public bool PausesCleaner { get => Volatile.Read(ref field) && DoubtedEnd is not null; set => Volatile.Write(ref field, value); }

    /// <summary>Called by a follower with each response, before it appends the batches.</summary>
    public void Inspect(ReadOnlySpan<byte> batches, long leaderHighWatermark, long nowMs)
    {
        if (!_isReturning) return;
        bool isDoubted = _log.Config.IsCompacted && HasGap(batches) && IsOlderThanTombstones(nowMs);
        _isReturning = !isDoubted && _log.LogEndOffset < leaderHighWatermark;
        if (!isDoubted) return;
        Volatile.Write(ref _doubtedEnd, _log.LogEndOffset);
        _log.Environment.Damaged.Add(_log.TopicPartition);
    }

    /// <summary>The log was compared with the other replicas, or cannot be.</summary>
    public void Clear() => Volatile.Write(ref _doubtedEnd, None);

    private bool HasGap(ReadOnlySpan<byte> batches)
    {
        for (long next = _log.LogEndOffset; RecordBatchView.TryRead(batches, out RecordBatchView batch) == RecordBatchStatus.Ok;)
        {
            if (batch.RecordCount < batch.NextOffset - next) return true;
            next = batch.NextOffset;
            batches = batches[batch.SizeInBytes..];
        }

        return false;
    }

    private bool IsOlderThanTombstones(long nowMs)
    {
        try
        {
            Segment? newest = Array.FindLast(_log.Segments.All.ToArray(), static segment => segment.SizeBytes > 0);
            return nowMs - newest?.RetentionTimestampMs() > _log.Config.DeleteRetentionMs;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // A failed read must not stop replication. Without its age, the log may be old enough.
            return true;
        }
    }
}
