using System.Diagnostics;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>Consumers that each read the whole topic.</summary>
internal sealed class ConsumerSet(LoadOptions options, long? endOffset)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly CheckingConsumer[] _consumers =
        [.. Enumerable.Range(0, options.Consumers).Select(number => new CheckingConsumer(options, number, endOffset))];

    public long Records => _consumers.Sum(static consumer => consumer.Records);

    public void MeasureLatencyFrom(long ticks)
    {
        foreach (CheckingConsumer consumer in _consumers) consumer.MeasureLatencyFrom(ticks);
    }

    /// <exception cref="IOException">A consumer failed or did not get the records in time.</exception>
    public void WaitUntilEachHas(long records)
    {
        long start = Stopwatch.GetTimestamp();
        while (_consumers.FirstOrDefault(consumer => consumer.Records < records) is { } behind)
        {
            ThrowIfFailed();
            if (Stopwatch.GetElapsedTime(start) > Timeout) throw new IOException($"a consumer got {behind.Records} of {records} records");
            Thread.Sleep(1);
        }
    }

    /// <summary>Stops the consumers and returns their latencies.</summary>
    /// <exception cref="IOException">A consumer failed.</exception>
    public LatencyHistogram Finish()
    {
        var latency = new LatencyHistogram();
        foreach (CheckingConsumer consumer in _consumers) consumer.Stop();
        foreach (CheckingConsumer consumer in _consumers)
        {
            consumer.Join();
            latency.Add(consumer.Latency);
        }

        ThrowIfFailed();
        return latency;
    }

    private void ThrowIfFailed()
    {
        if (_consumers.FirstOrDefault(static consumer => consumer.Failure is not null) is { } failed) throw new IOException(failed.Failure);
    }
}
