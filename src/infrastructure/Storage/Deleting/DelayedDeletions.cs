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
    private readonly Lock _lock = new();
    private readonly List<(long DueMs, Segment Segment)> _waiting = [];

    public void Schedule(Segment[] segments, long dueMs)
    {
        Array.ForEach(segments, MarkOrDelete);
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

    public bool AnyDue(long wallClockMs)
    {
        lock (_lock)
        {
            return _waiting.Exists(waiting => waiting.DueMs <= wallClockMs);
        }
    }

    /// <summary>Deletes the files that are due. Those that cannot be deleted for lack of space stay scheduled.</summary>
    public void Run(SegmentRemover remover, long wallClockMs)
    {
        (long DueMs, Segment Segment)[] due;
        lock (_lock)
        {
            due = [.. _waiting.Where(waiting => waiting.DueMs <= wallClockMs)];
        }

        foreach ((long DueMs, Segment Segment) deletion in due)
        {
            remover.Delete(deletion.Segment);
            lock (_lock)
            {
                _waiting.Remove(deletion);
            }
        }
    }

    /// <summary>Closes the files that are still pending, so that their space is freed when they are deleted later.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _waiting.ForEach(waiting => waiting.Segment.Dispose());
        }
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
