using System.Collections.Immutable;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// State of the controller that Apache Kafka has no record type for. A note is a dynamic property of a broker that does not exist: Apache
/// Kafka keeps it in its log and its snapshots, and no node applies it. Its controller does not update notes, so a reader must check that
/// the image still agrees with a note.
/// </summary>
public static class OwnNotes
{
    /// <summary>The longest string that the protocol can encode.</summary>
    public const int ValueLengthMax = short.MaxValue;

    public static ConfigResource Resource { get; } = ConfigResource.Broker(int.MaxValue);

    /// <summary>All notes by name.</summary>
    public static ImmutableSortedDictionary<string, string> Of(MetadataImage image) => image.ConfigsOf(Resource);

    /// <summary>The record that sets a note, or removes it when the value is null.</summary>
    public static ConfigRecord Record(string name, string? value) =>
        new() { ResourceType = (sbyte)Resource.Type, ResourceName = Resource.Name, Name = name, Value = value };
}
