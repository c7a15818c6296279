using System.Collections.Concurrent;

namespace KafkaCompatBroker.Tiering;

/// <summary>The kinds of work on the remote store.</summary>
public enum RemoteOperation
{
    Copy,
    Fetch,
    Delete,

    /// <summary>A replica takes the epochs and producers of a remote segment; Kafka calls it building the auxiliary state.</summary>
    Restore,
}

/// <summary>The totals of one kind of work on one topic since the start.</summary>
public readonly record struct RemoteTraffic(long Requests, long Errors, long Bytes);

/// <summary>Counts the work on the remote store, for metrics. Thread-safe.</summary>
public sealed class TieringCounts
{
    private readonly ConcurrentDictionary<(string Topic, RemoteOperation Operation), RemoteTraffic> _counts = new();

    public IEnumerable<KeyValuePair<(string Topic, RemoteOperation Operation), RemoteTraffic>> All => _counts;

    internal void Add(string topic, RemoteOperation operation, int requests = 0, int errors = 0, long bytes = 0) => _counts.AddOrUpdate(
        (topic, operation),
        static (_, added) => added,
        static (_, sum, added) => new(sum.Requests + added.Requests, sum.Errors + added.Errors, sum.Bytes + added.Bytes),
        new RemoteTraffic(requests, errors, bytes));
}
