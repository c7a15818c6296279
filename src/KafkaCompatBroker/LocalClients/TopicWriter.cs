using System.IO.Hashing;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.LocalClients;

/// <summary>Writes records as an idempotent producer with <c>acks=all</c>, so that a retry adds no duplicate.</summary>
internal sealed class TopicWriter(LocalClient client, string topic)
{
    private const int BatchBytes = 16 * 1024;
    private const int RequestTimeoutMs = 3_000;

    private readonly string _activity = $"writing to topic {topic}";

    public async Task WriteAsync(KafkaRecord[] records, CancellationToken token)
    {
        records = await new RecordSchemas(client, topic).EncodeAsync(records, token).WithoutHostPool();
        int partitions = 0;
        InitProducerIdResponse producer = new();
        await Polling.RetryAsync(_activity, PrepareAsync, token).WithoutHostPool();
        // The lookup is built first, so that nothing is written if a record names a missing partition.
        foreach (IGrouping<int, KafkaRecord> ofPartition in records.ToLookup(record => PartitionOf(record, partitions)))
        {
            foreach (byte[] batch in Batches(ofPartition, producer))
            {
                await Polling.RetryAsync(_activity, () => AppendAsync(new(topic, ofPartition.Key), batch), token).WithoutHostPool();
            }
        }

        async Task PrepareAsync()
        {
            partitions = await CountPartitionsAsync().WithoutHostPool();
            producer = await client.SendAsync(new InitProducerIdRequest { TransactionalId = null }).WithoutHostPool();
            LocalClient.Check(producer.ErrorCode, "The producer id");
        }
    }

    private static IEnumerable<byte[]> Batches(IEnumerable<KafkaRecord> records, InitProducerIdResponse producer)
    {
        RecordBatchOptions options = new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, BaseSequence = 0 };
        RecordBatchBuilder batch = new(options);
        foreach (KafkaRecord record in records)
        {
            long recordBytes = (long)record.KeyBytes.AsSpan().Length + record.ValueBytes.AsSpan().Length;
            if (batch.RecordCount > 0 && batch.SizeInBytes + recordBytes > BatchBytes)
            {
                options = options with { BaseSequence = options.BaseSequence + batch.RecordCount };
                yield return batch.Build();
                batch = new(options);
            }

            long timestampMs = (record.Timestamp ?? TimeProvider.System.GetUtcNow()).ToUnixTimeMilliseconds();
            batch.Append(timestampMs, record.KeyBytes, record.ValueBytes, [.. record.Headers.Select(Encode)]);
        }

        yield return batch.Build();
    }

    private static RecordHeader Encode(KafkaHeader header) =>
        new(header.Key, header.ValueBytes is { } value ? value : default(ReadOnlyMemory<byte>?));

    // librdkafka's default partitioner, consistent_random, takes the CRC-32 of a key. Java's takes its Murmur2 hash.
    private int PartitionOf(KafkaRecord record, int partitions)
    {
        int partition = record.Partition ?? (int)(Crc32.HashToUInt32(record.KeyBytes) % partitions);
        return partition >= 0 && partition < partitions
            ? partition : throw new KafkaBrokerException($"Topic {topic} has no partition {partition}; it has {partitions} partition(s).");
    }

    private async Task<int> CountPartitionsAsync()
    {
        if (client.Image.Topic(topic) is null)
        {
            if (!client.AutoCreatesTopics)
            {
                throw new KafkaBrokerException($"Topic {topic} does not exist, and auto.create.topics.enable is false.");
            }

            CreateTopicsRequest request = new()
            {
                TimeoutMs = RequestTimeoutMs,
                Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1 }],
            };
            var result = (await client.SendAsync(request).WithoutHostPool()).Topics[0];
            ErrorCode error = result.ErrorCode == ErrorCode.TopicAlreadyExists ? ErrorCode.None : result.ErrorCode;
            LocalClient.Check(error, $"Topic {topic}", result.ErrorMessage);
        }

        return client.Image.Topic(topic)?.Partitions.Length ?? throw new RetriableException("The topic is being created.");
    }

    private async Task AppendAsync(TopicPartition partition, byte[] batch)
    {
        ProduceResult result = await client.Partitions.ProduceAsync(client.Locate(partition), batch, RequestTimeoutMs).WithoutHostPool();
        LocalClient.Check(result.Error, $"Partition {partition}", result.Message);
    }
}
