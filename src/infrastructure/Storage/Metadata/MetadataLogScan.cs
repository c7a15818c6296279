using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Metadata;

/// <summary>
/// Checks every snapshot and batch of a metadata log, and changes nothing. It is stricter than the check of other logs, because here
/// offsets have no gaps and every epoch begins with a control batch. That covers the header fields outside of the checksum.
/// </summary>
public sealed class MetadataLogScan
{
    private const int SectorBytes = 512;

    private readonly IFileStore _store;
    private readonly LogPosition _syncedEnd;
    private readonly Func<SegmentBytesReader, SegmentBytesReader>? _throttled;
    private readonly List<MetadataDamage> _damage = [];
    private readonly List<LogPosition> _damagedSnapshots = [];
    private long _nextOffset;
    private LogPosition _end;
    private bool _followsIntactBatch;

    // The last batch, if the next one has to confirm its epoch.
    private (long Segment, DamagedRange Range, LogPosition Before)? _epochStart;

    private MetadataLogScan(
        IFileStore store, string directory, LogPosition syncedEnd, Func<SegmentBytesReader, SegmentBytesReader>? throttled)
    {
        _store = store;
        DirectoryPath = directory;
        _syncedEnd = syncedEnd;
        _throttled = throttled;
        string[] names = store.DirectoryExists(directory) ? store.FileNames(directory) : [];
        List<long> segments = [];
        foreach (string name in names.Order(StringComparer.Ordinal))
        {
            if (SegmentName.TryParse(name, SegmentName.LogSuffix, out long baseOffset)) segments.Add(baseOffset);
            else if (SnapshotName.TryParse(name, out LogPosition? id)) Read(name, bytes => CheckSnapshot(id.Value, bytes.Read, bytes.Size));
        }

        Segments = segments;
        _nextOffset = Math.Min(segments.FirstOrDefault(), Snapshot.Offset);
        for (int at = 0; at < segments.Count; at++)
        {
            long segment = segments[at];
            long endOffset = at + 1 < segments.Count ? segments[at + 1] : long.MaxValue;
            Read(SegmentName.Of(segment, SegmentName.LogSuffix), bytes => CheckSegment(segment, endOffset, bytes.Read, bytes.Size));
        }
    }

    public string DirectoryPath { get; }

    /// <summary>The base offsets, ascending.</summary>
    public IReadOnlyList<long> Segments { get; }

    /// <summary>In the order of the log.</summary>
    public IReadOnlyList<MetadataDamage> Damage => _damage;

    public IReadOnlyList<LogPosition> DamagedSnapshots => _damagedSnapshots;

    /// <summary>The newest intact snapshot; offset 0 without one.</summary>
    public LogPosition Snapshot { get; private set; }

    /// <summary>The last intact batch that names the voters, even if it is behind damage.</summary>
    public ReadOnlyMemory<byte> VotersBatch { get; private set; }

    /// <summary>The first damage that <see cref="Snapshot"/> does not make up for. Nothing behind it can be used.</summary>
    public MetadataDamage? Cut => _damage.Find(damage => damage.Range.NextOffset > Snapshot.Offset);

    /// <summary>The end of what can be used.</summary>
    public LogPosition UsableEnd => LogPosition.Newest(Snapshot, Cut?.Before ?? _end);

    /// <summary>The end that the log has had on the disk, as far as its files show.</summary>
    public LogPosition SyncedEnd => _damagedSnapshots.Append(_syncedEnd).Append(Cut is { MayBeUnwritten: true } ? default : _end)
        .Aggregate(UsableEnd, LogPosition.Newest);

    public bool HasLostRecords => UsableEnd != SyncedEnd;

    /// <summary>Where the first batch above <see cref="Snapshot"/> is; null if there is no usable one.</summary>
    internal (long Segment, int Position)? AfterSnapshot { get; private set; }

    /// <param name="store">The log directory.</param>
    /// <param name="directory">The directory of the log; it need not exist.</param>
    /// <param name="syncedEnd">What the <see cref="SyncedEndFile"/> says.</param>
    /// <exception cref="IOException">A file cannot be read at all.</exception>
    public static MetadataLogScan Run(IFileStore store, string directory, LogPosition syncedEnd) =>
        new(store, directory, syncedEnd, throttled: null);

