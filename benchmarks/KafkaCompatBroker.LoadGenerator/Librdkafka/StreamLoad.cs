using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>
/// A librdkafka producer at a fixed rate, and consumers that follow it. Each record carries the time at which it was due, so a record that
/// waits behind a late one counts as late. The topic must be empty.
/// </summary>
internal static class StreamLoad
{
    // At higher rates the records of one step are sent together, because a sleep for each would cost more than the record.
    private const int StepsPerSecond = 2_000;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(60);

    public static LoadResult Run(LoadOptions options)
    {
        // The caller counts the records in the log, which proves more than delivery reports and costs the client nothing.
        var config = new ProducerConfig { BootstrapServers = options.Bootstrap.ToString(), EnableDeliveryReports = false };
        foreach (var property in options.Configs.Select(TopicSetup.Config)) config.Set(property.Name, property.Value);
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        var consumers = new ConsumerSet(options, endOffset: null);
        byte[][] values = RecordValues.Create(options.RecordBytes);

        long unmeasured = Send(producer, options, values, seconds: 0);
        consumers.WaitUntilEachHas(unmeasured);
        unmeasured += Send(producer, options, values, options.WarmupSeconds);
        consumers.WaitUntilEachHas(unmeasured);

        var window = new CpuWindow(options);
        consumers.MeasureLatencyFrom(Stopwatch.GetTimestamp());
        long records = Send(producer, options, values, options.Seconds);
        consumers.WaitUntilEachHas(unmeasured + records);
        (double seconds, double? brokerCpuMs, double clientCpuMs) = window.End();

        return new LoadResult
        {
            Seconds = seconds,
            Requests = records,
            Records = records,
            Bytes = records * options.RecordBytes * Math.Max(1, options.Consumers),
            Latency = consumers.Finish(),
            BrokerCpuMs = brokerCpuMs,
            ClientCpuMs = clientCpuMs,
            Extra = { ["sentRecords"] = unmeasured + records },
        };
    }

    /// <summary>Sends at least one record, waits for the acknowledgements, and returns the number of records.</summary>
    private static long Send(IProducer<Null, byte[]> producer, LoadOptions options, byte[][] values, double seconds)
    {
        (int rate, var partition, var message) = (options.Rate, new TopicPartition(options.Topic, 0), new Message<Null, byte[]>());
        long count = Math.Max(1, (long)(seconds * rate));
        long start = Stopwatch.GetTimestamp();
        for (long index = 0; index < count; index++)
        {
            long due = start + (index * StepsPerSecond / rate * (Stopwatch.Frequency / StepsPerSecond));
            PreciseSleep.Until(due);
            message.Value = values[index % values.Length];
            BinaryPrimitives.WriteInt64BigEndian(message.Value, due);
            while (!TryProduce(producer, partition, message)) Thread.Sleep(5);
        }

        int left = producer.Flush(FlushTimeout);
        return left == 0 ? count : throw new IOException($"{left} records were not acknowledged");
    }

    private static bool TryProduce(IProducer<Null, byte[]> producer, TopicPartition partition, Message<Null, byte[]> message)
    {
        try
        {
            producer.Produce(partition, message);
            return true;
        }
        catch (KafkaException cause) when (cause.Error.Code == Confluent.Kafka.ErrorCode.Local_QueueFull)
        {
            return false;
        }
    }
}
