using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Producers;

/// <summary>
/// Producer state of a log and its snapshots on disk: one at the start of every segment, one at the end after a clean shutdown. A snapshot
/// is only a shortcut; what it lacks is replayed from the batches after it.
/// </summary>
internal sealed class ProducerLog(IFileStore store, ILogger logger, string directory)
{
    private readonly SortedSet<long> _snapshots = [];
    private readonly List<(long Offset, byte[] Content)> _unwritten = [];
    private long _lastSnapshotOffset = -1;
    private long _expiredMs;

    public ProducerStates States { get; } = new();

    /// <summary>Registers the snapshots found on disk; called once, while loading.</summary>
    public void Found(IEnumerable<long> snapshotOffsets) => _snapshots.UnionWith(snapshotOffsets);

    /// <summary>
    /// Starts from the newest good snapshot within (logStartOffset, logEndOffset]; others outside are removed. Returns the offset to replay
    /// from.
    /// </summary>
    public long Restore(long logStartOffset, long logEndOffset, long wallClockMs, long expirationMs)
    {
        long[] outside = [.. _snapshots.Where(offset => offset > logEndOffset || offset <= logStartOffset)];
        if (outside.Length > 0)
        {
            // They describe truncated data, and must not reappear once the log has grown to their offsets again.
            RemoveAt(outside);
            store.SyncDirectory(directory);
        }

        while (_snapshots.Count > 0)
        {
            long offset = _snapshots.Max;
            if (Read(offset) is { } records)
            {
                States.Restore(records, offset, wallClockMs, expirationMs);
                _lastSnapshotOffset = offset;
                return offset;
            }

            StorageLog.SnapshotDamaged(logger, PathOf(offset));
            RemoveAt([offset]);
        }

        States.Clear(logStartOffset);
        _lastSnapshotOffset = logStartOffset;
        return logStartOffset;
    }

    /// <summary>Reads the producer state of the newest valid snapshot at or before an offset, without changing the current state.</summary>
    public ProducerStates ReadBefore(long offset, long wallClockMs, long expirationMs)
    {
        var states = new ProducerStates();
        foreach (long at in _snapshots.GetViewBetween(0, offset).Reverse())
        {
            if (Read(at) is { } records)
            {
                states.Restore(records, at, wallClockMs, expirationMs);
                break;
            }
        }

        return states;
    }

    /// <summary>Takes the state as it is now; the file is written by <see cref="Write"/>, off the append path.</summary>
    public void TakeSnapshot()
    {
        if (States.EndOffset > _lastSnapshotOffset)
        {
            _unwritten.Add((States.EndOffset, ProducerSnapshot.ToBytes(States.Producers)));
            _snapshots.Add(States.EndOffset);
            _lastSnapshotOffset = States.EndOffset;
        }
    }

    public bool HasPending => _unwritten.Count > 0;

    public (long Offset, byte[] Content)[] PendingUpTo(long offset) => [.. _unwritten.Where(snapshot => snapshot.Offset <= offset)];

    /// <summary>Needs only the lock of the log's files. A snapshot whose segment is deleted during a sync is left out.</summary>
    public void Write((long Offset, byte[] Content)[] pending, SyncedWrites writes)
    {
        foreach ((long offset, byte[] content) in pending) store.Write(PathOf(offset), content, durable: false);
        foreach ((long offset, _) in pending)
        {
            if (store.FileExists(PathOf(offset))) writes.SyncFile(PathOf(offset));
        }
    }

    public void NoteWritten((long Offset, byte[] Content)[] pending) => _unwritten.RemoveAll(snapshot => pending.Contains(snapshot));

    /// <summary>Snapshots that belong to no segment: all but those at base offsets and the newest.</summary>
    public void RemoveStray(IReadOnlySet<long> baseOffsets)
    {
        if (_snapshots.Count > 0)
        {
            long newest = _snapshots.Max;
            RemoveAt(_snapshots.Where(offset => offset != newest && !baseOffsets.Contains(offset)).ToArray());
        }
    }

    /// <summary>Removes the snapshots at some offsets, such as those of deleted segments.</summary>
    public void RemoveAt(IEnumerable<long> offsets) => DeleteFiles(Forget(offsets));

    /// <summary>The first half of <see cref="RemoveAt"/>. Returns the offsets that had a snapshot.</summary>
    public long[] Forget(IEnumerable<long> offsets)
    {
        long[] known = [.. offsets.Where(_snapshots.Contains)];
        _snapshots.ExceptWith(known);
        _unwritten.RemoveAll(snapshot => !_snapshots.Contains(snapshot.Offset));
        return known;
    }

    /// <summary>The second half, which needs only the lock of the log's files.</summary>
    public void DeleteFiles(long[] offsets) => Array.ForEach(offsets, offset => store.Delete(PathOf(offset)));

    public void RemoveAll(long endOffset)
    {
        RemoveAt([.. _snapshots]);
        States.Clear(endOffset);
        _lastSnapshotOffset = endOffset;
    }

    /// <summary>
    /// Expires inactive producers once per check interval. The first check waits a full interval too, because copied records keep their old
    /// timestamps.
    /// </summary>
    public void RemoveExpired(LogConfig config, long wallClockMs)
    {
        if (_expiredMs == 0) _expiredMs = wallClockMs;
        if (Math.Abs(wallClockMs - _expiredMs) >= config.ProducerExpirationCheckMs)
        {
            _expiredMs = wallClockMs;
            States.RemoveExpired(wallClockMs, config.ProducerExpirationMs);
        }
    }

    private ProducerRecord[]? Read(long offset) => _unwritten.Find(snapshot => snapshot.Offset == offset).Content is { } content
        ? ProducerSnapshot.Parse(content)
        : ProducerSnapshot.Read(store, PathOf(offset));

    private string PathOf(long offset) => Path.Combine(directory, SegmentName.Of(offset, SegmentName.SnapshotSuffix));
}
