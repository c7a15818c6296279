using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Batches;

/// <summary>
/// Turns what is fetched of one partition into appends. It first proves that the source still has the last batch of the copy. It assumes
/// that every append succeeds: after any failure on either side, the caller makes a new cursor from what the destination then has.
/// </summary>
public sealed class CopyCursor
{
    private readonly CopyRules _rules;
    private readonly Func<byte[]> _readLastBatch;
    private readonly int _appendBytesMax;

    // The destination's last batch, until a fetch has shown that the source has it too. Nothing is copied before.
    private BatchMark? _unproven;

    // The destination's log start offset after all pieces so far. It never goes back.
    private long _start;

    // The log start offset that the destination should get as soon as its end has reached it.
    private long _sourceStart;

    // The next offset to fetch. It is at least End, and above it only if the source starts later.
    private long _next;

    // The source has no batch from _next up to this offset. If that is above End, an empty batch takes the destination there.
    private long _gapEnd;

    // The base offset of the last batch that lay behind a gap and beyond the high watermark of its response.
    private long _doubted = -1;

    // Decides which gaps of the current response hide no tombstone that the destination needs; null if none can.
    private KnownDeletes? _deletes;

    // The destination's open transactions, if the source has deleted offsets that may have had their markers. They are aborted there.
    private OpenTransaction[] _orphans = [];

    /// <param name="copied">What the destination has.</param>
    /// <param name="source">The source's log, read after <paramref name="copied"/>, which another command may be extending.</param>
    /// <param name="rules">How to copy.</param>
    /// <param name="readLastBatch">Returns the destination's last batch. It is called only if the source has other bytes there.</param>
    /// <exception cref="CopyException">The source does not continue the copy.</exception>
    public CopyCursor(CopiedLog copied, LogRange source, CopyRules rules, Func<byte[]> readLastBatch)
    {
        (_start, End) = copied.Range;
        bool isEmpty = copied.Range.IsEmpty;
        if (source.End < End) throw Broken($"The source ends at offset {source.End}, before the end of the copy at {End}.");
        if (source.Start > End && End > 0 && rules.SkipsDeleted)
        {
            _orphans = copied.FindOpenTransactions() ?? throw new CopyException("The open transactions of the copy cannot be read.");
        }

        if (source.Start > End && (rules.SkipsDeleted ? _orphans.Length > source.Start - End : !isEmpty))
        {
            throw Broken($"The source deleted the offsets {End} to {source.Start - 1} before they were copied.");
        }

        if (rules.Limit != CopyRules.NoLimit && source.End < rules.Limit)
        {
            throw new CopyException($"The source has lost the offsets {source.End} to {rules.Limit - 1} while it was being copied.");
        }

        _rules = rules;
        _appendBytesMax = copied.AppendBytesMax;
        _readLastBatch = readLastBatch;
        _unproven = isEmpty || source.Start >= End ? null : copied.LastBatch;
        _sourceStart = rules.FollowsStart || isEmpty ? source.Start : _start;
        _next = Math.Max(End, source.Start);
        _gapEnd = _next >= Math.Min(source.End, rules.Limit) ? _next : 0;
    }

    /// <summary>The destination's end after all pieces so far.</summary>
    public long End { get; private set; }

    /// <summary>Whether the destination has no record.</summary>
    public bool IsEmpty => _start >= End;

    /// <summary>How often the source has lacked an offset that this cursor asked for.</summary>
    public long Gaps { get; private set; }

    /// <summary>Whether a batch has got the largest timestamp that its header lacked.</summary>
    public bool HasFilledInTimestamp { get; private set; }

    public bool IsProven => _unproven is null;

    /// <summary>Whether nothing more has to be fetched.</summary>
    public bool IsAtLimit => IsProven && _next >= _rules.Limit;

    public long FetchOffset => IsProven ? _next : End - 1;

    /// <summary>How much is worth fetching: if nothing is new, only the batch of the proof.</summary>
    public int FetchBytes(int bytesMax) => _unproven is { } last && End >= _rules.Limit ? last.Bytes : bytesMax;

