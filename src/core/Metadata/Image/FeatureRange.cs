namespace KafkaCompatBroker.Metadata.Image;

/// <summary>The levels of a feature that a node supports, both included.</summary>
/// <remarks>
/// This is a class because the runtime has precompiled collections of reference types; those of a struct would be compiled at each start.
/// </remarks>
public sealed record FeatureRange(short Lowest, short Highest);
