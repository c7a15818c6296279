using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;

namespace KafkaCompatBroker.Configuration;

/// <summary>How much of the heap the state that clients create may take.</summary>
/// <param name="Bytes">state.memory.bytes of the properties file, or its default.</param>
public sealed record StateMemoryConfig(long Bytes)
{
    /// <summary>What -1 stands for: more than any machine has, and far from an overflow.</summary>
    public const long UnboundedBytes = 1L << 50;

    public static AddedProperty<long?> Property { get; } = new(
        MemoryDefinitions.StateBytes.Name, static text => text == "-1" ? -1 : PropertyValues.Number(text, MemoryDefinitions.StateBytesMin),
        "Memory limit for [partitions, groups, producers and transactional ids](../how-to/sizing.md); `-1` for no limit. It can be "
        + "changed without a restart")
    { DefaultNote = "half of the heap" };

    /// <summary>The value in force. An invalid one, which a controller of Apache Kafka may have stored, is skipped.</summary>
    public long BytesWith(DynamicBrokerConfigs dynamic)
    {
        long bytes = ValueIn(dynamic.OfBroker) ?? ValueIn(dynamic.OfCluster) ?? Bytes;
        return bytes is < 0 or > UnboundedBytes ? UnboundedBytes : bytes;

        static long? ValueIn(IReadOnlyDictionary<string, string> configs) => configs.TryGetValue(Property.Name, out string? text)
            && MemoryDefinitions.StateBytes.Parse(text, out object? value) is null ? (long?)value : null;
    }

    internal static StateMemoryConfig Read(IReadOnlyDictionary<string, string> properties) =>
        new(Property.Read(properties) ?? MemoryPlan.OfProcess.StateBytes);
}
