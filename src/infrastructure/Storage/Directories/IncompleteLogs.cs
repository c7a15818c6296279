using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// The logs that are missing or end before an offset that they are known to have reached. The checkpoints that show this are rewritten
/// soon after a start, so every log directory keeps the list in a file of its own until it is empty. Thread-safe.
/// </summary>
public sealed class IncompleteLogs
{
    private readonly IReadOnlyList<LogDirectory> _directories;
    private readonly ConcurrentDictionary<TopicPartition, long> _formerEnds = new();
    private readonly ConcurrentDictionary<TopicPartition, long?> _postponedEnds = new();

    internal IncompleteLogs(IReadOnlyList<LogDirectory> directories) => _directories = directories;

    /// <summary>The logs, each with an end offset that it had reached at least.</summary>
    public IReadOnlyDictionary<TopicPartition, long> FormerEnds => _formerEnds;

    public bool IsEmpty => _formerEnds.IsEmpty;

    /// <summary>
    /// Where a log ended before this run wrote to it. That is <paramref name="endAtStart"/>, unless a full disk has postponed its loading.
    /// Such a log is listed as missing, but its end is null until it is loaded.
    /// </summary>
    public long? LoadedEnd(TopicPartition name, long endAtStart) => _postponedEnds.GetValueOrDefault(name, endAtStart);

    /// <summary>Adds logs that are missing, and whose end offsets are not known. Waits for the disks.</summary>
    public void AddMissing(IReadOnlyList<TopicPartition> names)
    {
        if (names.Count == 0) return;
        foreach (TopicPartition name in names) _formerEnds.TryAdd(name, 1);
        foreach (LogDirectory directory in _directories) Write(directory);
    }

    /// <summary>Removes logs that are complete again, or not needed any more. Does not wait for the disks.</summary>
    public void Remove(Predicate<TopicPartition> isSettled)
    {
        bool hasRemoved = false;
        foreach ((TopicPartition name, _) in _formerEnds) hasRemoved |= isSettled(name) && _formerEnds.TryRemove(name, out _);
        if (!hasRemoved) return;
        foreach (LogDirectory directory in _directories) directory.Environment.Lane.Post(() => Write(directory));
    }

    internal void NotePostponed(TopicPartition name, long? loadedEnd) => _postponedEnds[name] = loadedEnd;

    /// <summary>Adds what this start has found to the listed logs that are still short. Waits for the disks.</summary>
    internal void Load(IEnumerable<(TopicPartition Name, long FormerEnd)> found, Func<TopicPartition, long> endOf)
    {
        var listed = _directories.Where(static directory => !directory.IsOffline)
            .SelectMany(static directory => directory.IncompleteEnds.AtStart)
            .Select(static entry => (Name: new TopicPartition(entry.Key.Topic, entry.Key.Partition), FormerEnd: entry.Value));
        foreach ((TopicPartition name, long end) in listed.Where(log => endOf(log.Name) < log.FormerEnd).Concat(found))
        {
            _formerEnds[name] = Math.Max(end, _formerEnds.GetValueOrDefault(name));
        }

        foreach (LogDirectory directory in _directories) Write(directory);
    }

    private void Write(LogDirectory directory) => directory.AttemptUntilDone("write the list of incomplete logs", () =>
        directory.IncompleteEnds.Write(
            _formerEnds.Select(static log => KeyValuePair.Create((log.Key.Topic, log.Key.Partition), log.Value))));
}
