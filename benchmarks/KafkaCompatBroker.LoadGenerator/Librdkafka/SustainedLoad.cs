using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>
/// A librdkafka producer at full speed. Latency is from the call that sends a record to its delivery report, so it includes the time in the
/// producer's queue.
/// </summary>
internal sealed class SustainedLoad(LoadOptions options)
{
    // One record in so many is timed, because a callback object for each would slow the client down.
    private const int TimedEvery = 16;

    private readonly LatencyHistogram _latency = new();
    private long _lastReport = Stopwatch.GetTimestamp();
    private long _longestGap;
    private string? _failure;

    public static LoadResult Run(LoadOptions options)
    {
        ProducerConfig config = new ProducerConfig { BootstrapServers = options.Bootstrap.ToString(), DeliveryReportFields = "none" }
            .With([.. options.ClientConfigs, .. options.Configs]);
        using IProducer<byte[]?, byte[]> producer = new ProducerBuilder<byte[]?, byte[]>(config).Build();
        byte[][] values = RecordValues.Create(options.RecordBytes);
        var partition = new TopicPartition(options.Topic, 0);
        long unmeasured = new SustainedLoad(options).Send(producer, partition, values, options.WarmupSeconds);

        (var window, var load) = (new CpuWindow(options), new SustainedLoad(options));
        long records = load.Send(producer, partition, values, options.Seconds);
        (double seconds, double? brokerCpuMs, double clientCpuMs) = window.End();
        return new LoadResult
        {
            Seconds = seconds,
            Requests = records,
            Records = records,
            Bytes = records * options.RecordBytes,
            Latency = load._latency,
            BrokerCpuMs = brokerCpuMs,
            ClientCpuMs = clientCpuMs,
            Extra = { ["sentRecords"] = unmeasured + records, ["longestGapMs"] = load._longestGap * 1000.0 / Stopwatch.Frequency },
        };
    }

    private long Send(IProducer<byte[]?, byte[]> producer, TopicPartition partition, byte[][] values, double seconds)
    {
        var message = new Message<byte[]?, byte[]>();
        long end = Stopwatch.GetTimestamp() + (long)(seconds * Stopwatch.Frequency);
        long count = 0;
        (long countMax, int keys) = (options.BytesTotal / options.RecordBytes, options.Keys);
        var random = new Random(1);
        while (Stopwatch.GetTimestamp() < end && count < countMax)
        {
            long sent = Stopwatch.GetTimestamp();
            for (int index = 0; index < TimedEvery; index++)
            {
                if (keys > 0) message.Key = BitConverter.GetBytes(random.NextInt64(keys));
                message.Value = values[count++ % values.Length];
                StreamLoad.Produce(producer, partition, message, index == 0 ? report => OnDelivery(report.Error, sent) : null);
            }
        }

        StreamLoad.Flush(producer);
        lock (_latency) return _failure is null ? count : throw new IOException(_failure);
    }

    private void OnDelivery(Error error, long sent)
    {
        lock (_latency)
        {
            long now = Stopwatch.GetTimestamp();
            _latency.Record(now - sent);
            _longestGap = Math.Max(_longestGap, now - _lastReport);
            _lastReport = now;
            if (error.IsError) _failure ??= error.Reason;
        }
    }
}
