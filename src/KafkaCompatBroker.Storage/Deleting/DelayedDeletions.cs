using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Producers;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Storage.Deleting;

/// <summary>
/// Segments pending deletion. They are renamed at once, so that a restart ignores them, and deleted after a delay that lets readers finish.
/// </summary>
internal sealed class DelayedDeletions
{
    public const int LargeSegmentBytes = 16 * 1024 * 1024;

    // As many as Kafka's background threads.
    private const int ThreadsMax = 10;

    private readonly Lock _lock = new();
    private readonly List<(long DueMs, Segment Segment)> _waiting = [];

    public void Schedule(Segment[] segments, ProducerLog producers, long dueMs)
    {
        Array.ForEach(segments, MarkOrDelete);
        producers.RemoveAt(segments.Select(segment => segment.BaseOffset));
        lock (_lock)
        {
            _waiting.AddRange(segments.Select(segment => (dueMs, segment)));
        }
    }

    /// <summary>
    /// Like <see cref="Schedule"/>, for segments replaced by one with the base offset of the first. That offset's producer snapshot is
    /// kept.
    /// </summary>
    public void ScheduleReplaced(Segment[] segments, ProducerLog producers, long dueMs)
    {
        Array.ForEach(segments, MarkOrDelete);
        producers.RemoveAt(segments.Skip(1).Select(segment => segment.BaseOffset));
        lock (_lock)
        {
            _waiting.AddRange(segments.Select(segment => (dueMs, segment)));
        }
    }

    /// <summary>Frees the names.</summary>
    public static void MarkNow(Segment[] segments)
    {
        foreach (Segment segment in segments)
        {
            segment.MarkDeleted();
        }
    }

    /// <summary>
    /// Deletes truncated data at once, because it must not be read any more. A reader that holds a file keeps it until it is done.
    /// </summary>
    public static void Drop(Segment[] segments, ProducerLog producers)
    {
        foreach (Segment segment in segments)
        {
            segment.DeleteFiles();
        }

        producers.RemoveAt(segments.Select(segment => segment.BaseOffset));
    }

    public bool AnyDue(long nowMs)
    {
        lock (_lock)
        {
            return _waiting.Exists(waiting => waiting.DueMs <= nowMs);
        }
    }

    /// <summary>Deletes the files that are due. Those that cannot be deleted for lack of space stay scheduled.</summary>
    public void Run(long nowMs)
    {
        (long DueMs, Segment Segment)[] due;
        lock (_lock)
        {
            due = [.. _waiting.Where(waiting => waiting.DueMs <= nowMs)];
        }

        if (due.Count(static deletion => deletion.Segment.SizeBytes >= LargeSegmentBytes) > 1) DeleteSideBySide(due);
        else Array.ForEach(due, Delete);
    }

    /// <summary>Closes the files that are still pending, so that their space is freed when they are deleted later.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _waiting.ForEach(waiting => waiting.Segment.Dispose());
        }
    }

    // To free the blocks of a large file takes many requests, each of which waits behind the writes of a busy device. One deletion at a
    // time would fall behind a quick log until the disk is full.
    private void DeleteSideBySide((long DueMs, Segment Segment)[] due)
    {
        // Segments that compaction has replaced in turn share the names of their files.
        Task[] deletions =
        [
            .. due.GroupBy(static deletion => deletion.Segment.BaseOffset).Select(same => new Task(() => Array.ForEach([.. same], Delete))),
        ];
        using (DiskThreads threads = new("delete segments", ThreadsMax))
        {
            foreach (Task deletion in deletions) threads.Start(() => deletion.RunSynchronously(TaskScheduler.Default));
        }

        Task.WhenAll(deletions).GetAwaiter().GetResult();
    }

    private void Delete((long DueMs, Segment Segment) deletion)
    {
        deletion.Segment.DeleteFiles();
        lock (_lock) _waiting.Remove(deletion);
    }

    // A longer name may need a block that a full disk does not have, just when the deletion would free space.
    private static void MarkOrDelete(Segment segment)
    {
        try
        {
            segment.MarkDeleted();
        }
        catch (DiskFullException)
        {
            segment.DeleteFiles();
        }
    }
}
