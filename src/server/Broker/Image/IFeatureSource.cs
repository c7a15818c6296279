namespace KafkaCompatBroker.Broker.Image;

/// <summary>A feature (KIP-584) and the levels that this broker can run.</summary>
public readonly record struct SupportedFeature(string Name, short Lowest, short Highest);

/// <summary>A feature and the level that the cluster runs.</summary>
public readonly record struct FinalizedFeature(string Name, short Level);

/// <summary>The cluster's features at one moment.</summary>
/// <param name="Epoch">The metadata offset of this state; -1 if there is none yet.</param>
/// <param name="Features">Level 0 is left out.</param>
public sealed record FinalizedFeatures(long Epoch, IReadOnlyList<FinalizedFeature> Features)
{
    public static FinalizedFeatures None { get; } = new(-1, []);
}

/// <summary>The features that ApiVersions reports, taken from the metadata image.</summary>
public interface IFeatureSource
{
    IReadOnlyList<SupportedFeature> Supported { get; }

    FinalizedFeatures Finalized { get; }
}
