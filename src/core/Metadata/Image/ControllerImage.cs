using System.Collections.Immutable;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>A registered controller. Immutable.</summary>
public sealed record ControllerImage(
    int Id,
    Uuid IncarnationId,
    ImmutableArray<NodeEndpoint> Endpoints,
    ImmutableSortedDictionary<string, FeatureRange> Features);
