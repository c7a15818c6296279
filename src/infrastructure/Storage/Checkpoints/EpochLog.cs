using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// Leader epochs of a log and their checkpoint file. A change is written with the next flush or on close; until then the epochs in the
/// batches are the record of it, and the recovery point does not pass a change that is not on disk.
/// </summary>
internal sealed class EpochLog(IFileStore store, ILogger logger, string directory)
{
    private readonly HashSet<uint> _checksums = [];
    private bool _isDamaged;
    private bool _isMissing;
    private int _version;
    private int _writtenVersion;

    public EpochHistory History { get; } = new();

    public bool IsBehind => Volatile.Read(ref _version) != Volatile.Read(ref _writtenVersion);

    /// <summary>Reads the checkpoint. One that is corrected, damaged or without a checksum is written again with the next flush.</summary>
    public void Load(string[] fileNames)
    {
        _checksums.UnionWith(EpochCheckpoint.ChecksumsIn(fileNames));
        string path = Path.Combine(directory, EpochCheckpoint.FileName);
        byte[] content = store.ReadAll(path) ?? [];
        Integrity integrity = Check(content);
        if (integrity == Integrity.Corrected) StorageLog.BitCorrected(logger, path);
        _isDamaged = integrity == Integrity.Damaged;
        _isMissing = content.Length == 0;
        if (!_isDamaged) History.Load(EpochCheckpoint.Parse(content));
        Changed(integrity == Integrity.Unchecked ? History.Entries.Count > 0 : integrity != Integrity.Intact);
    }

    /// <summary>
    /// In a tiered log, gives a gap that no segment can span the epoch of the batch behind it, as the leader that wrote the batch has done.
    /// The gap is the end of a remote segment, which replicas recognize by the epoch there.
    /// </summary>
    public void NoteGap(long firstOffset, long nextOffset, LogConfig config)
    {
        if (config is not { Tiering: not null, IsCompacted: false } || nextOffset - firstOffset < int.MaxValue / 2) return;
        Changed(History.Replace(
            History.Entries.Select(epoch => epoch.StartOffset == nextOffset ? epoch with { StartOffset = firstOffset } : epoch), 0));
    }

    /// <summary>Takes the epochs from the batches if the checkpoint was damaged. That reads the whole log.</summary>
    /// <param name="segments">The local segments. The epochs of a remote part come from the remote log metadata later.</param>
    /// <param name="isRequired">A missing checkpoint counts as damaged, because no segment is copied without its epochs.</param>
    public void RebuildIfDamaged(ReadOnlySpan<Segment> segments, bool isRequired)
    {
        bool isLost = isRequired && _isMissing && segments[0].SizeBytes > 0 && History.EpochOf(segments[0].BaseOffset) < 0;
        if (!_isDamaged && !isLost) return;

        StorageLog.EpochsDamaged(logger, directory);
        History.Clear();
        Changed(true);
        foreach (Segment segment in segments)
        {
            using var walk = new BatchWalk(segment, segment.SizeBytes);
            while (walk.MovePastDamage())
            {
                if (walk.TryReadBatch(out RecordBatchView batch)) History.Assign(batch.PartitionLeaderEpoch, batch.BaseOffset);
            }
        }

        _isDamaged = false;
    }

    /// <summary>Notes a change of <see cref="History"/>; call with its result.</summary>
    public bool Changed(bool changed)
    {
        if (changed)
        {
            Interlocked.Increment(ref _version);
        }

        return changed;
    }

    public void WriteIfChanged(SyncedWrites writes)
    {
        int version = Volatile.Read(ref _version);
        if (version == _writtenVersion) return;
        Write(History.Entries, writes);
        Volatile.Write(ref _writtenVersion, version);
    }

    /// <summary>Replaces the checkpoint. Its checksum comes first and the old one goes last, so a crash leaves one that fits.</summary>
    public void Write(IReadOnlyList<EpochStart> epochs, SyncedWrites writes)
    {
        byte[] content = EpochCheckpoint.ToBytes(epochs);
        uint checksum = Crc32C.Compute(content);
        store.WriteFrom(PathOf(checksum), 0, []);
        _checksums.Add(checksum);
        writes.Replace(Path.Combine(directory, EpochCheckpoint.FileName), content);
        foreach (uint old in _checksums.Where(other => other != checksum).ToArray())
        {
            store.Delete(PathOf(old));
            _checksums.Remove(old);
        }
    }

    private Integrity Check(byte[] content)
    {
        if (_checksums.Count == 0)
        {
            bool isWellFormed = content.Length == 0 || content.SequenceEqual(EpochCheckpoint.ToBytes(EpochCheckpoint.Parse(content)));
            return isWellFormed ? Integrity.Unchecked : Integrity.Damaged;
        }

        if (_checksums.Contains(Crc32C.Compute(content))) return Integrity.Intact;

        // With several it is not known which was the latest.
        return _checksums.Count == 1 && Checksums.TryCorrect(content, _checksums.First()) ? Integrity.Corrected : Integrity.Damaged;
    }

    private string PathOf(uint checksum) => Path.Combine(directory, EpochCheckpoint.ChecksumName(checksum));
}
