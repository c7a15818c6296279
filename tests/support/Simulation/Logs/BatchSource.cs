using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Simulation.Logs;

/// <summary>Makes batches as clients, leaders and coordinators send them, and says what the log must hold afterwards.</summary>
internal sealed class BatchSource(SimulatedRandom random, int keys)
{
    private static readonly CompressionType[] Codecs =
        [CompressionType.None, CompressionType.None, CompressionType.Lz4, CompressionType.Snappy];

    private long _lastValue;

    /// <summary>A batch of an idempotent producer.</summary>
    public static RecordBatchOptions Of(long producerId, short epoch, int sequence, bool isTransactional) =>
        new() { ProducerId = producerId, ProducerEpoch = epoch, BaseSequence = sequence, IsTransactional = isTransactional };

    /// <summary>Some records.</summary>
    /// <param name="options">Their producer, and offset and epoch if they have them already.</param>
    /// <param name="offset">The offset that the first one gets.</param>
    /// <param name="epoch">The leader epoch that they get.</param>
    /// <param name="appendTimeMs">The time that the log gives them; -1 when theirs stands.</param>
    /// <param name="hasKeys">Whether each has a key.</param>
    public (byte[] Bytes, List<ExpectedRecord> Records) Draw(
        RecordBatchOptions options, long offset, int epoch, long wallClockMs, long appendTimeMs, bool hasKeys)
    {
        RecordBatchBuilder builder = new(options with { Codec = random.Pick(Codecs) });
        List<ExpectedRecord> records = [];
        int count = random.Next(1, 5);
        for (int at = 0; at < count; at++)
        {
            int key = hasKeys || random.Next(3) > 0 ? random.Next(keys) : -1;
            long value = key >= 0 && random.Next(5) == 0 ? -1 : ++_lastValue;
            long timestampMs = wallClockMs - (random.Next(4) == 0 ? random.Next(LogSwarm.LongestMs / 2) : random.Next(20));
            builder.Append(timestampMs, KeyOf(key), ValueOf(value));
            RecordFacts facts = new(
                offset + at, appendTimeMs >= 0 ? appendTimeMs : timestampMs, epoch, options.ProducerId, key, value);
            records.Add(new ExpectedRecord(facts)
            {
                BatchOffset = offset,
                Sequence = options.BaseSequence < 0 ? -1 : options.BaseSequence + at,
                ProducerEpoch = options.ProducerEpoch,
                IsTransactional = options.IsTransactional,
                AppendedMs = wallClockMs,
            });
        }

        return (builder.Build(), records);
    }

    private static byte[]? KeyOf(int key)
    {
        if (key < 0) return null;
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, key);
        return bytes;
    }

    private byte[]? ValueOf(long value)
    {
        if (value < 0) return null;
        byte[] bytes = new byte[sizeof(long) + random.Next(100)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }
}
