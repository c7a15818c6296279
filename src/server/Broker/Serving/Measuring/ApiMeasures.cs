using System.Numerics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Broker.Serving.Measuring;

/// <summary>
/// The metrics of one API: counts of all requests by version and by error, and the durations of sampled requests. Counters are striped by
/// thread to avoid cache-line contention. Thread-safe.
/// </summary>
/// <param name="name">The request name in Apache Kafka's metrics.</param>
/// <param name="highestVersion">Highest version of the API.</param>
internal sealed class ApiMeasures(string name, int highestVersion) : IErrorCounts
{
    private const int Stages = (int)RequestStage.Throttle + 1;
    private const int CountsPerCacheLine = 8;
    private static readonly int Places = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(16, Environment.ProcessorCount));

    private readonly int _placeLength = PlaceLength(highestVersion);
    private readonly long[] _byVersion = new long[Places * PlaceLength(highestVersion)];
    private readonly long[] _withoutError = new long[Places * CountsPerCacheLine];
    private readonly Dictionary<ErrorCode, long> _errors = [];
    private readonly RecentDurations[] _durations = Enumerable.Range(0, Stages).ToArray(static _ => new RecentDurations());
    private readonly Lock _gate = new();

    public string Name => name;

    /// <summary>The total times of the requests since startup.</summary>
    public DurationBuckets Totals { get; } = new();

    /// <summary>How many requests there were in each version.</summary>
    public long[] ByVersion
    {
        get
        {
            long[] sums = new long[highestVersion + 1];
            for (int place = 0; place < Places; place++)
            {
                for (int version = 0; version < sums.Length; version++)
                {
                    sums[version] += Interlocked.Read(ref _byVersion[(place * _placeLength) + version]);
                }
            }

            return sums;
        }
    }

    /// <summary>How often each error occurred in responses; <see cref="ErrorCode.None"/> counts successes.</summary>
    public IReadOnlyDictionary<ErrorCode, long> Errors
    {
        get
        {
            long none = 0;
            for (int place = 0; place < Places; place++) none += Interlocked.Read(ref _withoutError[place * CountsPerCacheLine]);
            lock (_gate) return new Dictionary<ErrorCode, long>(_errors) { [ErrorCode.None] = none };
        }
    }

    public RecentDurations this[RequestStage stage] => _durations[(int)stage];

    /// <summary>Counts a completed request, with or without a response.</summary>
    public void Count(short version, IMessage? response)
    {
        int place = Environment.CurrentManagedThreadId & (Places - 1);
        Interlocked.Increment(ref _byVersion[(place * _placeLength) + version]);
        int none = response is IErrorResponse errors ? errors.CountErrors(this) : 1;
        if (none > 0) Interlocked.Add(ref _withoutError[place * CountsPerCacheLine], none);
    }

    public void Add(ErrorCode code, string? message)
    {
        lock (_gate) _errors[code] = _errors.GetValueOrDefault(code) + 1;
    }

    /// <summary>Records the times of a sampled request, weighted by the number of requests it represents.</summary>
    public void Add(RequestTiming timing, int weight)
    {
        long span = RecentDurations.CurrentSpan;
        for (int stage = 0; stage < Stages; stage++) _durations[stage].Add(span, timing[(RequestStage)stage], weight);
        Totals.Add(timing[RequestStage.Total], weight);
    }

    private static int PlaceLength(int highestVersion) => (highestVersion + CountsPerCacheLine) / CountsPerCacheLine * CountsPerCacheLine;
}
