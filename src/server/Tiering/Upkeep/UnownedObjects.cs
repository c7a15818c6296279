using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>
/// Searches the store for segments of topics that the cluster does not have. The active broker with the lowest id does it. By default they
/// are only reported, because another cluster may use the same store. Runs must not overlap.
/// </summary>
internal sealed partial class UnownedObjects(TieringContext context, StoreMarker marker)
{
    // A broker that restarts every day must still search, but not while it starts.
    private const long FirstSearchMsMax = 10 * 60 * 1000;
    private const int NamedTopicsMax = 10;
    private const int DeletionsPerSearchMax = 100_000;

    private long _dueMs = context.MonotonicMs + Math.Min(context.Options.GarbageIntervalMs, FirstSearchMsMax);
    private HashSet<Uuid> _foundBefore = [];
    private long _bytes;

    /// <summary>What the last search of this broker found and left.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    private bool IsResponsible =>
        context.Host.Image.Brokers.Where(static broker => !broker.Value.IsFenced).Min(static broker => (int?)broker.Key)
        == context.Host.BrokerId;

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (context.Options.Garbage == GarbagePolicy.Off || context.MonotonicMs < _dueMs) return;
        Dictionary<Uuid, UnknownTopic> unknown = IsResponsible ? await SearchAsync(cancellation).WithoutHostPool() : [];

        // A topic with a recent object is in use: by another cluster, or by this one if the image is behind.
        long oldMs = context.WallClockMs - context.Options.GarbageIntervalMs;
        List<UnknownTopic> unowned = [];
        foreach (UnknownTopic topic in unknown.Values.Where(topic => topic.ModifiedMs <= oldMs))
        {
            if (context.Host.Image.Topic(topic.Id) is not null) continue;
            bool? hasThisPrefix = await context.Store.HasThisPrefixAsync(topic.Sample, cancellation).WithoutHostPool();
            if (hasThisPrefix != true) topic.Deletable.Clear();
            if (hasThisPrefix != false) unowned.Add(topic);
        }

        await DeleteAsync(unowned.FindAll(static topic => topic.Deletable.Count > 0), cancellation).WithoutHostPool();
        _foundBefore = [.. unowned.Select(static topic => topic.Id)];
        _dueMs = Deadlines.After(context.MonotonicMs, context.Options.GarbageIntervalMs);
        Volatile.Write(ref _bytes, unowned.Sum(static topic => topic.Bytes));
        UnknownTopic[] left = [.. unowned.Where(static topic => topic.Bytes > 0).OrderByDescending(static topic => topic.Bytes)];
        if (left.Length == 0) return;
        string largest = string.Join(", ", left.Take(NamedTopicsMax).Select(static topic => $"{topic.Name} ({topic.Id})"));
        Found(context.Logger, context.Store.Location, Bytes, left.Length, largest);
    }

    [LoggerMessage(2950, LogLevel.Warning, "{Store} has {Bytes} bytes of {Count} topics that this cluster does not have; see tier.garbage. "
        + "The largest: {Topics}")]
    private static partial void Found(ILogger logger, string store, long bytes, int count, string topics);

    [LoggerMessage(2951, LogLevel.Information, "Deleted {Count} remote segments of the unknown topic {Topic} ({TopicId})")]
    private static partial void Deleted(ILogger logger, int count, string topic, Uuid topicId);

    [LoggerMessage(2952, LogLevel.Warning, "tier.garbage=delete deletes nothing in {Store}: {Reason}")]
    private static partial void NotDeleted(ILogger logger, string store, string reason);

    private async Task DeleteAsync(List<UnknownTopic> topics, CancellationToken cancellation)
    {
        if (topics.Count == 0) return;
        if (await FindObstacleAsync(cancellation).WithoutHostPool() is { } reason)
        {
            NotDeleted(context.Logger, context.Store.Location, reason);
            return;
        }

        foreach (UnknownTopic topic in topics)
        {
            // The manifests show the prefix, so complete segments go last.
            foreach (StoredSegment segment in topic.Deletable.OrderBy(static segment => segment.IsComplete))
            {
                await context.Store.DeleteAsync(segment.Key, cancellation).WithoutHostPool();
                topic.Bytes -= segment.SizeBytes;
            }

            Deleted(context.Logger, topic.Deletable.Count, topic.Name, topic.Id);
        }
    }

    private async Task<string?> FindObstacleAsync(CancellationToken cancellation)
    {
        if (await context.Store.Markers.FindOtherAsync(context.Host.ClusterId, cancellation).WithoutHostPool() is { } other)
        {
            return $"another cluster uses the same prefix. If that cluster no longer exists, delete its marker {other}";
        }

        return await marker.TryConfirmAsync(mayBeNew: false, cancellation).WithoutHostPool()
            ? null : "this cluster has copied nothing to it, so it may be another's";
    }

    private async Task<Dictionary<Uuid, UnknownTopic>> SearchAsync(CancellationToken cancellation)
    {
        Dictionary<Uuid, UnknownTopic> unknown = [];
        int deletions = context.Options.Garbage == GarbagePolicy.Delete ? DeletionsPerSearchMax : 0;
        await foreach (StoredSegment segment in context.Store.ListAsync(cancellation).ConfigureAwait(false))
        {
            Uuid id = segment.Key.TopicId;
            if (context.Host.Image.Topic(id) is not null) continue;
            if (!unknown.TryGetValue(id, out UnknownTopic? topic)) unknown[id] = topic = new UnknownTopic(segment.Key.Topic, id);
            if (!topic.Sample.IsComplete) topic.Sample = segment;
            topic.Bytes += segment.SizeBytes;
            topic.ModifiedMs = Math.Max(topic.ModifiedMs, segment.ModifiedMs);
            if (_foundBefore.Contains(id) && deletions-- > 0) topic.Deletable.Add(segment);
        }

        return unknown;
    }

    private sealed record UnknownTopic(string Name, Uuid Id)
    {
        public long Bytes { get; set; }

        public long ModifiedMs { get; set; }

        /// <summary>A complete segment if there is one.</summary>
        public StoredSegment Sample { get; set; }

        public List<StoredSegment> Deletable { get; } = [];
    }
}
