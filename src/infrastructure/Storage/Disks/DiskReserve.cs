using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Storage.Disks;

/// <summary>
/// Reserves the last free bytes of a log directory's volume for recovering from a full disk: deleting a topic or shortening its retention
/// needs a metadata log that can grow. No file holds the space; writes are refused before they take it. Thread-safe.
/// </summary>
/// <param name="store">The log directory.</param>
/// <param name="configuredBytes">log.dir.reserve.bytes; null for the default, which depends on the volume.</param>
/// <param name="logger">Gets a line when producers are stopped, and when they go on.</param>
public sealed class DiskReserve(IFileStore store, long? configuredBytes, ILogger logger)
{
    /// <summary>The error message that a producer receives with KAFKA_STORAGE_ERROR.</summary>
    internal const string RefusalMessage = "The broker's disk is full. Records are accepted again when space has been freed.";

    // Room for the metadata log to grow, but at most 2% of a small volume.
    private const long DefaultBytesMax = 256L * 1024 * 1024;
    private const int DefaultShareOfVolume = 50;
    private const int MeasurementsPerReserve = 8;

    // A small write may take a whole block.
    private const int BlockBytes = 4096;

    // Far from the reserve, the blocks that XFS has set aside decide nothing, and measuring them costs a call for each growing file.
    private const long SetAsideIntervalMs = 10_000;

    private readonly Lock _lock = new();
    private readonly FreeSpaceTrend _trend = new();
    private long _unmeasuredBytesLeft;
    private long _bytes;
    private long _resumeAtFreeBytes;
    private long _setAsideBytes;
    private long _setAsideWallClockMs;
    private volatile bool _isReached;

    /// <summary>The size of the reserve; 0 when there is none, or before the volume was measured.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether records of producers and followers are refused.</summary>
    public bool IsReached => _isReached;

    /// <summary>When the reserve is reached if free space shrinks as it did in the last hour; null when it did not shrink.</summary>
    public TimeSpan? TimeLeft => _isReached ? TimeSpan.Zero : _trend.TimeUntil(Bytes);

    /// <summary>The size of the volume and what can still be written to it; null when the system does not say.</summary>
    public DiskSpace? Space()
    {
        if (store.Space() is not { TotalBytes: > 0 } space) return null;

        long freeBytes = space.FreeBytes;
        if (freeBytes < NearBytes(space))
        {
            // XFS may give blocks back meanwhile, which must not be missed by both measurements.
            long earlierBytes = Interlocked.Exchange(ref _setAsideBytes, store.SetAsideBytes());
            if (earlierBytes > 0) freeBytes = Math.Max(freeBytes, store.Space()?.FreeBytes ?? 0);
        }

        return space with { FreeBytes = Math.Min(freeBytes + Volatile.Read(ref _setAsideBytes), space.TotalBytes) };
    }

    /// <summary>Admits an append to a log. Nearly always this costs a subtraction and no system call.</summary>
    /// <exception cref="DiskFullException">The append would take space that is kept for others.</exception>
    internal void AdmitAppend(TopicPartition log, int bytes, bool isMarker)
    {
        if (!IsCovered(bytes) && log != MetadataTopic.Partition)
        {
            Admit(isMarker || TopicName.IsInternal(log.Topic) ? Writer.Coordinator : Writer.Producer, bytes);
        }
    }

    /// <summary>Admits a write of the cleaner, whose copy of a segment takes space before the original frees any.</summary>
    /// <exception cref="DiskFullException">Half of the reserve is used.</exception>
    internal void AdmitCompaction(int bytes)
    {
        if (!IsCovered(bytes))
        {
            Admit(Writer.Cleaner, bytes);
        }
    }

    /// <summary>Measures the volume, about once a second: others write to it too, and only this lets producers go on.</summary>
    internal void Tick(long wallClockMs)
    {
        if (Math.Abs(wallClockMs - _setAsideWallClockMs) >= SetAsideIntervalMs)
        {
            _setAsideWallClockMs = wallClockMs;
            Volatile.Write(ref _setAsideBytes, store.SetAsideBytes());
        }

        lock (_lock)
        {
            if (Measure() is not { } freeBytes) return;
            _trend.Add(wallClockMs, freeBytes);
            if (_isReached && freeBytes >= _resumeAtFreeBytes)
            {
                _isReached = false;
                DiskReserveLog.Left(logger, store.Root, freeBytes);
            }

            Settle(freeBytes, wantedBytes: 0);
        }
    }

    /// <summary>
    /// How many bytes must be freed so that, after <paramref name="wantedBytes"/> more are written, the volume is not near its reserve.
    /// Near is the level at which producers go on, plus the default reserve for what they write until the next measurement.
    /// </summary>
    internal long MissingBytes(long wantedBytes) => Math.Max(0, (wantedBytes - BytesUntilNear()) ?? 0);

    /// <summary>How much can be written before the volume is near its reserve; null if its size is not known.</summary>
    public long? SpareBytes() => BytesUntilNear() is { } bytes ? Math.Max(0, bytes) : null;

    private long? BytesUntilNear() => Space() is { } space ? space.FreeBytes - NearBytes(space) : null;

    private long NearBytes(DiskSpace space) =>
        (2 * Math.Min(configuredBytes ?? DefaultBytes(space), space.TotalBytes)) + DefaultBytes(space);

    private static long DefaultBytes(DiskSpace space) => Math.Min(DefaultBytesMax, space.TotalBytes / DefaultShareOfVolume);

    private bool IsCovered(int bytes) => Interlocked.Add(ref _unmeasuredBytesLeft, -(bytes + (long)BlockBytes)) >= 0;

    private void Admit(Writer writer, int bytes)
    {
        if (writer == Writer.Producer && _isReached) throw Refusal();
        lock (_lock)
        {
            if (Measure() is not { } freeBytes || Bytes == 0) return;

            // The last quarter is for the metadata log only, so that offset commits cannot make it impossible to free space.
            long floorBytes = writer switch { Writer.Producer => Bytes, Writer.Cleaner => Bytes / 2, _ => Bytes / 4 };
            Settle(freeBytes, writer == Writer.Producer ? bytes : 0);
            if (freeBytes - bytes < floorBytes) throw Refusal();
            Interlocked.Add(ref _unmeasuredBytesLeft, -bytes);
        }
    }

    // Null where there is nothing to keep: the volume has no known size.
    private long? Measure()
    {
        if (Space() is not { } space)
        {
            _isReached = false;
            Volatile.Write(ref _unmeasuredBytesLeft, DefaultBytesMax);
            return null;
        }

        Volatile.Write(ref _bytes, configuredBytes ?? DefaultBytes(space));
        return space.FreeBytes;
    }

    private void Settle(long freeBytes, int wantedBytes)
    {
        if (!_isReached && Bytes > 0 && freeBytes - wantedBytes < Bytes)
        {
            // On a small volume one batch may be larger than the reserve; going on without room for it would only stop again.
            _resumeAtFreeBytes = Bytes + Math.Max(Bytes, wantedBytes);
            _isReached = true;
            DiskReserveLog.Reached(logger, store.Root, freeBytes, Bytes, _resumeAtFreeBytes);
        }

        long allowedBytes = Bytes == 0 ? DefaultBytesMax : Math.Min(Bytes / MeasurementsPerReserve, freeBytes - Bytes);
        Volatile.Write(ref _unmeasuredBytesLeft, _isReached ? 0 : allowedBytes);
    }

    private DiskFullException Refusal() => new(store.Root);

    private enum Writer
    {
        Producer,
        Cleaner,
        Coordinator,
    }
}