    /// <summary>Takes the response to a fetch at <see cref="FetchOffset"/>. Returns the next append, or null if there is none.</summary>
    /// <param name="fetched">The response.</param>
    /// <param name="deletes">Given if the topic is compacted and a gap may hide tombstones.</param>
    /// <param name="startMax">Copied records from this offset on stay, although the source has deleted them.</param>
    /// <param name="endMax">Records from this offset on are not copied yet.</param>
    /// <exception cref="CopyException">The first new batch cannot be copied, or the source does not continue the copy.</exception>
    public Piece? Take(Fetched fetched, KnownDeletes? deletes = null, long startMax = CopyRules.NoLimit, long endMax = CopyRules.NoLimit)
    {
        long limit = Math.Min(_rules.Limit, endMax);
        if (End == 0) startMax = CopyRules.NoLimit;
        _deletes = IsEmpty ? null : deletes;
        long expectedEnd = End;
        Memory<byte> batches;
        try
        {
            if (!TryProve(fetched)) return null;
            batches = _orphans.Length > 0 ? AbortOrphans() : TakeBatches(fetched, limit);
        }
        catch (RecordFormatException cause)
        {
            throw new CopyException($"The records near offset {FetchOffset} are malformed: {cause.Message}");
        }

        if (fetched.IsGapToEnd) _gapEnd = Math.Min(fetched.Range.End, limit);
        if (batches.IsEmpty && _gapEnd > End)
        {
            if (_next < _gapEnd && MeetGap(_deletes?.AllowsGap(_next, _gapEnd)) is { } missed) throw missed;
            batches = BatchRewriting.Empty(_gapEnd);
            End = _next = _gapEnd;
        }

        CheckProgress(expectedEnd, batches.Length);
        if (_rules.FollowsStart) _sourceStart = Math.Max(_sourceStart, fetched.Range.Start);
        long start = Math.Min(Math.Min(_sourceStart, startMax), End);
        if (batches.IsEmpty && start <= _start) return null;
        _start = Math.Max(_start, start);
        return new(expectedEnd, batches, new(_start, End));
    }

    private static CopyException Broken(string message) => new(message) { NeedsNewCopy = true };

    // The end moves exactly when there are batches, only forwards, and only after the proof.
    private void CheckProgress(long endBefore, int bytes)
    {
        if (IsProven && End <= _next && (bytes > 0 ? End > endBefore : End == endBefore)) return;
        throw new InvalidOperationException($"A copy went from offset {endBefore} to {End} with {bytes} bytes, and continues at {_next}.");
    }

    private byte[] AbortOrphans()
    {
        byte[] markers = BatchRewriting.Aborts(End, _orphans);
        End += _orphans.Length;
        _orphans = [];
        return markers;
    }

    private bool TryProve(Fetched fetched)
    {
        if (_unproven is null) return true;
        ReadOnlySpan<byte> rest = fetched.Batches.Span;
        RecordBatchStatus status;
        RecordBatchView batch;
        while ((status = RecordBatchView.TryRead(rest, out batch)) == RecordBatchStatus.Ok && batch.NextOffset < End)
        {
            rest = rest[batch.SizeInBytes..];
        }

        if (status == RecordBatchStatus.NeedMoreBytes && !fetched.IsGapToEnd) return false;
        if (status != RecordBatchStatus.NeedMoreBytes)
        {
            if (FindDefect(status, batch) is { } defect) throw defect;
            if (batch.BaseOffset < End && SameLog.MarkOf(batch) != _unproven) CompareRecords(batch);
        }

        _unproven = null;
        return true;
    }

    private void CompareRecords(RecordBatchView source)
    {
        if (RecordBatchView.TryRead(_readLastBatch(), out RecordBatchView copied) != RecordBatchStatus.Ok || !copied.IsCrcValid())
        {
            throw Broken($"The last batch of the copy, before offset {End}, is damaged.");
        }

        if (SameLog.FindDifference(copied, source) is { } offset)
        {
            throw Broken($"The source has another record at offset {offset} than the copy: it has lost records and written others.");
        }
    }

