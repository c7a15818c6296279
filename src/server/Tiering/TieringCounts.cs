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
    /// <summary>Stands for all deleted topics together.</summary>
    private const string Deleted = "";

    private readonly Dictionary<(string Topic, RemoteOperation Operation), RemoteTraffic> _counts = [];

    public KeyValuePair<(string Topic, RemoteOperation Operation), RemoteTraffic>[] All
    {
        get
        {
            lock (_counts) return [.. _counts];
        }
    }

    internal void Add(string topic, RemoteOperation operation, long requests = 0, long errors = 0, long bytes = 0)
    {
        lock (_counts)
        {
            RemoteTraffic sum = _counts.GetValueOrDefault((topic, operation));
            _counts[(topic, operation)] = new(sum.Requests + requests, sum.Errors + errors, sum.Bytes + bytes);
        }
    }

    /// <summary>Keeps the counts of deleted topics only as a sum, so that a new topic of the same name begins at zero.</summary>
    internal void MergeDeleted(Func<string, bool> exists)
    {
        lock (_counts)
        {
            foreach (((string topic, RemoteOperation operation), RemoteTraffic traffic) in All)
            {
                if (topic == Deleted || exists(topic)) continue;
                _counts.Remove((topic, operation));
                Add(Deleted, operation, traffic.Requests, traffic.Errors, traffic.Bytes);
            }
        }
    }
}
