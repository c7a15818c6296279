using KafkaCompatBroker.Coordination.Image;

namespace KafkaCompatBroker.WebConsole.Cluster;

/// <summary>Keeps a visitor's picture of the cluster, so that typing, sorting and paging ask the brokers nothing. Any thread.</summary>
internal sealed class ClusterWatch(ClusterLink link, IConsoleNode node)
{
    private const long FreshMs = 3_000;

    private readonly Lock _lock = new();
    private Task<ClusterPicture>? _looking;
    private volatile ClusterPicture? _last;
    private long _freshUntilMs;
    private object? _acls;
    private object? _topics;

    /// <summary>How old the records are at which groups stand.</summary>
    public RecordTimes Times { get; } = new(link);

    public Task<ClusterPicture> LookAsync()
    {
        lock (_lock)
        {
            MetadataImage image = node.Image;
            bool isFresh = node.NowMs < _freshUntilMs && _topics == image.TopicsById;
            if (_looking is { IsFaulted: false } known && _acls == image.Acls && (isFresh || !known.IsCompleted)) return known;
            (_acls, _topics, _freshUntilMs) = (image.Acls, image.TopicsById, node.NowMs + FreshMs);
            return _looking = Task.Run(
                async () => _last = new ClusterPicture(await Survey.TakeAsync(link, node.NowMs).ConfigureAwait(false), _last));
        }
    }

    /// <summary>The next look asks the brokers again.</summary>
    public void Outdate()
    {
        lock (_lock) _looking = null;
    }
}
