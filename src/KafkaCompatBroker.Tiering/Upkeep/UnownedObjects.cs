using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>The values of tier.garbage.</summary>
public enum GarbagePolicy
{
    Off,
    Report,
    Delete,
}

/// <summary>
/// Searches the store for segments of topics that the cluster does not have. The active broker with the lowest id does it. By default they
/// are only reported, because another cluster may use the same store. Runs must not overlap.
/// </summary>
internal sealed partial class UnownedObjects(TieringContext context)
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
        Dictionary<Uuid, UnknownTopic> unknown =
            IsResponsible ? await context.CallStoreAsync(SearchAsync, cancellation).ConfigureAwait(false) : [];

        // A topic with a recent object is in use: by another cluster, or by this one if the image is behind.
        long oldMs = context.NowMs - context.Options.GarbageIntervalMs;
        UnknownTopic[] unowned =
            [.. unknown.Values.Where(topic => topic.ModifiedMs <= oldMs && context.Host.Image.Topic(topic.Id) is null)];
        foreach (UnknownTopic topic in unowned.Where(static topic => topic.Deletable.Count > 0))
        {
            foreach (StoredSegment segment in topic.Deletable)
            {
                await context.CallStoreAsync(deadline => context.Store.DeleteAsync(segment.Key, deadline.Token), cancellation)
                    .ConfigureAwait(false);
                topic.Bytes -= segment.SizeBytes;
            }

            Deleted(context.Logger, topic.Deletable.Count, topic.Name, topic.Id);
        }

        _foundBefore = [.. unowned.Select(static topic => topic.Id)];
        _dueMs = context.MonotonicMs + context.Options.GarbageIntervalMs;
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

    private async Task<Dictionary<Uuid, UnknownTopic>> SearchAsync(CancellationTokenSource deadline)
    {
        Dictionary<Uuid, UnknownTopic> unknown = [];
        int deletions = context.Options.Garbage == GarbagePolicy.Delete ? DeletionsPerSearchMax : 0;
        await foreach (StoredSegment segment in context.Store.ListAsync(deadline.Token).ConfigureAwait(false))
        {
            deadline.CancelAfter(context.Options.StoreTimeout);
            Uuid id = segment.Key.TopicId;
            if (context.Host.Image.Topic(id) is not null) continue;
            if (!unknown.TryGetValue(id, out UnknownTopic? topic)) unknown[id] = topic = new UnknownTopic(segment.Key.Topic, id);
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

        public List<StoredSegment> Deletable { get; } = [];
    }
}
