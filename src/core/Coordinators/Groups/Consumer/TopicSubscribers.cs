namespace KafkaCompatBroker.Coordinators.Groups.Consumer;

/// <summary>
/// Indexes a shard's consumer groups by the topics that they may subscribe to, so that a metadata change touches only the affected groups.
/// It holds group ids, because a group may be indexed before it exists. The caller checks that the group exists and subscribes to the
/// topic.
/// </summary>
internal sealed class TopicSubscribers
{
    private readonly Dictionary<string, HashSet<string>> _byName = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withPatterns = new(StringComparer.Ordinal);

    public void Add(string groupId, IEnumerable<string> topics)
    {
        foreach (string topic in topics)
        {
            if (!_byName.TryGetValue(topic, out HashSet<string>? groups))
            {
                _byName.Add(topic, groups = new HashSet<string>(1, StringComparer.Ordinal));
            }

            groups.Add(groupId);
        }
    }

    public void Remove(string groupId, string topic)
    {
        if (_byName.TryGetValue(topic, out HashSet<string>? groups) && groups.Remove(groupId) && groups.Count == 0) _byName.Remove(topic);
    }

    /// <summary>Groups with regular expressions may read any topic.</summary>
    public void SetPatterns(string groupId, bool hasSome)
    {
        if (hasSome) _withPatterns.Add(groupId);
        else _withPatterns.Remove(groupId);
    }

    public IEnumerable<string> Of(string topic) => _byName.GetValueOrDefault(topic, []).Concat(_withPatterns);
}
