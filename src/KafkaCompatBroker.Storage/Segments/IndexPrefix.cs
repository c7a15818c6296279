using System.Runtime.InteropServices;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Storage.Segments;

/// <summary>The first entries of an index: their number, and the checksum of their form in memory, which needs no copy.</summary>
internal readonly record struct IndexPrefix(int Count, uint Checksum)
{
    public static IndexPrefix Of<TEntry>(ReadOnlySpan<TEntry> entries)
        where TEntry : struct => new(entries.Length, Crc32C.Compute(MemoryMarshal.AsBytes(entries)));
}
