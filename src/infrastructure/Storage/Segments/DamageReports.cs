using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The logs of one log directory with known or suspected damage, until they are taken for repair.</summary>
public sealed class DamageReports
{
    private readonly ConcurrentDictionary<TopicPartition, bool> _names = new();

    /// <summary>A log was added. Raised on the thread that found the damage, which may hold locks; a handler must not block.</summary>
    public event Action? Added;

    public bool IsEmpty => _names.IsEmpty;

    /// <summary>Returns the logs and forgets them.</summary>
    public List<TopicPartition> Take() => [.. _names.Keys.Where(name => _names.TryRemove(name, out _))];

    internal void Add(TopicPartition name)
    {
        if (_names.TryAdd(name, true)) Added?.Invoke();
    }
}
