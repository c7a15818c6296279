using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Checkpoints;

/// <summary>
/// The logs of a directory that could not be loaded at startup, because the disk was full or has failed. Until they are loaded, they
/// keep their entries in the checkpoint files, and no shutdown counts as clean. If the directory is a copy of a running node, the next
/// start checks it again. Thread-safe.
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
