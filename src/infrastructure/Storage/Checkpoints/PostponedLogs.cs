using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// The logs of a directory that the start could not load for lack of room. What the start knew of them must last until they are loaded,
/// also over a restart: they keep their entries in the checkpoints, a copy stays a copy, and no shutdown counts as clean. Thread-safe.
/// </summary>
internal sealed class PostponedLogs(RunRecord run)
{
    private readonly ConcurrentDictionary<TopicPartition, bool> _names = new();

    public bool IsEmpty => _names.IsEmpty;

    /// <summary>A snapshot.</summary>
    public HashSet<TopicPartition> Names => [.. _names.Keys];

    public bool Contains(TopicPartition name) => _names.ContainsKey(name);

    public void Add(TopicPartition name, bool isCopy)
    {
        _names[name] = true;
        run.StaysCopy = isCopy;
    }

    public bool Remove(TopicPartition name)
    {
        if (!_names.TryRemove(name, out _)) return false;
        if (IsEmpty) run.StaysCopy = false;
        return true;
    }
}