    /// <summary>Takes ordinary batches in place, or one batch that has to be rebuilt. What is left is fetched again.</summary>
    private Memory<byte> TakeBatches(Fetched fetched, long limit)
    {
        Span<byte> bytes = fetched.Batches.Span;
        int first = 0;
        int length = 0;
        long firstOffset = 0;
        while (_next < limit)
        {
            RecordBatchStatus status = RecordBatchView.TryRead(bytes[(first + length)..], out RecordBatchView batch);
            if (status == RecordBatchStatus.NeedMoreBytes) break;
            if (length == 0 && status == RecordBatchStatus.Ok && batch.NextOffset <= _next)
            {
                first += batch.SizeInBytes;
                continue;
            }

            if (status == RecordBatchStatus.Ok && batch.BaseOffset > _next && batch.BaseOffset >= fetched.Range.End)
            {
                if (length == 0) Doubt(batch.BaseOffset);
                break;
            }

            // The batches before a defect are still copied.
            if ((FindDefect(status, batch) ?? FindExcess(length, batch) ?? FindMissedDeletes(batch)) is { } defect)
            {
                if (length > 0) break;
                throw defect;
            }

            if (batch.BaseOffset >= limit)
            {
                _gapEnd = limit;
                break;
            }

            bool isUnknown = _rules.IsForCluster && BatchRewriting.IsUnknownControl(batch);
            if (length == 0) firstOffset = batch.BaseOffset;
            if (length > 0 && (isUnknown || batch.BaseOffset < End || batch.NextOffset - firstOffset >= int.MaxValue)) break;
            if (length > 0 && length + batch.SizeInBytes > _rules.PieceBytesMax) break;
            if (isUnknown) return Accept(BatchRewriting.Empty(batch.NextOffset), batch.NextOffset);
            if (batch.BaseOffset < End) return Accept(BatchRewriting.From(End, batch), batch.NextOffset);
            length += Accept(fetched.Batches.Slice(first + length, batch.SizeInBytes), batch.NextOffset).Length;
        }

        return fetched.Batches.Slice(first, length);
    }

    private Memory<byte> Accept(Memory<byte> batch, long nextOffset)
    {
        if (_rules.IsForCluster) BatchRewriting.MarkProducer(batch.Span);
        if (_rules.IsForCluster) HasFilledInTimestamp |= BatchRewriting.FillInTimestamp(batch.Span);
        End = _next = nextOffset;
        return batch;
    }

    // The checksum does not cover the base offset, so that is compared with the high watermark. Kafka notes the watermark before it reads
    // the log, so only the next response is sure to have one above the batch.
    private void Doubt(long baseOffset)
    {
        if (_doubted == baseOffset) throw Damaged();
        _doubted = baseOffset;
    }

    private CopyException Damaged() => new($"The source's batch at offset {FetchOffset} is damaged.");

    private CopyException? FindExcess(int bytesBefore, RecordBatchView batch) =>
        batch.SizeInBytes <= _appendBytesMax - bytesBefore || batch.BaseOffset >= _rules.Limit ? null : new(
            $"The batch at offset {batch.BaseOffset} has {batch.SizeInBytes} bytes, and does not fit into a request. Raise "
            + "socket.request.max.bytes of the brokers here, and start this command again.");

    private CopyException? FindDefect(RecordBatchStatus status, RecordBatchView batch) =>
        status == RecordBatchStatus.Ok && batch.Magic < 2
            ? new($"The source has messages of the format before Kafka 0.11 at offset {batch.BaseOffset}, which cannot be copied.")
        : status != RecordBatchStatus.Ok || !batch.IsCrcValid() || batch.LastOffsetDelta < 0 ? Damaged()
        : null;

    private CopyException? FindMissedDeletes(RecordBatchView batch) =>
        batch.BaseOffset > _next || batch.RecordCount <= batch.LastOffsetDelta ? MeetGap(_deletes?.AllowsGaps(_next, batch)) : null;

    private CopyException? MeetGap(bool? isAllowed)
    {
        Gaps++;
        return isAllowed != false ? null
            : new($"The source has compacted its log from offset {_next} on, so the keys are being compared.") { NeedsKeyCheck = true };
    }
}
