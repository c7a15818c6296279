using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Directories;
using KafkaCompatBroker.Storage.Keeping;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>
/// Deletes logs. A log's directory is renamed at once and removed after file.delete.delay.ms. During a flush of the log, which can take
/// long, the rename is deferred until the flush ends. Deleting a topic therefore does not wait for the disk; only a caller that needs the
/// directory name does.
/// </summary>
internal sealed class LogDeletions(IReadOnlyList<LogDirectory> directories, Housekeeping housekeeping, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, Departure> _waiting = new();

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Takes a log out of service.</summary>
    /// <param name="keptAs">The description of its deleted topic, if the directory is to be kept until the deadline in it.</param>
    public void Delete(PartitionLog log, DeletedTopicFile.TopicData? keptAs = null)
    {
        string name = SegmentName.MarkedDirectory(
            log.TopicPartition.Topic, log.TopicPartition.Partition, Guid.NewGuid(), SegmentName.DeleteDirectorySuffix);
        LogDirectory directory = DirectoryOf(log);
        string path = Path.Combine(directory.Path, name);

        // Before the rename, because a start removes a renamed directory without a description. A full disk keeps nothing.
        DeletedPart? part = keptAs is null ? null : new(directory.Store, path, DeletedPart.Describe(keptAs, log));
        bool isKept = part is not null
            && directory.Attempt("keep deleted log", () => DeletedPart.Write(directory.Store, log.DirectoryPath, part.Topic));
        Begin(new Departure(log, directory, path, ReasonToKeep: null) { Part = isKept ? part : null });
    }

    /// <summary>Takes a log out of service as <see cref="Delete"/> does, and keeps its directory as a stray log.</summary>
    /// <param name="reason">Why it is dropped, as a clause for the warning.</param>
    /// <param name="kind">Only an obsolete log expires, at once if log.kept.retention.ms is 0.</param>
    public void Keep(PartitionLog log, string reason, StrayKind kind = StrayKind.Unexplained)
    {
        LogDirectory directory = DirectoryOf(log);
        if (kind == StrayKind.Obsolete && !directory.Kept.IsEnabled) Delete(log);
        else Begin(new Departure(log, directory, directory.Kept.NewPath(log.TopicPartition, kind, NowMs), reason));
    }

    /// <summary>
    /// Durably deletes a log that has moved to another directory, so that a power loss cannot bring it back as a duplicate.
    /// </summary>
    public void DeleteDurably(PartitionLog log)
    {
        string path = log.DirectoryPath;
        Delete(log);
        Free(path);
        LogDirectory directory = DirectoryOf(log);
        directory.Attempt("delete log", () => directory.Store.SyncDirectory(directory.Path));
    }

    /// <summary>Ensures that no log pending deletion still occupies this path, even on a file system that ignores case.</summary>
    public void Free(string path)
    {
        foreach ((string waiting, _) in _waiting)
        {
            if (waiting.Equals(path, StringComparison.OrdinalIgnoreCase)) Finish(waiting);
        }
    }

    private void Begin(Departure departure)
    {
        if (!TryRename(departure, waits: false))
        {
            string before = departure.Log.DirectoryPath;
            _waiting[before] = departure;
            departure.Log.Environment.Lane.Post(() => Free(before));
        }
    }

    private void Finish(string path)
    {
        if (!_waiting.TryGetValue(path, out Departure? departure))
        {
            return;
        }

        lock (departure.Gate)
        {
            if (_waiting.ContainsKey(path))
            {
                TryRename(departure, waits: true);
                _waiting.TryRemove(path, out _);
            }
        }
    }

    private LogDirectory DirectoryOf(PartitionLog log) => directories.First(directory => directory.Path == log.LogDirectory);

    private bool TryRename(Departure departure, bool waits)
    {
        bool isBusy = false;
        (PartitionLog log, LogDirectory directory, string path, string? reason) = departure;
        bool isRenamed = directory.Attempt("delete log", () => isBusy = !log.TryRenameDirectory(path, waits));
        if (isBusy) return false;

        if (isRenamed && departure.Part is { } part) directory.Kept.Add(part);
        else if (reason is null) housekeeping.DeleteLater(directory, path, Deadlines.After(NowMs, log.Config.FileDeleteDelayMs));
        else if (isRenamed) directory.Kept.Add(path, log.SizeBytes, $"The log of {log.TopicPartition} is stray: {reason}");
        return true;
    }

    private sealed record Departure(PartitionLog Log, LogDirectory Directory, string Path, string? ReasonToKeep)
    {
        public Lock Gate { get; } = new();

        public DeletedPart? Part { get; init; }
    }
}
