namespace KafkaCompatBroker.Storage.Damage;

/// <summary>The leader epochs that the batches of an open log must have. Any thread.</summary>
internal sealed class KnownEpochs(LogState? log)
{
    public static KnownEpochs None { get; } = new(null);

    /// <summary>-1 when unknown. An append publishes its batch before its epoch, and moves the end of the log after both.</summary>
    public int Of(long offset) => offset < log?.LogEndOffset ? log.Epochs.History.EpochOf(offset) : -1;
}
