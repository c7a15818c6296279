using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Damage;
using KafkaCompatBroker.Storage.Deleting;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.ProducerState;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Remote;

/// <summary>The local side of a tiered log (KIP-405). Storage itself never calls a remote store.</summary>
public readonly struct LogTier
{
    private const int CheckedBytesMax = 128 * 1024;

    private readonly LogState _log;
    private readonly LogDamage _damage;

    internal LogTier(LogState state, LogDamage damage)
    {
        _log = state;
        _damage = damage;
    }

    /// <inheritdoc cref="LogState.LocalStartOffset"/>
    public long LocalStartOffset => _log.LocalStartOffset;

    /// <inheritdoc cref="LogState.CopiedEndOffset"/>
    public long CopiedEndOffset => _log.CopiedEndOffset;

    /// <inheritdoc cref="LogState.ProvedEndOffset"/>
    public long ProvedEndOffset => Math.Min(_log.CopiedEndOffset, _log.ProvedEndOffset);

    /// <summary>Whether the log is empty or has lost records, and got none since. The remote store may then have later ones.</summary>
    public bool MayEndTooEarly => _log.LogEndOffset is var end && (end == 0 || end == _log.DoubtfulEndOffset);

    /// <summary>Whether the log was shorter at startup than it had been, and has got no record since.</summary>
    public bool HasLostItsEnd => _log.Verdict.IsShorter && MayEndTooEarly;

    /// <summary>Whether the log has got no record since the start. Nothing local shows whether its disk was rolled back.</summary>
    public bool IsAsLoaded => _log.LogEndOffset == _log.LoadedEndOffset;

    /// <inheritdoc cref="LogState.MayLackLocalSegments"/>
    public bool MayLackLocalSegments => _log is { MayLackLocalSegments: true, Truncations: 0 };

    /// <summary>Reports any offsets between the remote and the local segments as damage. Waits for the disk.</summary>
    public void NoteRemoteEnd(long offset)
    {
        if (MayLackLocalSegments && offset < LocalStartOffset) _damage.NoteMissingStart(offset);
        _log.NoteRemoteEndChecked();
    }

    /// <summary>
    /// Whether an epoch has ended in the remote part, whose epochs this log has lost and not yet restored.
    /// <see cref="PartitionLog.OffsetForEpoch"/> then gives only an upper bound.
    /// </summary>
    public bool LacksEndOf(int epoch) => _log.Epochs.History.Entries is [var first, ..] && epoch >= 0 && epoch < first.Epoch
        && LocalStartOffset is var localStart && localStart > _log.LogStartOffset && first.StartOffset >= localStart;

    /// <summary>The local segments that have records from an offset on, oldest first, and the active one.</summary>
    public List<LocalSegment> SegmentsFrom(long offset)
    {
        List<LocalSegment> found = [];
        ReadOnlySpan<Segment> all = _log.Segments.All;
        for (int at = Math.Max(0, SegmentList.Floor(all, offset)); at < all.Length; at++)
        {
            bool isActive = at == all.Length - 1;
            found.Add(new(all[at].BaseOffset, isActive ? _log.LogEndOffset : all[at + 1].BaseOffset, all[at].SizeBytes, isActive));
        }

        return found;
    }

    /// <summary>The offset up to which the local retention would delete segments. It may wait for the disk.</summary>
    public long DueLocalEnd(long wallClockMs) =>
        _log.Config.Tiering is { } tiering ? LogTrimmer.DueLocalEnd(_log, tiering, wallClockMs) : 0;

    /// <summary>The timestamp by which a segment ages. It may wait for the disk.</summary>
    public long TimestampOf(LocalSegment segment) => Find(segment).RetentionTimestampMs();

    /// <summary>
    /// Lets the local segments below an offset be deleted, unless the log was truncated after the caller looked at it. It waits for the
    /// disk: the producer snapshots, the epochs and the log start offset must be durable before the records that they replace are gone.
    /// </summary>
    /// <param name="endOffset">The new <see cref="CopiedEndOffset"/>.</param>
    /// <param name="provedEndOffset">The new <see cref="ProvedEndOffset"/>.</param>
    /// <param name="truncations">The value of <see cref="PartitionLog.Truncations"/> from which they were computed.</param>
    public void NoteCopied(long endOffset, long provedEndOffset, int truncations)
    {
        if (endOffset > _log.CopiedEndOffset)
        {
            _log.Flusher.Flush(endOffset);
            PersistLogStart();
        }

        lock (_log.MemoryLock)
        {
            if (_log.Truncations != truncations || _log.Config.Tiering is null) return;
            _log.NoteUploads(endOffset, provedEndOffset);
        }
    }

    /// <summary>Replaces the epochs below an offset, unless the log was truncated after the caller looked at it.</summary>
    /// <returns>Whether that changed them.</returns>
    public bool ReplaceEpochsBefore(long offset, IEnumerable<EpochStart> earlier, int truncations)
    {
        lock (_log.Lock)
        {
            lock (_log.MemoryLock)
            {
                if (_log.Truncations != truncations) return false;
                EpochHistory history = _log.Epochs.History;
                EpochStart[] first = offset < _log.LogEndOffset ? [new(history.EpochOf(offset), offset)] : [];
                EpochStart[] all = [.. earlier, .. first, .. history.Entries.Where(entry => entry.StartOffset >= offset)];
                return _log.Epochs.Changed(history.Replace(all, _log.LogStartOffset));
            }
        }
    }

    /// <summary>Writes the log start offset to its checkpoint, since the names of the local files do not show it.</summary>
    /// <exception cref="IOException">The disk is full or has failed.</exception>
    public void PersistLogStart() => _log.Environment.WriteLogStarts();

    /// <summary>Flushes a full segment and checks its batches, because the copy will be the only one. It waits for the disk.</summary>
    /// <param name="onChecked">Gets the size of each small part that was checked, outside of any lock.</param>
    /// <exception cref="IOException">The segment is damaged or gone, or the disk has failed.</exception>
    public UploadableSegment PrepareUpload(LocalSegment full, long wallClockMs, Action<int> onChecked)
    {
        _log.Flusher.Flush(full.NextOffset);
        Segment segment = Find(full);
        if (!IsIntact(segment.File, full, onChecked)) segment.FindDamage();
        if (!segment.Damage.IsEmpty) _damage.Report();
        if (!segment.Damage.IsEmpty || _damage.AreTransactionsInDoubt)
        {
            throw new IOException($"The local segment at offset {full.BaseOffset} is copied when the damage in its log is repaired.");
        }

        return new UploadableSegment(segment)
        {
            TransactionIndex = AbortedTransactionReader.ReadIndexFile(_log, segment),
            ProducerSnapshot = SnapshotAt(full.NextOffset, wallClockMs),
            LeaderEpochs = EpochCheckpoint.ToBytes(EpochsBefore(full.NextOffset)),
        };
    }

    /// <summary>What a copy of the local files needs of the remote part; null if there is none.</summary>
    internal LogHead? Head(long wallClockMs)
    {
        while (true)
        {
            long start = _log.LogStartOffset;
            long localStart = _log.LocalStartOffset;
            if (start >= localStart) return null;
            LogHead head = new(start, localStart, EpochsBefore(localStart), SnapshotAt(localStart, wallClockMs));

            // Retention deletes a segment's snapshot together with the segment.
            if (_log.LocalStartOffset == localStart) return head;
        }
    }

    private static bool IsIntact(ISegmentFile file, LocalSegment full, Action<int> onChecked)
    {
        using var scanner = new BatchScanner(file.ReadInto, file.FileLength, full.BaseOffset, full.NextOffset);
        for (int start = 0; start < full.SizeBytes; start = scanner.Position)
        {
            int end = start + Math.Min(CheckedBytesMax, full.SizeBytes - start);
            if (!scanner.TryScanTo(end, visit: null) || scanner.Position < end) return false;
            onChecked(scanner.Position - start);
        }

        return true;
    }

    private EpochStart[] EpochsBefore(long offset) => [.. _log.Epochs.History.Entries.Where(entry => entry.StartOffset < offset)];

    private byte[] SnapshotAt(long offset, long wallClockMs)
    {
        _log.Flusher.Flush(offset);
        ProducerStates states;
        lock (_log.Lock) states = _log.Producers.ReadBefore(offset, wallClockMs, expirationMs: long.MaxValue);
        ProducerReplay.Run(states, _log.Segments.All, states.EndOffset, offset);
        return ProducerSnapshot.ToBytes(states.Producers);
    }

    private Segment Find(LocalSegment wanted)
    {
        ReadOnlySpan<Segment> all = _log.Segments.All;
        return SegmentList.Floor(all, wanted.BaseOffset) is >= 0 and var at && all[at].BaseOffset == wanted.BaseOffset
            ? all[at]
            : throw new IOException($"The local segment at offset {wanted.BaseOffset} has been deleted.");
    }
}
