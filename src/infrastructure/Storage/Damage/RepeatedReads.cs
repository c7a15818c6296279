namespace KafkaCompatBroker.Storage.Damage;

/// <summary>
/// Detects a reader that receives records but keeps requesting the same offset. The protocol has no way to report a bad checksum to the
/// leader, so this is the only sign that a follower or a consumer has found damage. Thread-safe; races only delay the result.
/// </summary>
internal sealed class RepeatedReads
{
    // A fetch that waits for fetch.min.bytes reads its offset several times within moments.
    private const int ReadsMin = 3;
    private const long DurationMsMin = 500;

    private readonly (long Offset, long SinceMs, int Count)[] _readers = new (long, long, int)[8];

    /// <summary>Notes a read that returned records; true when they should be checked.</summary>
    /// <param name="replicaId">The broker id of a follower; consumers share one negative id.</param>
    /// <param name="offset">The fetch offset.</param>
    public bool IsRepeated(int replicaId, long offset, long nowMs)
    {
        ref (long Offset, long SinceMs, int Count) reader = ref _readers[replicaId < 0 ? 0 : 1 + (replicaId % (_readers.Length - 1))];
        bool isSame = reader.Offset == offset && reader.Count > 0;
        bool isRepeated = isSame && ++reader.Count >= ReadsMin && nowMs - reader.SinceMs >= DurationMsMin;
        if (!isSame || isRepeated) reader = (offset, nowMs, 1);
        return isRepeated;
    }
}
