namespace KafkaCompatBroker.Protocol.Records;

/// <summary>What <see cref="RecordBatchView.TryRead"/> found at the start of some bytes.</summary>
public enum RecordBatchStatus
{
    /// <summary>A whole batch with a readable header. Its checksum and records have not been validated.</summary>
    Ok,

    /// <summary>The bytes end before the batch does: the end of a fetch or of a torn log.</summary>
    NeedMoreBytes,

    /// <summary>No batch can begin like this: impossible length or unknown magic.</summary>
    Corrupt,
}
