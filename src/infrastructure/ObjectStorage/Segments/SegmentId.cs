using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.ObjectStorage.Segments;

/// <summary>
/// The id of a segment that this broker copies carries the CRC-32C of its transaction index. Neither Kafka's records nor the two layouts
/// have a place for it that Kafka and Aiven's plugin would accept. Such an id is a UUID of version 8; random ones have version 4.
/// </summary>
public static class SegmentId
{
    private const ulong VersionBits = 0xF000;
    private const ulong CustomVersion = 0x8000;

    public static Uuid WithChecksum(Uuid random, uint checksum) =>
        new((random.High & ~VersionBits) | CustomVersion, (random.Low & ~(ulong)uint.MaxValue) | checksum);

    /// <summary>Null for the ids of Apache Kafka and of release 0.2.0.</summary>
    public static uint? ChecksumIn(Uuid id) => (id.High & VersionBits) == CustomVersion ? (uint)id.Low : null;
}
