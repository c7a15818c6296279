using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Configuration;

/// <summary>How much of the heap each kind of state that clients create may take.</summary>
/// <param name="Bytes">state.memory.bytes; null if the bounds are lifted.</param>
public sealed record StateMemoryConfig(long? Bytes)
{
    // Less would not hold the partitions of the internal topics.
    private const long BytesMin = 4 * 1024 * 1024;

    // More than any machine has, and far from an overflow.
    private const long UnboundedBytes = 1L << 50;

    public static AddedProperty<long?> Property { get; } = new(
        "state.memory.bytes", static text => text == "-1" ? -1 : PropertyValues.Number(text, BytesMin),
        "Memory for [partitions, groups, producers and transactional ids](nodes.md#bounds-on-state); `-1` lifts their bounds")
    { DefaultNote = "half of the heap" };

    public long PartitionBytes => Percent(40);

    public long GroupBytes => Percent(25);

    public long ProducerBytes => Percent(25);

    public long TransactionalIdBytes => Percent(8);

    public long QuotaBytes => Percent(2);

    internal static StateMemoryConfig Read(IReadOnlyDictionary<string, string> properties) =>
        new((Property.Read(properties) ?? ProcessMemory.HeapBytesMax / 2) is > 0 and var bytes ? bytes : null);

    private long Percent(int percent) => Math.Min(Bytes ?? UnboundedBytes, UnboundedBytes) * percent / 100;
}
