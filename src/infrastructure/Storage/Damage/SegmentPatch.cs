using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// The batches that take the place of the damage in one segment, collected in a temporary file because the damage may be as large as the
/// segment. Offsets that are given up get an empty batch, which carries consumers and followers past them as after compaction.
/// </summary>
internal sealed class SegmentPatch : IDisposable
{
    private readonly LogState _log;
    private readonly LostMarkers _markers;
    private readonly string _path;
    private ISegmentFile? _file;
    private long _nextOffset;
    private DamagedRange _current;

    // The offsets that were given up last. Their empty batches are written when it is known where they end.
    private (long FirstOffset, long NextOffset) _givenUp = (-1, -1);

    public SegmentPatch(LogState log, Segment segment, long wallClockMs, DamagedRange? whole = null)
    {
        _log = log;
        Segment = segment;
        ReplacesAll = whole is not null;
        Damage = whole is { } range ? new SegmentDamage([range]) : segment.Damage;
        _markers = new LostMarkers(log, segment, ReplacesAll, wallClockMs);

        // A start of this broker or of Apache Kafka removes a file with this suffix.
        string suffix = (ReplacesAll ? ".copy" : ".repair") + SegmentName.DeletedSuffix;
        _path = Path.Combine(log.Directory, SegmentName.Of(segment.BaseOffset, suffix));
    }

    public Segment Segment { get; }

    public SegmentDamage Damage { get; }

    /// <summary>Whether the intact batches of the segment are replaced too.</summary>
    public bool ReplacesAll { get; }

    public List<LostRange> Lost { get; } = [];

    public int SizeBytes { get; private set; }

    /// <summary>Where the first batch begins that is too far from the base offset for this segment; null if all fit.</summary>
    public long? OverflowOffset { get; private set; }

    /// <summary>A good copy has another epoch than the history says: a check against that would find it damaged for ever.</summary>
    public bool ContradictsEpochHistory { get; private set; }

    public int ReadInto(int position, Span<byte> destination) => _file?.ReadInto(position, destination) ?? 0;

    public void Add(ReadOnlySpan<byte> bytes)
    {
        if (RecordBatchView.TryRead(bytes, out RecordBatchView batch) != RecordBatchStatus.Ok || batch.SizeInBytes != bytes.Length)
        {
            throw new ArgumentException("The bytes are not one whole batch.", nameof(bytes));
        }

        CheckRange(batch.BaseOffset, batch.NextOffset);
        ContradictsEpochHistory |= batch.PartitionLeaderEpoch != _log.Epochs.History.EpochOf(batch.BaseOffset);
        FillTo(batch.BaseOffset);
        if (batch.IsControl) _markers.NoteCopied(batch.ProducerId);
        Write(bytes, batch.NextOffset);
    }

    public bool TryRestoreHeader(in DamagedRange range)
    {
        SegmentBytesReader read = new BadSectorReader(Segment.ReadInto).ReadInto;
        byte[]? batch = BatchHeaderRepair.TryRestore(read, range, _log.Epochs.History.EpochOf(range.FirstOffset));
        if (batch is not null) Add(batch);
        return batch is not null;
    }

    public void GiveUp(long firstOffset, long nextOffset)
    {
        CheckRange(firstOffset, nextOffset);
        bool continues = firstOffset == _givenUp.NextOffset;
        if (!continues) FillTo(firstOffset);
        _givenUp = (continues ? _givenUp.FirstOffset : firstOffset, nextOffset);
        NoteLost(_givenUp.FirstOffset, nextOffset);
    }

    public void NoteLost(long firstOffset, long nextOffset)
    {
        if (Lost is [.., var last] && last.LastOffset + 1 >= firstOffset)
        {
            Lost[^1] = last with { LastOffset = Math.Max(last.LastOffset, nextOffset - 1) };
            return;
        }

        Lost.Add(new LostRange(firstOffset, nextOffset - 1));
    }

    public void Finish() => FillTo(long.MaxValue);

    public void Dispose()
    {
        if (_file is null) return;

        _file.Dispose();
        _file = null;
        if (!_log.IsClosed) _log.Environment.Store.Delete(_path);
    }

    private void CheckRange(long firstOffset, long nextOffset)
    {
        if (firstOffset < Math.Max(_nextOffset, _givenUp.NextOffset) || firstOffset >= nextOffset
            || !Damage.Ranges.Any(range => firstOffset >= range.FirstOffset && nextOffset <= range.NextOffset))
        {
            throw new ArgumentException($"Offsets {firstOffset} to {nextOffset - 1} are not damaged, or not in order.");
        }
    }

    // Writes what belongs between the last batch and an offset: markers, and empty batches for what was given up.
    private void FillTo(long endOffset)
    {
        foreach (DamagedRange range in Damage.Ranges)
        {
            long from = Math.Max(_nextOffset, range.FirstOffset);
            long to = Math.Min(endOffset, range.NextOffset);
            if (from > to || from == range.NextOffset) continue;
            if (_current != range) _markers.Begin(range);
            _current = range;
            if (from == to) continue;

            if (Lost.Exists(lost => lost.LastOffset >= from && lost.FirstOffset < to)) _markers.SearchCommitted(range.FirstOffset);
            foreach ((long offset, byte[] marker) in _markers.Take(from, to))
            {
                WriteEmptyBatches(offset);
                Write(marker, offset + 1);
            }

            WriteEmptyBatches(to);
            _nextOffset = to;
        }
    }

    // One for each leader epoch, so that a follower learns the same epoch history.
    private void WriteEmptyBatches(long endOffset)
    {
        EpochHistory epochs = _log.Epochs.History;
        endOffset = Math.Min(Math.Min(endOffset, _givenUp.NextOffset), Segment.OffsetLimit);
        _nextOffset = Math.Max(_nextOffset, Math.Min(endOffset, _givenUp.FirstOffset));
        while (_nextOffset < endOffset)
        {
            long next = epochs.Entries.Select(static epoch => epoch.StartOffset).Where(start => start > _nextOffset)
                .Append(endOffset).Min();
            Write(LostBatch.Build(_nextOffset, next - 1, epochs.EpochOf(_nextOffset)), next);
        }
    }

    private void Write(ReadOnlySpan<byte> batch, long nextOffset)
    {
        _nextOffset = nextOffset;
        if (nextOffset > Segment.OffsetLimit)
        {
            OverflowOffset ??= BinaryPrimitives.ReadInt64BigEndian(batch);
            return;
        }

        if ((long)Segment.SizeBytes + SizeBytes + batch.Length - Damage.Ranges.Sum(static range => range.SizeBytes) > int.MaxValue)
        {
            throw new IOException(
                $"The repaired segment {Segment.BaseOffset} of {_log.Directory} would exceed 2 GiB. If another replica is whole and in "
                + "sync, stop this broker and move that directory away; the broker then copies the partition anew.");
        }

        _log.Environment.Reserve.AdmitCompaction(batch.Length);
        _file ??= _log.Environment.Store.OpenSegment(_path);
        _file.Write(SizeBytes, [], batch);
        SizeBytes += batch.Length;
    }
}
