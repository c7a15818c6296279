using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Broker.Partitions.Elections;

/// <summary>
/// Keeps a producer's later batch from overtaking its first one, which may still wait at the previous leader (KAFKA-15591). The log would
/// accept any sequence of a producer that it does not know, and the first batch could then never follow. Thread-safe.
/// </summary>
/// <remarks>
/// Such a batch is refused only once, because a client retries its batches in order. So if the retry comes first, there is no earlier
/// batch, and the log has rightly forgotten the producer.
/// </remarks>
internal sealed class OvertakingBatches(long electedMs)
{
    // The default of delivery.timeout.ms, after which the producer has given its first batch up.
    private const int WindowMs = 120_000;

    // Further batches are accepted, as by Apache Kafka.
    private const int RefusedMax = 1_000;

    private HashSet<BatchIdentity>? _refused;

    public bool IsOver(long nowMs) => nowMs - electedMs >= WindowMs;

    public bool Refuses(PartitionLog log, ReadOnlySpan<byte> records, long nowMs)
    {
        if (IsOver(nowMs) || BatchIdentity.Of(records) is not { BaseSequence: > 0 } batch || log.Producers.Knows(batch.ProducerId))
        {
            return false;
        }

        HashSet<BatchIdentity> refused = LazyInitializer.EnsureInitialized(ref _refused, static () => []);
        lock (refused) return refused.Count < RefusedMax && refused.Add(batch);
    }
}
