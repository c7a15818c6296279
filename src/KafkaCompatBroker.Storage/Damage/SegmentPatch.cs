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
    private readonly long _nowMs;
    private readonly string _path;
    private readonly List<AbortedTransaction> _aborted = [];
    private ISegmentFile? _file;
    private long _nextOffset;

    public SegmentPatch(LogState log, Segment segment, long nowMs)
    {
        (_log, Segment, Damage, _nowMs) = (log, segment, segment.Damage, nowMs);

        // A start of this broker or of Apache Kafka removes a file with this suffix.
        _path = Path.Combine(log.Directory, SegmentName.Of(segment.BaseOffset, ".repair" + SegmentName.DeletedSuffix));
        segment.Transactions.Collect(0, long.MaxValue, _aborted);
    }

    public Segment Segment { get; }

    public SegmentDamage Damage { get; }

    public List<LostRange> Lost { get; } = [];

    public int SizeBytes { get; private set; }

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
        KeepAbortMarkers(batch.BaseOffset, isLost: false);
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
        KeepAbortMarkers(firstOffset, isLost: false);
        _nextOffset = firstOffset;
        KeepAbortMarkers(nextOffset, isLost: true);
        WriteEmptyBatches(nextOffset);
        Lost.Add(new LostRange(firstOffset, nextOffset - 1));
    }

    public void Finish() => KeepAbortMarkers(long.MaxValue, isLost: false);

    public void Dispose()
    {
        if (_file is null) return;

        _file.Dispose();
        _file = null;
        if (!_log.IsClosed) _log.Environment.Store.Delete(_path);
    }

    private void CheckRange(long firstOffset, long nextOffset)
    {
        if (firstOffset < _nextOffset || firstOffset >= nextOffset
            || !Damage.Ranges.Any(range => firstOffset >= range.FirstOffset && nextOffset <= range.NextOffset))
        {
            throw new ArgumentException($"Offsets {firstOffset} to {nextOffset - 1} are not damaged, or not in order.");
        }
    }

    // Without its marker an aborted transaction would never end for consumers and the cleaner, which would then drop the later records of
    // that producer. The transaction index says where the marker was.
    private void KeepAbortMarkers(long endOffset, bool isLost)
    {
        foreach (AbortedTransaction aborted in _aborted)
        {
            if (aborted.LastOffset < _nextOffset || aborted.LastOffset >= endOffset || !Damage.HasOffset(aborted.LastOffset)) continue;

            if (isLost) WriteEmptyBatches(aborted.LastOffset);
            byte[] marker = ControlRecords.EndTransactionMarker(false, aborted.ProducerId, EpochOf(aborted.ProducerId), 0, MarkerTimeMs);
            RecordBatchEdit.SetBaseOffset(marker, aborted.LastOffset);
            RecordBatchEdit.SetPartitionLeaderEpoch(marker, _log.Epochs.History.EpochOf(aborted.LastOffset));
            Write(marker, aborted.LastOffset + 1);
        }
    }

    // A marker must not make the segment younger for retention.
    private long MarkerTimeMs => Segment.Largest.TimestampMs is >= 0 and var largestMs ? largestMs : _nowMs;

    private short EpochOf(long producerId)
    {
        lock (_log.MemoryLock)
        {
            return _log.Producers.States.Producers.FirstOrDefault(producer => producer.ProducerId == producerId)?.ProducerEpoch ?? 0;
        }
    }

    // One for each leader epoch, so that a follower learns the same epoch history.
    private void WriteEmptyBatches(long endOffset)
    {
        EpochHistory epochs = _log.Epochs.History;
        endOffset = Math.Min(endOffset, Segment.OffsetLimit);
        while (_nextOffset < endOffset)
        {
            long next = epochs.Entries.Select(static epoch => epoch.StartOffset).Where(start => start > _nextOffset)
                .Append(endOffset).Min();
            Write(LostBatch.Build(_nextOffset, next - 1, epochs.EpochOf(_nextOffset)), next);
        }
    }

    private void Write(ReadOnlySpan<byte> batch, long nextOffset)
    {
        if ((long)Segment.SizeBytes + SizeBytes + batch.Length - Damage.Ranges.Sum(static range => range.SizeBytes) > int.MaxValue)
        {
            throw new IOException($"The repaired segment {Segment.BaseOffset} of {_log.Directory} would exceed 2 GiB.");
        }

        _log.Environment.Reserve.AdmitCompaction(batch.Length);
        _file ??= _log.Environment.Store.OpenSegment(_path);
        _file.Write(SizeBytes, [], batch);
        SizeBytes += batch.Length;
        _nextOffset = nextOffset;
    }
}
