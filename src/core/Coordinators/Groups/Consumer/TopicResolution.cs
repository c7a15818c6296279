using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// A request to find the topics that match a group's regular expressions. This can be slow with many topics, so it runs outside the shard.
/// The shard receives the result through <see cref="GroupShard.TopicsResolved"/>, and retries if none arrives.
/// </summary>
/// <param name="Patterns">Its expressions.</param>
/// <param name="Image">The metadata to match against.</param>
public sealed record TopicResolution(string GroupId, IReadOnlyList<string> Patterns, MetadataImage Image) : ShardEffect
{
    /// <summary>Whether the requesting member is authorized to describe a topic; null allows all topics.</summary>
    public Func<string, bool>? MaySee { get; init; }

    /// <summary>Resolves the expressions; may run on any thread.</summary>
    public IReadOnlyDictionary<string, IReadOnlySet<string>> Run() => Patterns.ToDictionary(static pattern => pattern, Matching);

    private IReadOnlySet<string> Matching(string expression) => new TopicPatterns().Find(expression, out _) is { } pattern
        ? Image.TopicsByName.Keys.Where(name => pattern.Matches(name) && MaySee?.Invoke(name) != false).ToHashSet(StringComparer.Ordinal)
        : new HashSet<string>();
}
