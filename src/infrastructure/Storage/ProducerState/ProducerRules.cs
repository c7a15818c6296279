namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>Whether a batch may follow what a log has of its producer, by epoch and sequence.</summary>
internal static class ProducerRules
{
    private const short StrictMarkerVersion = 2;

    public static ProducerVerdict CheckMarker(ProducerEntry entry, short producerEpoch, in EndMarker marker, short version)
    {
        // A marker with the epoch of the open records is a late marker of the previous transaction. The maximum epoch is exempt, because it
        // cannot be bumped.
        bool isOfFormerTransaction = version >= StrictMarkerVersion && producerEpoch == entry.ProducerEpoch
            && entry.TransactionFirstOffset >= 0 && producerEpoch != short.MaxValue;
        if (producerEpoch < entry.ProducerEpoch || isOfFormerTransaction)
        {
            return ProducerVerdict.StaleEpoch;
        }

        return marker.CoordinatorEpoch < entry.CoordinatorEpoch ? ProducerVerdict.StaleCoordinator : ProducerVerdict.Accepted;
    }

    public static ProducerVerdict CheckRecords(ProducerEntry? entry, in ProducerBatch batch, bool isFromClient, VerificationGuard? guard)
    {
        if (guard is not null && IsOutOfTurn(entry, batch, guard)) return ProducerVerdict.OutOfOrderSequence;
        if (entry is null) return ProducerVerdict.Accepted;
        if (batch.ProducerEpoch < entry.ProducerEpoch) return ProducerVerdict.StaleEpoch;
        if (isFromClient && !IsInSequence(entry, batch, guard)) return ProducerVerdict.OutOfOrderSequence;
        return entry.TransactionFirstOffset >= 0 && !batch.IsTransactional ? ProducerVerdict.NotTransactional : ProducerVerdict.Accepted;
    }

    // Where the log has batches of the epoch, they decide. The guard may have got its lowest sequence from a late copy of one of them.
    private static bool IsOutOfTurn(ProducerEntry? entry, in ProducerBatch batch, VerificationGuard guard)
        => guard.ProducerEpoch == batch.ProducerEpoch
            && !(entry is { HasBatches: true } && entry.ProducerEpoch == batch.ProducerEpoch)
            && (batch.BaseSequence > guard.LowestSequence || (guard.StartsAtZero && entry is null && batch.BaseSequence != 0));

    private static bool IsInSequence(ProducerEntry entry, in ProducerBatch batch, VerificationGuard? guard)
    {
        if (batch.ProducerEpoch != entry.ProducerEpoch) return batch.BaseSequence == 0 || entry.ProducerEpoch < 0;

        // A replica that copied the log after its records were deleted knows the producer only from a marker.
        if (!entry.HasBatches && batch.IsTransactional && guard is not { StartsAtZero: true }) return true;

        long last = entry.LastSequence;
        return batch.BaseSequence == last + 1 || (batch.BaseSequence == 0 && last == int.MaxValue);
    }
}
