using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Indexes topics by the form in which their names collide. It is updated with the image, so that creating a topic does not scan all
/// topics.
/// </summary>
/// <param name="keyOf">The form that colliding names share; null for a name that cannot collide.</param>
internal sealed class CollidingNames(Func<string, string?> keyOf)
{
    private readonly Dictionary<string, List<string>> _byKey = new(StringComparer.Ordinal);

    /// <summary>Names that differ only in dots and underscores have the same metrics.</summary>
    public static CollidingNames InMetrics() =>
        new(static name => TopicName.HasCollisionCharacters(name) ? TopicName.CollisionKey(name) : null);

    /// <summary>Names that differ only in case have the same directories on some file systems.</summary>
    public static CollidingNames InDirectories(TopicNameRules rules) => new(name => rules.IgnoresCase ? name.ToUpperInvariant() : null);

    /// <summary>Another topic that the name would collide with.</summary>
    public bool TryFind(string name, [NotNullWhen(true)] out string? other)
    {
        other = keyOf(name) is { } key && _byKey.TryGetValue(key, out List<string>? names) ? names[0] : null;
        return other is not null;
    }

    /// <summary>Updates the index with the created and deleted topics.</summary>
    public void Changed(MetadataImage before, MetadataImage after, MetadataChanges changes)
    {
        foreach (TopicImage deleted in changes.DeletedTopics.Values)
        {
            if (before.Topic(deleted.Id) is not null) Remove(deleted.Name);
        }

        foreach (Uuid id in changes.ChangedTopics)
        {
            if (before.Topic(id) is null && after.Topic(id) is { } topic) Add(topic.Name);
        }
    }

    private void Add(string name)
    {
        if (keyOf(name) is not { } key) return;
        if (_byKey.TryGetValue(key, out List<string>? names)) names.Add(name);
        else _byKey[key] = [name];
    }

    private void Remove(string name)
    {
        if (keyOf(name) is not { } key || !_byKey.TryGetValue(key, out List<string>? names)) return;
        names.Remove(name);
        if (names.Count == 0) _byKey.Remove(key);
    }
}
