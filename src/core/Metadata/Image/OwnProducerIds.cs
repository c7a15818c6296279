using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Image;

/// <summary>
/// Keeps the producer ids of a cluster with copied topics apart from those of their sources. Every cluster counts from 0, and a producer of
/// the source that keeps running brings its id along. Its batches would be acknowledged and dropped as duplicates of another producer's.
/// </summary>
public static class OwnProducerIds
{
    // No cluster counts this far.
    private const long RangeStart = 1L << 48;

    // Keeps ids below 2^53, which JavaScript and many JSON readers hold exactly.
    private const ulong RangeLength = 1UL << 52;

    /// <summary>Whether an id is from after the cluster has moved its ids apart.</summary>
    public static bool Includes(long producerId) => producerId >= RangeStart;

    /// <summary>The id to go on with. It is random, because the source may have moved its own ids too.</summary>
    public static long First(Uuid random) => RangeStart + (long)(random.Low % RangeLength);
}
