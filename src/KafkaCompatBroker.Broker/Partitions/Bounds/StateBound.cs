using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>The bound on one kind of state that clients create on this broker. Thread-safe.</summary>
/// <param name="kind">In the plural, for messages and as the label of metrics.</param>
/// <param name="cure">How to get less of this state.</param>
public abstract partial class StateBound(string kind, string cure, long shareBytes, TimeProvider time, ILogger logger) : IStateBound
{
    // A client that has stopped is replaced after so many requests of others.
    private const int VotesMax = 100;

    private readonly Lock _lock = new();
    private readonly RepeatedFailures _warnings = new(time);
    private (string Id, string Host)? _client;
    private int _votes;
    private long _refusedCount;

    public string Kind => kind;

    public long ShareBytes => shareBytes;

    /// <summary>An estimate.</summary>
    public abstract long UsedBytes { get; }

    /// <summary>From here on, new state is refused.</summary>
    public virtual long LimitBytes => shareBytes;

    /// <summary>Whether four fifths are in use. From there on the doctor warns.</summary>
    public bool IsNear => UsedBytes * 5 >= LimitBytes * 4;

    public virtual bool IsExhausted => UsedBytes >= LimitBytes + shareBytes;

    public long RefusedCount => Volatile.Read(ref _refusedCount);

    public string? Admit(string clientId, string clientHost, long headroomBytes = 0)
    {
        Vote((clientId, clientHost.TrimStart('/')));
        if (UsedBytes < LimitBytes + headroomBytes) return null;
        Interlocked.Increment(ref _refusedCount);
        if (_warnings.ShouldLog(kind, "refused")) Refusing(logger, Describe(), PartitionCapacity.MoreMemory);
        return $"The broker's memory for {kind} is used up. {cure} {PartitionCapacity.MoreMemory}";
    }

    /// <summary>For operators: it names a client, which other clients must not learn.</summary>
    public string Describe() => $"{kind} take {UsedBytes * 100 / LimitBytes} % of {LimitBytes} bytes{DescribeSource()}. {cure}";

    protected virtual string DescribeSource()
    {
        lock (_lock) return _client is var (id, host) ? $"; recent ones come from client '{id}' at {host}" : "";
    }

    [LoggerMessage(295, LogLevel.Warning, "New state is refused, because {Usage} {Remedy}")]
    private static partial void Refusing(ILogger logger, string usage, string remedy);

    // Finds a client that sends most of the requests, without a table of clients. If there is none, it finds a recent one.
    private void Vote((string Id, string Host) client)
    {
        lock (_lock)
        {
            if (_votes == 0) _client = client;
            _votes = _client == client ? Math.Min(_votes + 1, VotesMax) : _votes - 1;
        }
    }
}