    /// <summary>Scans a log that is in use, slowly and past the page cache.</summary>
    /// <exception cref="IOException">A file cannot be read at all.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public static MetadataLogScan Scrub(
        IFileStore store, string directory, ScrubOptions options, TimeProvider time, CancellationToken token) =>
        new(store, directory, default, read => (position, bytes) =>
        {
            long started = time.GetTimestamp();
            int count = read(position, bytes);
            _ = token.WaitHandle.WaitOne(ScrubPace.PauseAfter(count, time.GetElapsedTime(started), options.BytesPerSecondMax));
            token.ThrowIfCancellationRequested();
            return count;
        });

    /// <summary>Whether this is only the remains of a write that a crash interrupted.</summary>
    public bool IsUnfinishedWrite(MetadataDamage damage) =>
        damage.Range.FirstOffset >= SyncedEnd.Offset && !HasLostRecords && (damage.IsTail || Cut is { MayBeUnwritten: true });

    private void Read(string name, Action<(SegmentBytesReader Read, int Size)> check)
    {
        string path = Path.Combine(DirectoryPath, name);
        try
        {
            using Stream file = _store.OpenRead(path);
            using UncachedFile? uncached = _throttled is null ? null : UncachedFile.TryOpen(path);
            SegmentBytesReader read = uncached is not null ? uncached.ReadInto : (position, bytes) =>
            {
                file.Position = position;
                return file.Read(bytes);
            };
            int size = (int)Math.Min(file.Length, int.MaxValue);
            check((new BadSectorReader(_throttled?.Invoke(read) ?? read).ReadInto, size));
        }
        catch (FileNotFoundException)
        {
            // The retention of a running node has deleted it meanwhile.
        }
    }

    private void CheckSnapshot(LogPosition id, SegmentBytesReader read, int size)
    {
        using var scanner = new BatchScanner(read, size, 0, long.MaxValue);
        bool endsWithFooter = false;
        bool isIntact = scanner.TryScanToEnd((in RecordBatchView batch, int _) =>
        {
            endsWithFooter = Contains(batch, ControlRecordType.SnapshotFooter);
            NoteVoters(batch);
        });
        if (isIntact && endsWithFooter) Snapshot = id;
        else _damagedSnapshots.Add(id);
    }

    private void CheckSegment(long segment, long endOffset, SegmentBytesReader read, int size)
    {
        if (segment != _nextOffset) Add(new(segment, new DamagedRange(0, 0, _nextOffset, segment), _end, WasUnflushedBelow(segment)));
        _nextOffset = segment;
        using var scanner = new BatchScanner(read, size, segment, endOffset);
        using var bytes = new ScanBuffer(read, size);
        while (!scanner.TryScanToEnd((in RecordBatchView batch, int position) => CheckBatch(segment, batch, position)))
        {
            DamagedRange range = bytes.IsZeroFrom(scanner.Position) ? new(scanner.Position, size, 0, endOffset) : scanner.SkipDamage();
            range = range with { FirstOffset = _nextOffset };
            // Bytes behind the last batch of a full segment held no record.
            if (range.FirstOffset == endOffset) return;
            Add(new(segment, range, _end, HasUnwrittenSector(bytes, range) || WasUnflushedBelow(endOffset)));
            if (range.EndPosition == size) return;
        }
    }

    private void CheckBatch(long segment, in RecordBatchView batch, int position)
    {
        var range = new DamagedRange(position, position + batch.SizeInBytes, _nextOffset, _nextOffset + batch.LastOffsetDelta + 1);
        int epoch = batch.PartitionLeaderEpoch;
        bool isEpochInOrder = !_followsIntactBatch || epoch == _end.Epoch || (epoch > _end.Epoch && batch.IsControl);
        bool isEpochLowered = range.NextOffset == _syncedEnd.Offset && epoch < _syncedEnd.Epoch;
        // Either of two batches that disagree may be the damaged one, if the first began an epoch.
        if (!isEpochInOrder && _epochStart is { } start) Add(new(start.Segment, start.Range, _end = start.Before, MayBeUnwritten: false));
        if (batch.BaseOffset != range.FirstOffset || !isEpochInOrder || isEpochLowered)
        {
            Add(new(segment, range, _end, MayBeUnwritten: false));
            return;
        }

        if (batch.BaseOffset == Snapshot.Offset && Cut is null) AfterSnapshot = (segment, position);
        NoteVoters(batch);
        _epochStart = batch.IsControl || !_followsIntactBatch ? (segment, range, _end) : null;
        _nextOffset = range.NextOffset;
        _end = new LogPosition(range.NextOffset, epoch);
        _followsIntactBatch = true;
    }

    private void Add(MetadataDamage damage)
    {
        _damage.Add(damage);
        _nextOffset = damage.Range.NextOffset;
        _epochStart = null;
        _followsIntactBatch = false;
    }

    private void NoteVoters(in RecordBatchView batch)
    {
        if (Contains(batch, ControlRecordType.KRaftVoters)) VotersBatch = batch.Bytes.ToArray();
    }

    private bool WasUnflushedBelow(long segment) =>
        _store.FileExists(Path.Combine(DirectoryPath, SegmentName.Of(segment, UnflushedEnds.Suffix)));

    // A power loss may keep a later part of a write and not an earlier one, which then reads as zeros up to the end of a sector.
    private static bool HasUnwrittenSector(ScanBuffer bytes, DamagedRange range)
    {
        for (long at = range.Position; at < range.EndPosition; at += SectorBytes - (at % SectorBytes))
        {
            if (!bytes.At((int)at, SectorBytes - (int)(at % SectorBytes)).ContainsAnyExcept((byte)0)) return true;
        }

        return false;
    }

    private static bool Contains(in RecordBatchView batch, ControlRecordType type)
    {
        if (!batch.IsControl) return false;
        using var reader = new RecordReader(batch);
        while (reader.MoveNext())
        {
            if (ControlRecords.ReadType(reader.Current) == type) return true;
        }

        return false;
    }
}
