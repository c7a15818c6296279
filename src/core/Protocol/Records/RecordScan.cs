using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Protocol.Records;

/// <summary>Checks every record of a produced batch in one pass over its bytes, without copying keys or values.</summary>
internal ref struct RecordScan(RecordBatchView batch, ValidationRules rules, long wallClockMs)
{
    private readonly RecordBatchView _batch = batch;
    private readonly bool _checksTimestamps = rules.TimestampType == TimestampType.CreateTime;
    private readonly bool _isCompacted = rules.IsCompacted;
    private readonly int _recordBytesMax = batch.Codec == CompressionType.None ? int.MaxValue : rules.ExpandedRecordBytesMax;
    private readonly long _baseTimestamp = batch.BaseTimestamp;
    private readonly long _appendTime = batch.MaxTimestamp;
    private readonly bool _hasAppendTime = batch.TimestampType == TimestampType.LogAppendTime;
    private readonly long _earliestTimestamp = Saturate((Int128)wallClockMs - rules.TimestampBeforeMaxMs);
    private readonly long _latestTimestamp = Saturate((Int128)wallClockMs + rules.TimestampAfterMaxMs);
    private List<RecordError>? _errors;
    private bool _hasTimestampError;

    /// <summary>Largest timestamp of the records, ms since the epoch; -1 for none.</summary>
    internal long MaxTimestampMs { get; private set; } = -1;

    /// <summary>Null if all records are good.</summary>
    /// <exception cref="RecordFormatException">The records are malformed.</exception>
    internal BatchRejection? Run()
    {
        var stream = new RecordStream(_batch.RecordBytes, _batch.Codec, _batch.Magic, rules.ExpandedBytesMax);
        try
        {
            int count = _batch.RecordCount;
            for (int index = 0; (index = SkipValid(ref stream, index, count)) < count; index++) Check(ref stream, index);
            if (!stream.IsAtEnd()) throw new RecordFormatException($"Bytes follow the {count} records that the batch says it has.");
            stream.RequireWhole();
        }
        finally
        {
            stream.Dispose();
        }

        return _errors is null ? null : Reject(_errors);
    }

    private static long Saturate(Int128 value) =>
        value > long.MaxValue ? long.MaxValue : value < long.MinValue ? long.MinValue : (long)value;

    /// <summary>
    /// The fast path: passes the contiguous records for which <see cref="Check"/> would find nothing, and returns the next one's index.
    /// </summary>
    private int SkipValid(scoped ref RecordStream stream, int index, int count)
    {
        if (_hasAppendTime) return index;
        ReadOnlySpan<byte> rest = stream.Available;
        int keyLengthMin = _isCompacted ? 0 : -1;
        long maxTimestamp = MaxTimestampMs;
        for (; index < count; index++)
        {
            int length = RecordShape.TryReadFirst(rest, _recordBytesMax, out var shape);
            if (length == 0 || shape.OffsetDelta != index || shape.KeyLength < keyLengthMin || shape.ValueLength < -1) break;
            long timestamp = _baseTimestamp + shape.TimestampDelta;
            if (_checksTimestamps && (timestamp < _earliestTimestamp || timestamp > _latestTimestamp)) break;
            maxTimestamp = Math.Max(maxTimestamp, timestamp);
            rest = rest[length..];
        }

        MaxTimestampMs = maxTimestamp;
        stream.Skip(stream.Available.Length - rest.Length);
        return index;
    }

    private void Check(scoped ref RecordStream stream, int index)
    {
        int size = RecordShape.ReadSize(ref stream);
        if (size > _recordBytesMax) throw TooLarge(index, size);

        RecordShape.Read(ref stream, size, out var shape);
        if (shape.OffsetDelta != index || shape.KeyLength < -1 || shape.ValueLength < -1) throw Malformed(index, shape.OffsetDelta);

        long timestamp = _hasAppendTime ? _appendTime : _baseTimestamp + shape.TimestampDelta;
        MaxTimestampMs = Math.Max(MaxTimestampMs, timestamp);
        if (_isCompacted && shape.KeyLength < 0)
        {
            Add(index, "A compacted topic takes no record without a key.");
        }
        else if (_checksTimestamps && timestamp != -1)
        {
            if (timestamp < _earliestTimestamp || timestamp > _latestTimestamp) AddOutOfRange(index, timestamp);
        }
        else if (_hasAppendTime)
        {
            AddTimestamp(index, "The leader sets the append time, a producer cannot.");
        }
    }

    // Messages are built outside Check, which would otherwise clear stack space for them for every record.
    private readonly RecordFormatException TooLarge(int index, int size) =>
        new($"Record {index} has {size} bytes, above the {_recordBytesMax} that the topic takes.");

    private static RecordFormatException Malformed(int index, int offsetDelta) => new(offsetDelta != index
        ? $"Record {index} has the relative offset {offsetDelta}." : $"Record {index} has a key or value of negative length.");

    private void AddOutOfRange(int index, long timestamp) => AddTimestamp(
        index, $"The timestamp {timestamp} is not between {_earliestTimestamp} and {_latestTimestamp}, which the topic takes.");

    private void AddTimestamp(int index, string message)
    {
        _hasTimestampError = true;
        Add(index, message);
    }

    private void Add(int index, string message)
    {
        _errors ??= [];
        if (_errors.Count < RecordLimits.RecordErrorsMax) _errors.Add(new RecordError(index, message));
    }

    private readonly BatchRejection Reject(List<RecordError> errors)
    {
        // Clients compare the text for timestamps; the records that it means are in the record errors.
        string message = _hasTimestampError
            ? "One or more records have been rejected due to invalid timestamp"
            : $"{errors.Count} of {_batch.RecordCount} records are refused, the first: {errors[0].Message}";
        return new BatchRejection(_hasTimestampError ? ErrorCode.InvalidTimestamp : ErrorCode.InvalidRecord, message)
        {
            ErrorMessage = message,
            RecordErrors = errors,
        };
    }
}
