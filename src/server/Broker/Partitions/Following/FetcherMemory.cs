using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Threading.Buffers;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>The memory for the responses that all replica fetchers of a broker receive. Clients cannot take it. Thread-safe.</summary>
/// <param name="isSizeGiven">Whether the operator has set <c>replica.fetch.response.max.bytes</c>.</param>
internal sealed class FetcherMemory(long bytesMax, bool isSizeGiven)
{
    // A leader sends its first batch in any case, and by default that may be this large.
    private const int FetchBytesMin = 1024 * 1024;

    // A part then stays below the size that a nearly full heap refuses.
    private const int PartsMin = 3;

    private readonly MemoryQueue _budget = new(new(bytesMax));
    private int _fetcherCount;

    /// <summary>Null until the broker has replicas.</summary>
    public StatePool? Pool { get; set; }

    public PooledFrame CreateFrame() => new(_budget);

    public void AddFetchers(int count) => Interlocked.Add(ref _fetcherCount, count);

    /// <summary>A fetcher asks only for its part, so that one with a slow leader or disk does not hold the memory of the others.</summary>
    public int Fit(int fetchBytes) => isSizeGiven
        ? fetchBytes : (int)Math.Min(fetchBytes, Math.Max(FetchBytesMin, _budget.LimitBytes / Math.Max(PartsMin, _fetcherCount)));
}
