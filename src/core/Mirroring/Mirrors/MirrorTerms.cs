using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Rules;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>The two clusters of a mirror, and what is copied between them.</summary>
public sealed record MirrorTerms(ICluster Source, ICluster Destination, CopyFilter Filter, TopicProperties Properties)
{
    public ITopicSelection? Pattern { get; init; }

    /// <summary>Of new topics; -1 for that of the source.</summary>
    public short ReplicationFactor { get; init; } = -1;

    public bool IsOfSource(MirrorData note) => note.SourceKind == (sbyte)MirrorSourceKind.Cluster && note.SourceClusterId == Source.Id;

    public bool Includes(MirrorData note) => IsOfSource(note) && Filter.HasTopic(note.Name) && Pattern?.Matches(note.Name) != false;
}
