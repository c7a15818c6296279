using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>How much one partition may add to a fetch response.</summary>
/// <param name="BytesMax">The limit.</param>
/// <param name="NeedsBatch">The response is still empty, so the first batch is returned even if it exceeds the limit (KIP-74).</param>
internal readonly record struct ReadBudget(int BytesMax, bool NeedsBatch)
{
    /// <summary>What is left after the partitions before it have returned <paramref name="usedBytes"/>.</summary>
    public static ReadBudget After(long usedBytes, FetchedPartition requested, in FetchParameters parameters) =>
        new((int)Math.Clamp(parameters.BytesMax - usedBytes, 0, requested.BytesMax), NeedsBatch: usedBytes == 0);

    public bool Allows(int bytes) => NeedsBatch || bytes <= BytesMax;
}
