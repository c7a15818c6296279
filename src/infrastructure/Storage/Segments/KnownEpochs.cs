namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The leader epochs that the batches of an open log must have. Any thread.</summary>
internal sealed class KnownEpochs(Func<long, EpochRange> epochFrom)
{
    public static KnownEpochs None { get; } = new(static _ => EpochRange.Unknown);

    public EpochRange From(long offset) => epochFrom(offset);
}
