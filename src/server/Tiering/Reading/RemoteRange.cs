namespace KafkaCompatBroker.Tiering.Reading;

/// <summary>What a reader wants of a log.</summary>
/// <param name="Offset">The first offset.</param>
/// <param name="EndOffset">The first offset that the reader may not see.</param>
/// <param name="BytesMax">The limit for the batches.</param>
/// <param name="NeedsBatch">The first batch is read even if it exceeds the limit.</param>
public readonly record struct RemoteRange(long Offset, long EndOffset, int BytesMax, bool NeedsBatch = true)
{
    /// <summary>Whether the reader has already waited for <see cref="RemoteReads.QuotaWaitMs"/>.</summary>
    public bool IsAdmitted { get; init; }
}
