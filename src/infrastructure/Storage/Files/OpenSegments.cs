using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// The segments of a process that hold a descriptor. Because of the open-file limit, the least recently used segment closes its descriptor
/// when there are too many, and reopens it on its next use. Locks are taken in the order segment, then this list; no thread waits for a
/// second segment. Thread-safe.
/// </summary>
internal sealed class OpenSegments(int most, TimeProvider? time = null, ILogger? logger = null)
{
    private const int MostMin = 16;
    private const int ShrunkMs = 60_000;

    private readonly Lock _gate = new();
    private readonly LinkedList<SegmentFile> _open = new();
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private int _shrunkMost;
    private long _sweptSecond;
    private long _shrunkUntilMs = long.MinValue;

    public ReadAheadPause ReadAheadPause { get; } = new(time ?? TimeProvider.System);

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

    /// <summary>
    /// A file gets the lowest free descriptor. From this number on, which is below that at which clients are refused, segments keep
    /// at most a quarter of their share.
    /// </summary>
    public long FirstReserved { get; init; } = long.MaxValue;

    /// <summary>Whether so many files are in use, as by responses that are not sent yet, that the limit cannot be kept.</summary>
    public bool IsOverLimit
    {
        get
        {
            // Asked for each partition of a fetch, so the usual answer takes no lock, and the list is seldom searched.
            if (_open.Count <= most) return false;

            long second = _time.MonotonicMs() / 1000;
            if (Interlocked.Exchange(ref _sweptSecond, second) != second) CloseDownTo(most, keep: null);
            return Count > most;
        }
    }

    private bool IsShrunk => _time.MonotonicMs() < Volatile.Read(ref _shrunkUntilMs);

    /// <summary>Half of what the process may have: the runtime, sockets and small files need some too.</summary>
    public static OpenSegments OfProcess(TimeProvider? time = null, ILogger? logger = null) =>
        new((int)Math.Clamp(NativeFile.OpenFilesMax() / 2, MostMin, int.MaxValue / 2), time, logger)
        {
            FirstReserved = NativeFile.OpenFilesMax() * 70 / 100,
        };

    /// <summary>
    /// Registers a segment that has just opened its file, and closes the descriptors of others when there are too many. Called under the
    /// segment's gate.
    /// </summary>
    public LinkedListNode<SegmentFile> Opened(SegmentFile segment, nint descriptor)
    {
        LinkedListNode<SegmentFile> node;
        lock (_gate)
        {
            node = _open.AddLast(segment);
        }

        if (descriptor >= FirstReserved) MakeRoom(segment);
        CloseDownTo(IsShrunk ? _shrunkMost : most, segment);
        return node;
    }

    /// <summary>Gives descriptors up for connections, unless segments have only a small part of their share.</summary>
    public void MakeRoom(SegmentFile? keep = null)
    {
        if (Count > most / 4) Shrink("the open-file limit is nearly reached", keep);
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
    /// Halves the open files when descriptors are short: the other users of the open-file limit need more than was left for
    /// them. The lower limit ends a minute after the last call.
    /// </summary>
    public void Shrink(string reason, SegmentFile? keep = null)
    {
        bool wasShrunk;
        lock (_gate)
        {
            wasShrunk = IsShrunk;
            _shrunkMost = Math.Min(most, Math.Max(MostMin, _open.Count / 2));
            Volatile.Write(ref _shrunkUntilMs, _time.MonotonicMs() + ShrunkMs);
        }

        if (!wasShrunk && logger is not null) StorageLog.Shortage(logger, reason);
        CloseDownTo(Count / 2, keep);
    }

    private void CloseDownTo(int most, SegmentFile? keep)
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
