namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Dynamic broker configs (KIP-226): the per-broker ones and the cluster-wide defaults.</summary>
public sealed record DynamicBrokerConfigs(IReadOnlyDictionary<string, string> OfBroker, IReadOnlyDictionary<string, string> OfCluster)
{
    private static readonly Dictionary<string, string> Nothing = [];

    public static DynamicBrokerConfigs None { get; } = new(Nothing, Nothing);

    /// <summary>The configs that a per-broker or a cluster-wide change starts from.</summary>
    public DynamicBrokerConfigs AtLevel(bool isOneBroker) => isOneBroker ? this : this with { OfBroker = Nothing };
}
