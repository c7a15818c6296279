namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The segments of a process that hold a descriptor. Because of the open-file limit, the least recently used segment closes its descriptor
/// when there are too many, and reopens it on its next use. Locks are taken in the order segment, then this list; no thread waits for a
/// second segment. Thread-safe.
/// </summary>
internal sealed class OpenSegments(int most)
{
    private const int MostMin = 16;

    private readonly Lock _gate = new();
    private readonly LinkedList<SegmentFile> _open = new();
    private int _most = most;

    /// <summary>How many there are now.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _open.Count;
            }
        }
    }

    /// <summary>Half of what the process may have: the runtime, sockets and small files need some too.</summary>
    public static OpenSegments OfProcess() => new((int)Math.Clamp(NativeFile.OpenFilesMax() / 2, MostMin, int.MaxValue / 2));

    /// <summary>
    /// Registers a segment that has just opened its file, and closes the descriptors of others when there are too many. Called under the
    /// segment's gate.
    /// </summary>
    public LinkedListNode<SegmentFile> Opened(SegmentFile segment)
    {
        LinkedListNode<SegmentFile> node;
        lock (_gate)
        {
            node = _open.AddLast(segment);
        }

        CloseDownTo(Volatile.Read(ref _most), segment);
        return node;
    }

    /// <summary>The segment closed its file. Called under the segment's gate.</summary>
    public void Closed(LinkedListNode<SegmentFile> node)
    {
        lock (_gate)
        {
            _open.Remove(node);
        }
    }

    /// <summary>
    /// Lowers the limit after the system refused a descriptor: the other users of the open-file limit need more than was left for them.
    /// </summary>
    public void Shrink(SegmentFile keep)
    {
        int fewer = Math.Max(MostMin, Count / 2);
        Volatile.Write(ref _most, Math.Min(Volatile.Read(ref _most), fewer));
        CloseDownTo(fewer, keep);
    }

    private void CloseDownTo(int most, SegmentFile keep)
    {
        // Each segment is visited at most twice: the first visit clears its used flag.
        for (int looks = 2 * Count; looks > 0 && TakeOldest(most) is { } oldest; looks--)
        {
            if (oldest != keep && !oldest.TakeUsed())
            {
                _ = oldest.TryCloseDescriptor();
            }
        }
    }

    // Moves the oldest to the end of the list; it is removed when it closes its file.
    private SegmentFile? TakeOldest(int most)
    {
        lock (_gate)
        {
            if (_open.Count <= most || _open.First is not { } oldest)
            {
                return null;
            }

            _open.Remove(oldest);
            _open.AddLast(oldest);
            return oldest.Value;
        }
    }
}
