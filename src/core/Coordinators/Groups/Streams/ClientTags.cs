using System.Diagnostics.CodeAnalysis;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>An application's client tags (client.tag.KEY), sorted by key. Immutable.</summary>
internal sealed class ClientTags : IEquatable<ClientTags>
{
    private readonly (string Key, string Value)[] _tags;

    private ClientTags((string Key, string Value)[] tags) => _tags = tags;

    public static ClientTags None { get; } = new([]);

    public IReadOnlyList<(string Key, string Value)> All => _tags;

    /// <summary>The value of a tag; null when it has none.</summary>
    public string? this[string key] => Array.Find(_tags, tag => tag.Key == key).Value;

    /// <summary>Sorts the tags; for a duplicate key the last value wins.</summary>
    public static ClientTags Of(IEnumerable<(string Key, string Value)> tags)
    {
        (string Key, string Value)[] all = [.. tags.Reverse().DistinctBy(static tag => tag.Key)
            .OrderBy(static tag => tag.Key, StringComparer.Ordinal)];
        return all.Length == 0 ? None : new ClientTags(all);
    }

    public bool Equals([NotNullWhen(true)] ClientTags? other) => other is not null && _tags.AsSpan().SequenceEqual(other._tags);

    public override bool Equals(object? obj) => Equals(obj as ClientTags);

    public override int GetHashCode() => _tags.Length;
}
