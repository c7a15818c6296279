using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Caches a session's overview of the cluster, so that typing, sorting and paging send no requests. Thread-safe.</summary>
internal sealed class OverviewCache(ClusterLink link, IConsoleNode node, SnapshotPool pool) : ISnapshotHolder
{
    private const long FreshMs = 3_000;

    private readonly Lock _lock = new();
    private Task<ClusterOverview>? _current;
    private volatile ClusterOverview? _last;
    private volatile bool _isClosed;
    private long _usedAtMs;
    private long _freshUntilMs;
    private object? _acls;
    private object? _topics;

    /// <summary>The timestamps of the records at the groups' committed offsets.</summary>
    public RecordTimes Times { get; } = new(link);

    public FindingTimes FindingTimes { get; } = new();

    public long UsedAtMs => Volatile.Read(ref _usedAtMs);

    public Task<ClusterOverview> GetOverviewAsync()
    {
        Volatile.Write(ref _usedAtMs, node.MonotonicMs);
        return FindOrTakeAsync();
    }

    /// <summary>Continues the history, unless the pool has dropped it.</summary>
    public void Refresh()
    {
        if (_last is not null) FindOrTakeAsync().IgnoreFailure();
    }

    /// <summary>The next call takes a new snapshot.</summary>
    public void Invalidate()
    {
        lock (_lock) _current = null;
    }

    public void Drop()
    {
        lock (_lock) (_current, _last) = (null, null);
    }

    /// <summary>The session has ended, so its snapshot no longer counts.</summary>
    public void Close()
    {
        _isClosed = true;
        pool.Forget(this);
    }

    private Task<ClusterOverview> FindOrTakeAsync()
    {
        lock (_lock)
        {
            MetadataImage image = node.Image;
            bool isFresh = node.MonotonicMs < _freshUntilMs && _topics == image.TopicsById;
            if (_current is { IsFaulted: false } known && _acls == image.Acls && (isFresh || !known.IsCompleted)) return known;
            _acls = image.Acls;
            _topics = image.TopicsById;
            _freshUntilMs = node.MonotonicMs + FreshMs;
            return _current = Workers.Run(() => TakeAsync(image));
        }
    }

    private async Task<ClusterOverview> TakeAsync(MetadataImage image)
    {
        using AsyncGate.Pass pass = await pool.EnterAsync().WithoutHostPool();
        ClusterSnapshot snapshot = await ClusterSnapshot.TakeAsync(link, node.WallClockMs, image, _last?.Snapshot).WithoutHostPool();
        ClusterOverview overview = new(snapshot, _last);
        _last = overview;
        pool.Keep(this, overview.EstimateBytes());
        if (_isClosed) pool.Forget(this);
        return overview;
    }
}
