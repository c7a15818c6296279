using System.Collections.Concurrent;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Metadata;
using KafkaCompatBroker.Tiering.Reading;
using KafkaCompatBroker.Tiering.Upkeep;

namespace KafkaCompatBroker.Tiering;

/// <summary>The tiered storage of one broker (KIP-405). One timer starts the background work that is due. Thread-safe.</summary>
public sealed class TieredStorage : IAsyncDisposable
{
    private const long TickMsMax = 250;

    private readonly TieringContext _context;
    private readonly CancellationTokenSource _stopping = new();
    private readonly UpkeepServices _services;
    private readonly DownloadCache _cache;
    private readonly DeletedTopics _deletedTopics;
    private readonly TieringTask _topicMarking;
    private readonly TieringTask _topicDeletion;
    private readonly UnownedObjects _unowned;
    private readonly TieringTask _unownedSearch;
    private readonly ConcurrentDictionary<IHostedReplica, TieredPartition> _partitions = new();
    private readonly RepeatedWork _rounds;
    private TieredPartition[] _inOrder = [];
    private long _refreshDueMs;
    private int _hasChanged = 1;

    /// <param name="context">The dependencies.</param>
    /// <param name="checkpoints">The directory for the checkpoints of the remote log metadata.</param>
    public TieredStorage(TieringContext context, LogDirectory checkpoints)
    {
        _context = context;
        RemoteMetadata metadata = new(context, checkpoints);
        _cache = new DownloadCache(context, _stopping.Token);
        Reads = new RemoteReads(context, metadata, _cache);
        StoreMarker marker = new(context, metadata);
        _services = new UpkeepServices(context, metadata, marker, new LogRestore(context, metadata, marker, _stopping.Token));
        _deletedTopics = new DeletedTopics(_services);
        TopicPartition all = new(RemoteLogRecords.Topic, 0);
        _topicDeletion = new(context, "delete the remote segments of deleted topics", all, _deletedTopics.RunAsync);
        _topicMarking = new(context, "record the deletion of tiered topics", all, token => _deletedTopics.MarkAsync(DeleteMarked, token));
        _unowned = new UnownedObjects(context, marker);
        _unownedSearch = new(context, "search for objects of unknown topics", all, _unowned.RunAsync);
        TimeSpan tick = TimeSpan.FromMilliseconds(Math.Min(context.Options.IntervalMs, TickMsMax));
        _rounds = RepeatedWork.Every(
            new("tiered storage", failing: context.Failing), tick, Tick,
            cause => TieringLog.Unexpected(context.Logger, cause, "start tasks", all), context.Time, context.Run);
    }

    public RemoteReads Reads { get; }

    public LogRestore Restore => _services.Restore;

    public TieringCounts Counts => _context.Counts;

    /// <summary>The size of the objects of unknown topics, if this broker is the one that searches for them.</summary>
    public long UnownedBytes => _unowned.Bytes;

    /// <summary>The tiered replicas of this broker.</summary>
    public IEnumerable<TieredPartitionReport> Report() =>
        _partitions.Values.Select(static partition => partition.Report()).OfType<TieredPartitionReport>();

    /// <summary>The remote segments whose timestamps hold back the retention of partitions that this broker leads.</summary>
    public IEnumerable<(TopicPartition Partition, FutureSegment Segment)> FindFutureSegments() =>
        from partition in _partitions.Values
        let segment = partition.FutureSegment
        where segment is not null
        select (partition.Name, segment);

    /// <summary>The remote size of any partition of the cluster; null if its metadata cannot be read within two seconds.</summary>
    public async Task<long?> FindRemoteBytesAsync(TopicIdPartition id)
    {
        try
        {
            if (_services.Metadata.Find(id) is not { } feed) return null;
            await feed.CatchUpAsync(_stopping.Token).WaitAsync(TimeSpan.FromSeconds(2), _context.Time).WithoutHostPool();
            return feed.Query(id, static segments => segments.CopiedBytes);
        }
        catch (Exception cause) when (cause is OperationCanceledException || TieringContext.IsExpected(cause))
        {
            return null;
        }
    }

    /// <summary>
    /// The partitions with remote segments, of those whose metadata this broker leads; null if that cannot be read within ten seconds.
    /// </summary>
    public async Task<List<TopicPartition>?> FindStoredAsync()
    {
        try
        {
            MetadataFeed[] feeds = [.. _services.Metadata.Led()];
            await Task.WhenAll(feeds.Select(feed => feed.CatchUpAsync(_stopping.Token)))
                .WaitAsync(TimeSpan.FromSeconds(10), _context.Time).WithoutHostPool();
            return [.. feeds.SelectMany(static feed => feed.FindStored())];
        }
        catch (Exception cause) when (cause is OperationCanceledException || TieringContext.IsExpected(cause))
        {
            return null;
        }
    }

    /// <summary>Call it once when the replicas are open, and then after each change of the metadata. It does not block.</summary>
    public void MetadataChanged(MetadataChanges changes)
    {
        if (changes is { DeletedTopics.Count: > 0, IsSnapshot: false })
        {
            foreach (TopicImage topic in changes.DeletedTopics.Values) _deletedTopics.Add(topic);
            _topicMarking.Request();
        }

        Volatile.Write(ref _hasChanged, 1);
        _rounds.Hurry();
        _rounds.Start();
    }

    /// <summary>Ends all work without waiting for the store. The next leader repeats or removes what was interrupted.</summary>
    public async ValueTask DisposeAsync()
    {
        await _rounds.StopAsync().WithoutHostPool();
        _stopping.Cancel();
        TieringTask[] tasks = [_topicMarking, _topicDeletion, _unownedSearch];
        Array.ForEach(tasks, static task => task.Cancel());
        await Task.WhenAll([.. tasks.Select(static task => task.Running), .. _inOrder.Select(static each => each.StopAsync())])
            .WithoutHostPool();

        // The work may end on a thread of a log directory, which must not be the one that closes the directory.
        await Workers.Switch();
    }

    private void DeleteMarked()
    {
        _topicDeletion.Request();
        _rounds.Hurry();
    }

    private void Tick()
    {
        // A broker that is starting or stopping would only find metadata partitions without a leader.
        if (!_context.Host.Image.IsActive(_context.Host.BrokerId)) return;
        if (Interlocked.Exchange(ref _hasChanged, 0) == 1 || _context.MonotonicMs >= _refreshDueMs) Refresh();
        foreach (TieredPartition partition in _inOrder) partition.Tick();
        _topicMarking.StartIfDue();
        _topicDeletion.StartIfDue();
        _unownedSearch.StartIfDue();
    }

    // Also runs without a change of the metadata, for replicas that could not be opened at first.
    private void Refresh()
    {
        const long RefreshMs = 5_000;
        _refreshDueMs = _context.MonotonicMs + Math.Min(_context.Options.IntervalMs, RefreshMs);
        IHostedReplica[] replicas = [.. _context.Host.TieredReplicas];
        foreach (IHostedReplica gone in _partitions.Keys.Except(replicas).OrderBy(static replica => replica.Log.TopicPartition.Partition))
        {
            if (_partitions.TryRemove(gone, out TieredPartition? partition)) partition.StopAsync().IgnoreFailure();
        }

        _inOrder = replicas.ToArray(replica => _partitions.GetOrAdd(replica, added => new TieredPartition(_services, added)));
        _cache.DropIdle();
        Counts.MergeDeleted(topic => _context.Host.Image.Topic(topic) is not null);
    }
}
