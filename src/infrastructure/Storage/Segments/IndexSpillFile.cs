using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>
/// The file behind one <see cref="IndexEntries{TEntry}"/>. It is opened only for a read, and never mapped, so it may be truncated under its
/// readers. The segment's lock guards its name.
/// </summary>
internal sealed class IndexSpillFile(Segment segment, string suffix) : IDisposable
{
    private volatile ISegmentFile? _file;
    private string? _temporaryPath;
    private bool _isDisposed;

    private string Path => _temporaryPath ?? segment.PathOf(suffix);

    /// <summary>Leaves the segment's file alone until <see cref="TakeRealName"/>. Every start, also Kafka's, deletes the other.</summary>
    public void UseTemporaryName() => _temporaryPath ??= $"{Path}.{Guid.NewGuid():N}{SegmentName.DeletedSuffix}";

    public void TakeRealName()
    {
        if (_temporaryPath is null) return;

        Close();
        segment.Store.Rename(_temporaryPath, segment.PathOf(suffix));
        _temporaryPath = null;
    }

    /// <summary>Afterwards the file ends where the bytes end.</summary>
    public void WriteFrom(long position, ReadOnlySpan<byte> bytes)
    {
        lock (segment.Gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed || segment.IsClosed, this);
            segment.Store.WriteFrom(Path, position, bytes);
        }
    }

    /// <summary>False if the file cannot be read, or only by waiting and <paramref name="onlyCached"/> forbids that.</summary>
    public bool TryRead(int position, Span<byte> destination, bool onlyCached)
    {
        try
        {
            if (onlyCached) return _file?.TryReadCached(position, destination) == true;
            if (_file?.ReadInto(position, destination) == destination.Length) return true;

            // Nothing closes or renames the file meanwhile.
            lock (segment.Gate)
            {
                if (_isDisposed || segment.IsClosed || !segment.Store.FileExists(Path)) return false;
                return (_file ??= segment.Store.OpenSegment(Path)).ReadInto(position, destination) == destination.Length;
            }
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // A bad sector in an index must not make the records unreadable.
            return false;
        }
    }

    public void Close()
    {
        ISegmentFile? open = _file;
        _file = null;
        open?.Dispose();
    }

    public void Dispose()
    {
        _isDisposed = true;
        Close();
        try
        {
            if (_temporaryPath is { } path) segment.Store.Delete(path);
            _temporaryPath = null;
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            // The next start deletes it.
        }
    }
}
