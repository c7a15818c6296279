namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The leader epoch of an offset, or -1 when it is unknown. The following offsets below the end offset have the same.</summary>
public readonly record struct EpochRange(int Epoch, long EndOffset)
{
    public static EpochRange Unknown => new(-1, long.MaxValue);

    public EpochRange Below(long offset) => new(Epoch, Math.Min(EndOffset, offset));
}
