using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// The result of an append. With an error nothing was appended. A duplicate is not appended either, and gets the offsets of the original.
/// </summary>
/// <param name="LogAppendTimeMs">The log append time, Unix milliseconds; -1 when the producer's timestamps are kept.</param>
public readonly record struct AppendOutcome(
    ErrorCode Error,
    string? Message,
    IReadOnlyList<RecordError> RecordErrors,
    long BaseOffset,
    long LastOffset,
    long LogAppendTimeMs,
    long LogStartOffset,
    bool IsDuplicate)
{
    /// <summary>Size of the batch in the log if it had to be rebuilt; else 0.</summary>
    public int RebuiltBytes { get; init; }

    internal static AppendOutcome Refused(
        ErrorCode error, string? message = null, IReadOnlyList<RecordError>? recordErrors = null, long logStartOffset = -1)
        => new(error, message, recordErrors ?? [], -1, -1, -1, logStartOffset, false);
}
