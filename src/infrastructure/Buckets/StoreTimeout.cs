using System.Diagnostics;

namespace KafkaCompatBroker.Buckets;

/// <summary>A timeout that stands still while a request waits for something else than the store, such as the copy quota.</summary>
public sealed class StoreTimeout : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly Lock _lock = new();
    private TimeSpan? _left;
    private long? _resumedAt;
    private bool _isDisposed;

    /// <param name="limit">Null for none.</param>
    /// <param name="cancellation">Cancels <see cref="Token"/> too.</param>
    public StoreTimeout(TimeSpan? limit, CancellationToken cancellation)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Token = _source.Token;
        Restart(limit);
    }

    public CancellationToken Token { get; }

    public void Restart(TimeSpan? limit)
    {
        lock (_lock)
        {
            _left = limit;
            _resumedAt = Stopwatch.GetTimestamp();
            if (!_isDisposed) _source.CancelAfter(limit ?? Timeout.InfiniteTimeSpan);
        }
    }

    public void Pause()
    {
        lock (_lock)
        {
            if (_resumedAt is not { } resumedAt || _isDisposed) return;
            _left -= Stopwatch.GetElapsedTime(resumedAt);
            _resumedAt = null;
            _source.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    public void Resume()
    {
        lock (_lock)
        {
            if (_resumedAt is null) Restart(_left < TimeSpan.Zero ? TimeSpan.Zero : _left);
        }
    }

    // A request that was given up may still report progress.
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _source.Dispose();
        }
    }
}
