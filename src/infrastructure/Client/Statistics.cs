namespace KafkaCompatBroker.Client;

/// <summary>The count, sum and maximum of measurements. Average and maximum of none are NaN, as in Apache Kafka's metrics.</summary>
public sealed class Samples
{
    public long Count { get; private set; }

    public double Sum { get; private set; }

    public double Max { get; private set; } = double.NaN;

    public double Average => Sum / Count;

    public void Add(double value)
    {
        if (Count++ == 0 || value > Max) Max = value;
        Sum += value;
    }
}

/// <summary>What a producer has sent so far. A batch that is retried counts each time.</summary>
public sealed class ProduceStatistics
{
    public Samples RequestLatencyMs { get; } = new();

    /// <summary>The record batches of each request, without the request's own fields.</summary>
    public Samples RequestBytes { get; } = new();

    public Samples RecordsPerRequest { get; } = new();

    public Samples ThrottleMs { get; } = new();

    public Samples BatchBytes { get; } = new();

    /// <summary>The size of each batch over its size before compression.</summary>
    public Samples CompressionRate { get; } = new();

    /// <summary>From the first record of a batch until the batch is sent.</summary>
    public Samples QueueMs { get; } = new();

    public Samples RecordBytes { get; } = new();

    public long RetriedRecords { get; internal set; }

    public long FailedRecords { get; internal set; }

    public long SplitBatches { get; internal set; }
}

/// <summary>What a consumer or a share consumer has fetched so far, with a sample for each response.</summary>
public sealed class FetchStatistics
{
    public Samples LatencyMs { get; } = new();

    public Samples ThrottleMs { get; } = new();

    public Samples Bytes { get; } = new();

    /// <summary>How far a partition's position was behind its high watermark after a fetch; none for share consumers.</summary>
    public Samples LagRecords { get; } = new();
}
