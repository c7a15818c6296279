namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>A protocol that a member supports, with the member's metadata for the leader.</summary>
internal readonly record struct ClassicProtocol(string Name, byte[] Metadata)
{
    public bool Equals(ClassicProtocol other) => Name == other.Name && Metadata.AsSpan().SequenceEqual(other.Metadata);

    public override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);
}
