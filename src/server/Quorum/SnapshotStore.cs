using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>The snapshots in the directory of the metadata log. The bootstrap snapshot counts as one that ends at offset 0.</summary>
internal sealed class SnapshotStore
{
    private readonly IFileStore _store;
    private readonly string _directory;
    private readonly SnapshotWriter _writer;
    private readonly ILogger _logger;
    private readonly List<LogPosition> _ids = [];

    public SnapshotStore(IFileStore store, string directory, TimeProvider time, ILogger logger)
    {
        _store = store;
        _directory = directory;
        _writer = new SnapshotWriter(store, directory, time);
        _logger = logger;
        if (!store.DirectoryExists(directory)) return;
        foreach (var name in store.FileNames(directory))
        {
            if (SnapshotName.TryParse(name, out var id))
            {
                Added(id.Value);
            }
            // Kafka's own unfinished snapshots have a random middle part.
            else if (name.EndsWith(SnapshotName.PartialSuffix, StringComparison.Ordinal)
                || name.EndsWith(SnapshotName.DeletedSuffix, StringComparison.Ordinal) || name.EndsWith(".part", StringComparison.Ordinal))
            {
                store.Delete(Path.Combine(directory, name));
            }
        }
        Newest = ReadNewest();
    }

    /// <summary>The newest intact snapshot when the store was opened or last refreshed.</summary>
    public Snapshot? Newest { get; private set; }

    /// <summary>The oldest snapshot, null without one.</summary>
    public LogPosition? Oldest => _ids.Count == 0 ? null : _ids[0];

    /// <summary>By ascending offset.</summary>
    public IEnumerable<LogPosition> Ids => _ids;

    public long SizeBytes(LogPosition id) => new FileInfo(PathOf(id)).Length;

    /// <summary>Drops the contents of <see cref="Newest"/> once they have been applied.</summary>
    public void ForgetContents()
    {
        if (Newest is { } newest) Newest = newest with { Bytes = default };
    }

    /// <summary>Brings <see cref="Newest"/> up to date for a core that starts over. The state machine needs no contents then.</summary>
    public void RefreshNewest()
    {
        if (_ids.Count == 0 || _ids[^1] == Newest?.Id) return;
        Newest = ReadNewest();
        ForgetContents();
    }

    /// <summary>Writes a snapshot durably. May run on another thread than the other methods.</summary>
    public void Write(
        LogPosition id, long lastContainedTimestampMs, short kraftVersion, VoterSet? voters,
        IEnumerable<(IMessage Record, short Version)> records) =>
        _writer.Write(id, lastContainedTimestampMs, kraftVersion, voters, records);

    /// <summary>Registers a snapshot that has been written.</summary>
    public void Added(LogPosition id)
    {
        _ids.RemoveAll(known => known.Offset == id.Offset);
        int after = _ids.FindIndex(known => known.Offset > id.Offset);
        _ids.Insert(after < 0 ? _ids.Count : after, id);
    }

    public void Delete(LogPosition id)
    {
        _ids.RemoveAll(known => known.Offset == id.Offset);

        // Without a rename, which may need the very space that this is to free.
        _store.Delete(PathOf(id));
    }

    /// <summary>Reads a chunk of a snapshot's file; null if there is no such snapshot.</summary>
    /// <param name="id">The snapshot.</param>
    /// <param name="position">First byte.</param>
    /// <param name="bytesMax">The maximum number of bytes.</param>
    /// <exception cref="MetadataDamageException">The snapshot is damaged, which is checked before its first chunk.</exception>
    public (long SizeBytes, byte[] Bytes)? ReadPiece(LogPosition id, long position, int bytesMax)
    {
        if (!_ids.Contains(id)) return null;
        if (position == 0) Verify(id);
        using var file = FileShortage.Retry(() => SharedFile.OpenRead(PathOf(id)));
        var size = RandomAccess.GetLength(file);
        var bytes = new byte[Math.Clamp(size - position, 0, bytesMax)];
        return (size, bytes[..RandomAccess.Read(file, bytes, position)]);
    }

    /// <summary>Writes a chunk of a snapshot that is fetched from another node. Position 0 starts a new file.</summary>
    public void WriteChunk(SnapshotChunk chunk)
    {
        string partial = PathOf(chunk.Snapshot) + ".part";
        try
        {
            _store.CreateDirectory(_directory);
            _store.WriteFrom(partial, chunk.Position, chunk.Bytes.Span);
        }
        catch (DiskFullException)
        {
            // The next attempt begins anew, perhaps with another snapshot.
            _store.Delete(partial);
            throw;
        }
    }

    /// <summary>Durably installs a fetched snapshot. If it is incomplete or corrupt, deletes it and returns null.</summary>
    public Snapshot? Install(LogPosition id)
    {
        var partial = PathOf(id) + ".part";
        try
        {
            var snapshot = SnapshotReader.Read(_store, partial, id);
            _store.Flush(partial);
            _store.Rename(partial, PathOf(id));
            _store.SyncDirectory(_directory);
            Added(id);
            return snapshot;
        }
        catch (Exception damage) when (damage is WireFormatException or RecordFormatException)
        {
            QuorumLog.SnapshotDamaged(_logger, partial, damage.Message);
            _store.Delete(partial);
            return null;
        }
    }

    /// <summary>Reads a snapshot that is known to be intact.</summary>
    public Snapshot Read(LogPosition id) => SnapshotReader.Read(_store, PathOf(id), id);

    /// <summary>Time of the last record that a snapshot replaces; null when it cannot be read.</summary>
    public long? LastContainedTimestampMs(LogPosition id)
    {
        try
        {
            return SnapshotReader.LastContainedTimestampMs(PathOf(id));
        }
        catch (Exception damage) when (damage is WireFormatException or RecordFormatException or IOException)
        {
            QuorumLog.SnapshotDamaged(_logger, PathOf(id), damage.Message);
            return null;
        }
    }

    /// <summary>
    /// The records that the first leader of a cluster writes: those of the bootstrap snapshot, or of bootstrap.checkpoint as releases
    /// before
    /// 4.4 leave it beside the log.
    /// </summary>
    public IReadOnlyList<IMessage> ReadBootstrapRecords()
    {
        if (_ids.Contains(SnapshotName.Bootstrap) &&
            SnapshotReader.Read(
                _store, PathOf(SnapshotName.Bootstrap), SnapshotName.Bootstrap).Records.ToList() is { Count: > 0 } records)
        {
            return records;
        }

        var path = Path.Combine(_store.Root, "bootstrap.checkpoint");
        return _store.FileExists(path) ? SnapshotReader.ReadBootstrap(_store, path) : [];
    }

    private void Verify(LogPosition id)
    {
        try
        {
            _ = Read(id);
        }
        catch (Exception damage) when (damage is WireFormatException or RecordFormatException or IOException)
        {
            throw new MetadataDamageException(MetadataScrub.Describe(id), id.Offset - 1);
        }
    }

    private Snapshot? ReadNewest()
    {
        for (int i = _ids.Count - 1; i >= 0; i--)
        {
            LogPosition id = _ids[i];
            try
            {
                return SnapshotReader.Read(_store, PathOf(id), id);
            }
            catch (Exception damage) when (damage is WireFormatException or RecordFormatException)
            {
                // An older snapshot or the log may still have its records; if not, the core rejects the log as incomplete.
                QuorumLog.SnapshotDamaged(_logger, PathOf(id), damage.Message);
            }
        }
        return null;
    }

    private string PathOf(LogPosition id) => Path.Combine(_directory, SnapshotName.Of(id));
}
