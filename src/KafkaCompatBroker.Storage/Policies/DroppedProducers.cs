namespace KafkaCompatBroker.Storage.Policies;

/// <summary>
/// The last resort of a node that holds more than it has admitted, as a follower or after a takeover: a log drops the older half of its
/// producers, however recent. It could not recognize their retries, so it remembers the range of their ids, and they must wait.
/// </summary>
internal sealed class DroppedProducers
{
    /// <summary>A log with fewer drops none while it appends. If that is not enough, the largest logs are halved in turn.</summary>
    public const int LargeCount = 128;

    private long _lowestId = long.MaxValue;
    private long _highestId = -1;
    private int _untilSeconds;

    public bool MayInclude(long producerId, ProducerMemory memory) =>
        memory.NowSeconds <= _untilSeconds && producerId >= _lowestId && producerId <= _highestId;

    /// <summary>The caller must remove them.</summary>
    public long[] ChooseOlderHalf(IReadOnlyCollection<ProducerEntry> producers, ProducerMemory memory)
    {
        long[] ids =
        [
            .. producers.Where(static entry => entry.TransactionFirstOffset < 0).OrderBy(static entry => entry.LastOffset)
                .Take(Math.Min(producers.Count / 2, producers.Count - IdleProducers.NewestKept)).Select(static entry => entry.ProducerId),
        ];
        if (ids.Length == 0) return ids;
        if (memory.NowSeconds > _untilSeconds) (_lowestId, _highestId) = (long.MaxValue, -1);
        (_lowestId, _highestId) = (Math.Min(_lowestId, ids.Min()), Math.Max(_highestId, ids.Max()));
        memory.DroppedUntilSeconds = _untilSeconds = memory.NowSeconds + (int)(IdleProducers.IdleMsMin / 1000);
        return ids;
    }
}
