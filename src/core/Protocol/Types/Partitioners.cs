using System.IO.Hashing;

namespace KafkaCompatBroker.Protocol.Types;

/// <summary>The ways in which clients choose the partition of a key by default.</summary>
public enum Partitioner
{
    /// <summary>Java, KafkaJS and franz-go.</summary>
    Murmur2,

    /// <summary>librdkafka, and so Confluent's clients for .NET, Python and Go.</summary>
    Crc32,

    /// <summary>Sarama.</summary>
    Fnv1a,
}

public static class Partitioners
{
    public static int PartitionOf(this Partitioner partitioner, ReadOnlySpan<byte> key, int count) => partitioner switch
    {
        Partitioner.Murmur2 => Murmur2.Partition(key, count),
        Partitioner.Crc32 => (int)(Crc32.HashToUInt32(key) % count),
        _ => Math.Abs(Fnv1a(key) % count),
    };

    private static int Fnv1a(ReadOnlySpan<byte> key)
    {
        uint hash = 0x811C9DC5;
        foreach (byte each in key) hash = unchecked((hash ^ each) * 0x01000193);
        return unchecked((int)hash);
    }
}
