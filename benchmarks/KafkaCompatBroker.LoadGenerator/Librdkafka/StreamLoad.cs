using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>
/// A librdkafka producer at a fixed rate, and consumers that follow it. Each record carries the time at which it was due, so a record that
/// waits behind a late one counts as late. The topic must be empty.
/// With several partitions the records have keys, all different.
/// </summary>
internal static class StreamLoad
{
    // At higher rates the records of one step are sent together, because a sleep for each would cost more than the record.
    private const int StepsPerSecond = 2_000;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(60);

    public static LoadResult Run(LoadOptions options)
    {
        // The caller counts the records in the log, which proves more than delivery reports and costs the client nothing.
        ProducerConfig config = new ProducerConfig { BootstrapServers = options.Bootstrap.ToString(), EnableDeliveryReports = false }
            .With([.. options.ClientConfigs, .. options.Configs]);
        using IProducer<byte[]?, byte[]> producer = new ProducerBuilder<byte[]?, byte[]>(config).Build();
        var consumers = new ConsumerSet(options, endOffset: null);
        byte[][] values = RecordValues.Create(options.RecordBytes);

        // A partition's first record costs more than later ones, and must not fall into the measurement.
        long unmeasured = options.Partitions;
        for (int index = 0; index < unmeasured; index++) Produce(producer, new(options.Topic, index), new() { Value = values[0] });
        Flush(producer);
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

    /// <summary>Waits while the producer's queue is full.</summary>
    public static void Produce(
        IProducer<byte[]?, byte[]> producer, TopicPartition partition, Message<byte[]?, byte[]> message,
        Action<DeliveryReport<byte[]?, byte[]>>? onDelivery = null)
    {
        while (true)
        {
            try
            {
                producer.Produce(partition, message, onDelivery);
                return;
            }
            catch (KafkaException cause) when (cause.Error.Code == Confluent.Kafka.ErrorCode.Local_QueueFull)
            {
                Thread.Sleep(5);
            }
        }
    }

    public static void Flush(IProducer<byte[]?, byte[]> producer)
    {
        if (producer.Flush(FlushTimeout) is > 0 and int left) throw new IOException($"{left} records were not acknowledged");
    }

    /// <summary>Sends at least one record, waits for the acknowledgements, and returns the number of records.</summary>
    private static long Send(IProducer<byte[]?, byte[]> producer, LoadOptions options, byte[][] values, double seconds)
    {
        (int rate, bool hasKeys) = (options.Rate, options.Partitions > 1);
        var partition = new TopicPartition(options.Topic, hasKeys ? Partition.Any : 0);
        var message = new Message<byte[]?, byte[]> { Key = hasKeys ? new byte[sizeof(long)] : null };
        long count = Math.Max(1, (long)(seconds * rate));
        long start = Stopwatch.GetTimestamp();
        for (long index = 0; index < count; index++)
        {
            long due = start + (index * StepsPerSecond / rate * (Stopwatch.Frequency / StepsPerSecond));
            PreciseSleep.Until(due);
            message.Value = values[index % values.Length];
            BinaryPrimitives.WriteInt64BigEndian(message.Value, due);
            if (hasKeys) BinaryPrimitives.WriteInt64BigEndian(message.Key, index);
            Produce(producer, partition, message);
        }

        Flush(producer);
        return count;
    }
}
