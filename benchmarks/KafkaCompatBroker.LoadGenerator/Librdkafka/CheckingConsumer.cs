using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>A consumer of the whole topic on a thread of its own. It checks every batch's CRC and that no offset is missing.</summary>
internal sealed class CheckingConsumer
{
    private const int PollMs = 50;

    private readonly Thread _thread;
    private readonly long? _endOffset;
    private long _records;
    private long _measuredFrom = long.MaxValue;
    private volatile bool _stops;
    private volatile string? _failure;

    /// <param name="options">The broker and the topic.</param>
    /// <param name="number">Names its group.</param>
    /// <param name="endOffset">The offset at which the consumer returns to offset 0; null to follow a producer.</param>
    public CheckingConsumer(LoadOptions options, int number, long? endOffset)
    {
        _endOffset = endOffset;
        _thread = new Thread(() => Run(options, number)) { IsBackground = true };
        _thread.Start();
    }

    public long Records => Volatile.Read(ref _records);

    public string? Failure => _failure;

    /// <summary>From the time in each record to its arrival. Read it after <see cref="Join"/>.</summary>
    public LatencyHistogram Latency { get; } = new();

    public void MeasureLatencyFrom(long ticks) => Volatile.Write(ref _measuredFrom, ticks);

    public void Stop() => _stops = true;

    public void Join() => _thread.Join();

    private void Run(LoadOptions options, int number)
    {
        ConsumerConfig config = new ConsumerConfig
        {
            BootstrapServers = options.Bootstrap.ToString(),
            GroupId = $"{options.Topic}-{number}",
            EnableAutoCommit = options.Commits,
            AutoOffsetReset = options.Commits ? AutoOffsetReset.Earliest : AutoOffsetReset.Error,
            CheckCrcs = true,
            ConsumeResultFields = "none",
            // By default a consumer whose queue is full pauses for a second, and the broker would mostly be idle.
            FetchQueueBackoffMs = 10,
        }.With(options.ClientConfigs);
        // The return to offset 0 has to wait for the fetch that found nothing at the end.
        if (_endOffset is not null) config.FetchWaitMaxMs = 10;
        try
        {
            using IConsumer<Ignore, long> consumer =
                new ConsumerBuilder<Ignore, long>(config).SetValueDeserializer(new LeadingTicks()).Build();
            Consume(consumer, options);
        }
        catch (Exception cause) when (cause is KafkaException or IOException)
        {
            _failure = cause.Message;
        }
    }

    private void Consume(IConsumer<Ignore, long> consumer, LoadOptions options)
    {
        TopicPartitionOffset[] starts =
            [.. Enumerable.Range(0, options.Partitions).Select(index => new TopicPartitionOffset(options.Topic, index, 0))];
        if (options.Commits) consumer.Subscribe(options.Topic);
        else consumer.Assign(starts);
        long[] nextOffsets = new long[starts.Length];
        while (!_stops)
        {
            if (consumer.Consume(PollMs) is not { } record) continue;
            ref long expected = ref nextOffsets[record.Partition.Value];
            if (record.Offset.Value != expected) throw new IOException($"received offset {record.Offset.Value} instead of {expected}");
            if (record.Message.Value >= Volatile.Read(ref _measuredFrom)) Latency.Record(Stopwatch.GetTimestamp() - record.Message.Value);
            Volatile.Write(ref _records, _records + 1);
            if (++expected != _endOffset) continue;
            expected = 0;
            consumer.Seek(starts[record.Partition.Value]);
        }

        if (!options.Commits) return;

        // A member that stayed would expire during a later slice.
        consumer.Close();
    }

    private sealed class LeadingTicks : IDeserializer<long>
    {
        public long Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            BinaryPrimitives.ReadInt64BigEndian(data);
    }
}
