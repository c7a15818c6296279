using System.Buffers.Binary;
using System.Diagnostics;
using Confluent.Kafka;

namespace KafkaCompatBroker.LoadGenerator.Librdkafka;

/// <summary>A consumer of partition 0 on a thread of its own. It checks every batch's CRC and that no offset is missing.</summary>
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
    /// <param name="endOffset">The offset at which the consumer returns to offset 0; null to follow a producer.</param>
    public CheckingConsumer(LoadOptions options, long? endOffset)
    {
        _endOffset = endOffset;
        _thread = new Thread(() => Run(options)) { IsBackground = true };
        _thread.Start();
    }

    public long Records => Volatile.Read(ref _records);

    public string? Failure => _failure;

    /// <summary>From the time in each record to its arrival. Read it after <see cref="Join"/>.</summary>
    public LatencyHistogram Latency { get; } = new();

    public void MeasureLatencyFrom(long ticks) => Volatile.Write(ref _measuredFrom, ticks);

    public void Stop() => _stops = true;

    public void Join() => _thread.Join();

    private void Run(LoadOptions options)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = options.Bootstrap.ToString(),
            GroupId = options.GroupName,
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Error,
            CheckCrcs = true,
            ConsumeResultFields = "none",
            // By default a consumer whose queue is full pauses for a second, and the broker would mostly be idle.
            FetchQueueBackoffMs = 10,
        };
        // The return to offset 0 has to wait for the fetch that found nothing at the end.
        if (_endOffset is not null) config.FetchWaitMaxMs = 10;
        try
        {
            using IConsumer<Ignore, long> consumer =
                new ConsumerBuilder<Ignore, long>(config).SetValueDeserializer(new LeadingTicks()).Build();
            Consume(consumer, new TopicPartitionOffset(options.Topic, 0, 0));
        }
        catch (Exception cause) when (cause is KafkaException or IOException)
        {
            _failure = cause.Message;
        }
    }

    private void Consume(IConsumer<Ignore, long> consumer, TopicPartitionOffset start)
    {
        consumer.Assign(start);
        long expected = 0;
        while (!_stops)
        {
            if (consumer.Consume(PollMs) is not { } record) continue;
            if (record.Offset.Value != expected) throw new IOException($"received offset {record.Offset.Value} instead of {expected}");
            if (record.Message.Value >= Volatile.Read(ref _measuredFrom)) Latency.Record(Stopwatch.GetTimestamp() - record.Message.Value);
            Volatile.Write(ref _records, _records + 1);
            if (++expected != _endOffset) continue;
            expected = 0;
            consumer.Seek(start);
        }
    }

    private sealed class LeadingTicks : IDeserializer<long>
    {
        public long Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) =>
            BinaryPrimitives.ReadInt64BigEndian(data);
    }
}
