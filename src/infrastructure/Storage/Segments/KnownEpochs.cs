namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The leader epochs that the batches of an open log must have. Any thread.</summary>
internal sealed class KnownEpochs(Func<long, int> epochOf)
{
    public static KnownEpochs None { get; } = new(static _ => -1);

    /// <summary>-1 when unknown.</summary>
    public int Of(long offset) => epochOf(offset);
}
