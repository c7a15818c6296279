using System.Globalization;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Segments;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Keeping;

/// <summary>
/// The directories in which one log directory keeps records that its replicas gave up, until log.kept.retention.ms has passed or the space
/// is needed. Each is named as a stray log, which Apache Kafka accepts. The unique id in the name is a version 7 UUID, so the name holds
/// the time. Stray logs of Kafka and of earlier releases have a random id, and are never deleted. The parts of deleted topics
/// (<see cref="DeletedPart"/>) are kept in the same way, each until its own deadline. Thread-safe.
/// </summary>
public sealed class KeptLogs
{
    private const int TimeDigits = 12;
    private const string PrecautionDigits = "00000000";

    // How often directories that an operator has removed are looked for.
    private const long CheckMs = 60_000;

    private readonly Lock _lock = new();
    private readonly List<Entry> _oldestFirst = [];
    private readonly LogEnvironment _environment;
    private readonly long _retentionMs;
    private long _checkedMs;

    internal KeptLogs(LogEnvironment environment, long retentionMs)
    {
        _environment = environment;
        _retentionMs = retentionMs;
    }

    /// <summary>The size of the kept segments, except for those that are only kept as a precaution or of deleted topics.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock) return _oldestFirst.Sum(static entry => IsPrecaution(entry.Path) || entry.Part is not null ? 0 : entry.Bytes);
        }
    }

    /// <summary>The size of the kept segments of deleted topics.</summary>
    public long DeletedBytes
    {
        get
        {
            lock (_lock) return _oldestFirst.Sum(static entry => entry.Part is null ? 0 : entry.Bytes);
        }
    }

    /// <summary>What is kept of deleted topics, oldest first.</summary>
    public DeletedPart[] DeletedParts
    {
        get
        {
            lock (_lock) return [.. _oldestFirst.Select(static entry => entry.Part).OfType<DeletedPart>()];
        }
    }

    internal bool IsEnabled => _retentionMs > 0;

    private IFileStore Store => _environment.Store;

    /// <summary>
    /// The path for records of a partition that are kept from now on. A precaution is for records that were probably never committed, as
    /// most crashes leave them. It raises no alert, and the last digits of its id say so.
    /// </summary>
    internal string NewPath(TopicPartition name, long nowMs, bool isPrecaution = false)
    {
        Guid id = Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(nowMs));
        if (isPrecaution) id = Guid.Parse(id.ToString("N")[..^PrecautionDigits.Length] + PrecautionDigits);
        return Path.Combine(Store.Root, SegmentName.MarkedDirectory(name.Topic, name.Partition, id, SegmentName.StrayDirectorySuffix));
    }

    /// <summary>Takes over a directory at a <see cref="NewPath"/> once it is filled, and reports it.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="bytes">The size of its segments.</param>
    /// <param name="reason">A sentence that says what was given up and why, without its full stop.</param>
    internal void Add(string path, long bytes, string reason)
    {
        Insert(new Entry(path, TimeOf(path)!.Value, _retentionMs, bytes, Part: null));
        KeptLog.Kept(_environment.Logger, IsPrecaution(path) ? LogLevel.Information : LogLevel.Warning, reason, bytes, path, _retentionMs);
    }

    /// <summary>Takes over a directory that an earlier run kept; false when it is not one.</summary>
    internal bool TryResume(string path)
    {
        if (TimeOf(path) is null) return false;

        long bytes = 0;
        foreach (string name in Store.FileNames(path).Where(static name => SegmentName.TryParse(name, SegmentName.LogSuffix, out _)))
        {
            using ISegmentFile file = Store.OpenSegment(Path.Combine(path, name));
            bytes += file.FileLength;
        }

        Add(path, bytes, "A replica gave up records before this start");
        return true;
    }

    /// <summary>Takes over a part of a deleted topic whose description is written.</summary>
    internal void Add(DeletedPart part)
    {
        DescribeDeletedResponse.TopicData topic = part.Topic;
        long retentionMs = topic.DeadlineMs - topic.DeletedAtMs;
        Insert(new Entry(part.Path, topic.DeletedAtMs, retentionMs, part.Replica?.SizeBytes ?? 0, part));
        KeptLog.DeletedTopicKept(_environment.Logger, topic.Name, part.Path, retentionMs);
    }

    /// <summary>Takes over a part of a deleted topic that an earlier run kept; false when it is not one.</summary>
    internal bool TryResumeDeleted(string path)
    {
        DeletedPart? part = DeletedPart.Load(Store, path, out bool isDamaged);
        if (isDamaged) KeptLog.DescriptionDamaged(_environment.Logger, path);
        if (part is not null) Add(part);
        return part is not null;
    }

    /// <summary>Takes over the offsets of groups that an earlier run kept.</summary>
    internal void ResumeOffsets()
    {
        foreach (string name in Store.FileNames(Store.Root))
        {
            string path = Path.Combine(Store.Root, name);
            if (name.EndsWith(DeletedPart.OffsetsSuffix, StringComparison.Ordinal) && !TryResumeDeleted(path)) Store.Delete(path);
        }
    }

    /// <summary>Keeps the description of a deleted topic that has offsets of groups.</summary>
    internal void AddOffsets(DescribeDeletedResponse.TopicData topic)
    {
        string path = Path.Combine(Store.Root, $"{Guid.NewGuid():N}{DeletedPart.OffsetsSuffix}");
        DeletedPart.Write(Store, path, topic);
        Add(new DeletedPart(Store, path, topic));
    }

    /// <summary>Deletes all parts of a deleted topic now.</summary>
    internal void Discard(Uuid topicId)
    {
        while (TakeOldest(entry => entry.Part?.Topic.TopicId == topicId) is { } discarded) Delete(discarded);
        Store.SyncDirectory(Store.Root);
    }

    /// <summary>Deletes what has expired, and what takes space that the logs will soon need.</summary>
    internal void Tick(long nowMs)
    {
        while (TakeOldest(entry => nowMs - entry.KeptMs >= entry.RetentionMs) is { } expired)
        {
            Delete(expired);
            KeptLog.Expired(_environment.Logger, expired.Path, expired.Part is null ? "log.kept.retention.ms" : "delete.topic.keep.ms");
        }

        Entry[] entries;
        lock (_lock) entries = [.. _oldestFirst];
        if (entries.Length == 0) return;

        Free(_environment.Reserve.MissingBytes(0));
        if (Math.Abs(nowMs - _checkedMs) < CheckMs) return;

        _checkedMs = nowMs;
        HashSet<Entry> removed = [.. entries.Where(entry => !Store.DirectoryExists(entry.Path) && !Store.FileExists(entry.Path))];
        lock (_lock) _oldestFirst.RemoveAll(removed.Contains);
    }

    /// <summary>Makes room for a copy by deleting older directories; false, and nothing is deleted, when they are too small.</summary>
    internal bool TryMakeRoom(long bytes)
    {
        long missingBytes = _environment.Reserve.MissingBytes(bytes);
        lock (_lock)
        {
            if (missingBytes > _oldestFirst.Sum(static entry => entry.Bytes)) return false;
        }

        Free(missingBytes);
        return true;
    }

    private static bool IsPrecaution(string path) =>
        path.EndsWith(PrecautionDigits + SegmentName.StrayDirectorySuffix, StringComparison.Ordinal);

    private static long? TimeOf(string path)
    {
        if (!path.EndsWith(SegmentName.StrayDirectorySuffix, StringComparison.Ordinal)) return null;

        string id = path[(path.LastIndexOf('.') + 1)..^SegmentName.StrayDirectorySuffix.Length];
        return Guid.TryParseExact(id, "N", out Guid unique) && unique.Version == 7
            ? long.Parse(id.AsSpan(0, TimeDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) : null;
    }

    // The volume is not measured again in between, because some file systems free the space of a deleted file later.
    private void Free(long bytes)
    {
        while (bytes > 0 && TakeOldest(static _ => true) is { } oldest)
        {
            Delete(oldest);
            KeptLog.DeletedForRoom(_environment.Logger, oldest.Path);
            bytes -= oldest.Bytes;
        }
    }

    private void Insert(Entry entry)
    {
        lock (_lock) _oldestFirst.Insert(_oldestFirst.FindLastIndex(other => other.KeptMs <= entry.KeptMs) + 1, entry);
    }

    private void Delete(Entry entry)
    {
        if (entry.Part is { } part) part.Delete();
        else Store.DeleteDirectory(entry.Path);
    }

    private Entry? TakeOldest(Predicate<Entry> isDue)
    {
        lock (_lock)
        {
            int at = _oldestFirst.FindIndex(isDue);
            if (at < 0) return null;

            Entry oldest = _oldestFirst[at];
            _oldestFirst.RemoveAt(at);
            return oldest;
        }
    }

    private sealed record Entry(string Path, long KeptMs, long RetentionMs, long Bytes, DeletedPart? Part);
}
