using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging;
using Entries = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<(string Topic, int Partition), long>>;
using Offsets = System.Collections.Generic.Dictionary<(string Topic, int Partition), long>;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// One <see cref="OffsetCheckpoint"/> of a log directory. Several threads may write it at once, and none waits for the sync of another:
/// each syncs a temporary file of its own, and renames it unless newer offsets are in place already.
/// </summary>
internal sealed class CheckpointFile(IFileStore store, string name)
{
    private readonly Lock _lock = new();
    private readonly string _path = Path.Combine(store.Root, name);
    private readonly HashSet<string> _temporaryPaths = [];

    // Every content that a crash may leave, oldest first. There are several only until a write has completed.
    private readonly List<Content> _possible = [new(0, [])];
    private long _lastNumber;
    private long _numberInPlace;
    private long _lastOverwrittenNumber;

    // The writes up to this one began before the file lost its checksum, and must not give stale offsets a valid one.
    private long _lastRefusedNumber;
    private bool _needsRewrite = true;

    /// <summary>Whether the file is deleted when it would have no entry.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The offsets at the start; none if the file was missing or damaged.</summary>
    public Offsets AtStart { get; private set; } = [];

    /// <summary>Whether the start found our checksum, so that Apache Kafka has not written the file since.</summary>
    public bool WasOwn { get; private set; }

    public void Load(ILogger logger)
    {
        Offsets? offsets = OffsetCheckpoint.Read(store, name, out Integrity integrity);
        if (offsets is null) StorageLog.CheckpointDamaged(logger, name, store.Root);
        else if (integrity == Integrity.Corrected) StorageLog.BitCorrected(logger, _path);
        WasOwn = offsets is not null && integrity is (Integrity.Intact or Integrity.Corrected);
        _possible[0] = new(0, AtStart = offsets ?? []);
        bool harmsKafka = name == OffsetCheckpoint.CleanerFile && OffsetCheckpoint.NeedsChecksumPrefix(store, name);
        _needsRewrite = harmsKafka || (integrity != Integrity.Intact && (!IsOptional || store.FileExists(_path)));
        if (harmsKafka) Write(AtStart);
    }

    /// <summary>The highest offset of a log that a start could find; null if it would find no entry.</summary>
    public long? HighestOf(TopicPartition log)
    {
        (string, int) key = (log.Topic, log.Partition);
        lock (_lock) return _possible.Max(content => content.Offsets.TryGetValue(key, out long offset) ? offset : (long?)null);
    }

    /// <summary>Writes the offsets unless the file has them. They are enumerated under a lock, which orders the writes.</summary>
    public void Write(Entries offsets, bool durable = true)
    {
        Content content;
        string temporary = _path + ".tmp";
        lock (_lock)
        {
            if (!_needsRewrite && _possible.TrueForAll(possible => IsSame(possible.Offsets, offsets))) return;
            _possible.Add(content = new(++_lastNumber, new(offsets)));
            for (int number = 1; !_temporaryPaths.Add(temporary); number++) temporary = $"{_path}.{number}.tmp";
        }

        bool isReplaced = false;
        try
        {
            bool isDeleted = IsOptional && content.Offsets.Count == 0;
            if (!isDeleted) store.Write(temporary, OffsetCheckpoint.ToBytes(store, name, content.Offsets), durable);
            lock (_lock)
            {
                if (content.Number <= _lastRefusedNumber) throw new DiskFullException(_path);
                if (content.Number < _numberInPlace) store.Delete(temporary);
                else if (isDeleted) store.Delete(_path);
                else store.Rename(temporary, _path);
                (_numberInPlace, _needsRewrite, isReplaced) = (Math.Max(_numberInPlace, content.Number), false, true);
            }
        }
        finally
        {
            lock (_lock)
            {
                _temporaryPaths.Remove(temporary);
                if (!isReplaced) _possible.Remove(content);
            }
        }

        // A write in place that has overtaken this one may not be synced yet.
        if (durable && Volatile.Read(ref _lastOverwrittenNumber) > content.Number) store.Flush(_path);
        if (durable) store.SyncDirectory(store.Root);
        lock (_lock) _possible.RemoveAll(older => older.Number < content.Number);
    }

    /// <summary>Lowers the entries that are above the offsets, on a full disk. False if the file is too short for that.</summary>
    public bool TryLowerInPlace(Entries offsets) => TryOverwrite(() =>
    {
        Offsets lowered = new(_possible.First(content => content.Number == _numberInPlace).Offsets);
        foreach ((var key, long offset) in offsets)
        {
            if (lowered.GetValueOrDefault(key) > offset) lowered[key] = offset;
        }

        return lowered;
    });

    /// <summary>Writes the offsets on a full disk. If they need more bytes than the file has, it loses its checksum instead.</summary>
    public void WriteInPlace(Entries offsets)
    {
        if (TryOverwrite(() => new(offsets))) return;
        lock (_lock)
        {
            (_lastRefusedNumber, _needsRewrite) = (_lastNumber, true);
            OffsetCheckpoint.RemoveChecksum(store, name);
        }

        if (store.FileExists(_path)) store.Flush(_path);
    }

    // Nearly always nothing has changed, so nothing is copied to find that out.
    private static bool IsSame(Offsets before, Entries offsets)
    {
        int count = 0;
        foreach ((var key, long offset) in offsets)
        {
            count++;
            if (!before.TryGetValue(key, out long known) || known != offset) return false;
        }

        return count == before.Count;
    }

    private bool TryOverwrite(Func<Offsets> offsets)
    {
        Content content;
        lock (_lock)
        {
            (content, _needsRewrite) = (new(++_lastNumber, offsets()), true);
            if (!OffsetCheckpoint.TryOverwrite(store, name, content.Offsets)) return false;
            _possible.Add(content);
            _numberInPlace = _lastOverwrittenNumber = content.Number;
        }

        // Another write may have renamed this file without having synced that yet.
        store.Flush(_path);
        store.SyncDirectory(store.Root);
        lock (_lock) _possible.RemoveAll(older => older.Number < content.Number);
        return true;
    }

    private sealed record Content(long Number, Offsets Offsets);
}
