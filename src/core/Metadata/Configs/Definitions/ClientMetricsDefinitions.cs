using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Properties of a client metrics subscription (KIP-714).</summary>
internal static class ClientMetricsDefinitions
{
    public static readonly ConfigDefinition[] All =
    [
        new("interval.ms", ConfigType.Int, "300000", Medium, ClusterWide, null),
        new("match", ConfigType.List, "", Medium, ClusterWide, AnyList),
        new("metrics", ConfigType.List, "", Medium, ClusterWide, AnyList),
    ];
}
