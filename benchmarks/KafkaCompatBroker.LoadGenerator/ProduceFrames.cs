using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>Builds a Produce request with one batch, and checks its response without decoding it: the generator must be cheap.</summary>
internal sealed class ProduceFrames(LoadOptions options)
{
    private const short Version = 8;

    // correlation id, topic count, topic name length; the name and what follows come after.
    private readonly int _errorAt = 4 + 4 + 2 + options.Topic.Length + 4 + 4;

    /// <summary>A whole frame, which ends with the batch.</summary>
    public byte[] Request(int partition, byte[] batch) => WireClient.Frame(
        new ProduceRequest
        {
            Acks = (short)options.Acks,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = options.Topic, PartitionData = [new() { Index = partition, Records = batch }] }],
        },
        Version);

    public byte[] Batch(RecordBatchOptions header, int seed)
    {
        var builder = new RecordBatchBuilder(header, (options.BatchRecords * (options.RecordBytes + 16)) + 100);
        byte[] value = new byte[options.RecordBytes];
        var random = new Random(seed);
        random.NextBytes(value);
        long wallClockMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        for (int i = 0; i < options.BatchRecords; i++)
        {
            if (options.Codec != CompressionType.None) random.GetItems("{}[]:,\"abcdefghijklm0123456789"u8, value);
            builder.Append(wallClockMs, null, value);
        }

        return builder.Build();
    }

    /// <exception cref="IOException">The response has an error.</exception>
    public void Check(ReadOnlySpan<byte> response)
    {
        var error = (ErrorCode)BinaryPrimitives.ReadInt16BigEndian(response[_errorAt..]);
        if (error != ErrorCode.None) throw new IOException($"produce failed: {error}");
    }
}
