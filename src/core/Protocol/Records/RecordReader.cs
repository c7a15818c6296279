using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>
/// Iterates the records of a batch of any magic without allocating for each. Compressed batches are expanded in a bounded
/// window that grows to the largest record. Must be disposed.
/// </summary>
public ref struct RecordReader
{
    private readonly RecordBatchView _batch;
    private readonly int _count;
    private readonly bool _isLegacy;
    private readonly bool _hasAppendTime;
    private readonly long _baseOffset;
    private readonly long _baseTimestamp;
    private readonly int _baseSequence;
    private RecordStream _stream;
    private ReadOnlySpan<byte> _body;
    private RecordShape _shape;
    private int _sizeInBytes;
    private RecordView _legacyRecord;
    private long _legacyOffsetShift;
    private int _read;

    /// <summary>Starts at the first record. The caller is responsible for verifying the batch's checksum.</summary>
    /// <param name="batch">The batch, whose bytes must stay until the reader is disposed.</param>
    /// <param name="expandedBytesMax">What a compressed batch may expand to.</param>
    /// <exception cref="RecordFormatException">The codec is not defined or the number of records negative.</exception>
    public RecordReader(RecordBatchView batch, long expandedBytesMax = RecordLimits.ExpandedBytesMax)
    {
        _batch = batch;
        _isLegacy = batch.Magic < 2;
        if (_isLegacy)
        {
            OpenLegacy(expandedBytesMax);
            return;
        }

        _count = batch.RecordCount;
        _hasAppendTime = batch.TimestampType == TimestampType.LogAppendTime;
        (_baseOffset, _baseSequence) = (batch.BaseOffset, batch.BaseSequence);
        _baseTimestamp = _hasAppendTime ? batch.MaxTimestamp : batch.BaseTimestamp;
        if (_count < 0) throw new RecordFormatException($"A batch cannot have {_count} records.");
        if (_count > 0) _stream = new RecordStream(batch.RecordBytes, batch.Codec, batch.Magic, expandedBytesMax);
    }

    /// <summary>The record at the current position of <see cref="MoveNext"/>; valid until the next call.</summary>
    public readonly RecordView Current
    {
        // The caller then computes only the parts that it uses, and copies no view.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _isLegacy ? _legacyRecord : new RecordView(
            _baseOffset + _shape.OffsetDelta,
            _hasAppendTime ? _baseTimestamp : _baseTimestamp + _shape.TimestampDelta,
            _baseSequence >= 0 ? ProducerSequence.Add(_baseSequence, _shape.OffsetDelta) : -1,
            _shape.KeyLength >= 0,
            _body.Slice(_shape.KeyStart, Math.Max(_shape.KeyLength, 0)),
            _shape.ValueLength >= 0,
            _body.Slice(_shape.ValueStart, Math.Max(_shape.ValueLength, 0)))
        {
            HeaderCount = _shape.HeaderCount,
            HeaderBytes = _body[_shape.HeadersStart..],
            SizeInBytes = _sizeInBytes,
            Tail = _body[_shape.TailStart..],
        };
    }

    /// <summary>Goes to the next record; false after the last, when nothing may follow it.</summary>
    /// <exception cref="RecordFormatException">The records are malformed or not as many as the header says.</exception>
    public bool MoveNext()
    {
        if (_isLegacy) return MoveNextLegacy();
        if (_read == _count)
        {
            _body = default;
            _shape = default;
            if (_count > 0 && !_stream.IsAtEnd())
            {
                throw new RecordFormatException($"Bytes follow the {_count} records that the batch says it has.");
            }

            return false;
        }

        ReadCurrent();
        _read++;
        return true;
    }

    /// <summary>Skips a record that is known to exist and to be valid. <see cref="Current"/> is undefined afterwards.</summary>
    public void Skip()
    {
        if (_isLegacy) _ = MoveNextLegacy();
        else _stream.Skip(RecordShape.ReadSize(ref _stream));
        _read++;
    }

    /// <summary>Returns the buffers to their pool.</summary>
    public void Dispose() => _stream.Dispose();

    // The large structs of the old formats stay out of the usual path, which would otherwise clear stack space for them on every call.
    private void OpenLegacy(long expandedBytesMax) => _stream = LegacyRecordReader.Open(_batch, expandedBytesMax, out _legacyOffsetShift);

    private bool MoveNextLegacy()
    {
        bool hasRecord = !_stream.IsAtEnd();
        _legacyRecord = hasRecord ? LegacyRecordReader.Read(_batch, _legacyOffsetShift, ref _stream) : default;
        return hasRecord;
    }

    private void ReadCurrent()
    {
        long start = _stream.Position;
        int size = RecordShape.ReadSize(ref _stream);
        if (!_stream.TryHave(size)) throw new RecordFormatException($"A record of {size} bytes does not fit into its batch.");

        _body = _stream.Available[..size];
        RecordShape.Read(ref _stream, size, out _shape);
        _sizeInBytes = (int)(_stream.Position - start);
    }
}
