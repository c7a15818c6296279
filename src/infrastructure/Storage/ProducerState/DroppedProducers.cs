namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>
/// The last resort of a node that holds more than it has admitted, as a follower or after a takeover: a log drops the older half of its
/// producers, however recent. It could not recognize their retries, so it remembers the range of their ids, and they must wait.
/// </summary>
internal sealed class DroppedProducers
{
    /// <summary>A log with fewer drops none while it appends. If that is not enough, the largest logs are halved in turn.</summary>
    public const int LargeCount = 128;

    private long _lowestId;
    private long _highestId;
    private int _untilSeconds = -1;

    public bool AreWaiting(ProducerMemory memory) => memory.NowSeconds <= _untilSeconds;

    public bool MayInclude(long producerId, ProducerMemory memory) =>
        AreWaiting(memory) && producerId >= _lowestId && producerId <= _highestId;

    /// <summary>The caller must remove them.</summary>
    public long[] ChooseOlderHalf(IReadOnlyCollection<ProducerEntry> producers, ProducerMemory memory)
    {
        // A marker may have cleared the batches of a producer that is busy.
        long[] ids =
        [
            .. producers.Where(static entry => entry.TransactionFirstOffset < 0).OrderBy(static entry => entry.AppliedSeconds)
                .ThenBy(static entry => entry.HasBatches ? entry.LastOffset : long.MaxValue)
                .Take(Math.Min(producers.Count / 2, producers.Count - IdleProducers.NewestKept)).Select(static entry => entry.ProducerId),
        ];

        // No client writes under a copied id, and one of those would stretch the range over all future producers.
        foreach (long id in ids.Where(static id => id < ProducerStates.CopiedProducerIdMin))
        {
            (_lowestId, _highestId) = AreWaiting(memory) ? (Math.Min(_lowestId, id), Math.Max(_highestId, id)) : (id, id);
            memory.DroppedUntilSeconds = _untilSeconds = memory.NowSeconds + (int)(IdleProducers.IdleMsMin / 1000);
        }

        return ids;
    }
}
