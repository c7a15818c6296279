namespace KafkaCompatBroker.Storage.ProducerState;

/// <summary>
/// Identifies one attempt to begin a transaction on one partition (KIP-890). The log issues it before the transaction is verified with the
/// coordinator, and discards it on any record or marker of the producer, so that a late response cannot open a transaction. The only
/// exception: the marker of the previous transaction keeps the guard of a producer that bumps its epoch.
/// </summary>
public sealed class VerificationGuard
{
    internal VerificationGuard(short producerEpoch, int lowestSequence, bool startsAtZero, long createdMs)
    {
        ProducerEpoch = producerEpoch;
        LowestSequence = lowestSequence;
        StartsAtZero = startsAtZero;
        CreatedMs = createdMs;
    }

    internal short ProducerEpoch { get; private set; }

    /// <summary>A batch with a higher sequence than one that still awaits verification must be retried.</summary>
    internal int LowestSequence { get; private set; }

    /// <summary>
    /// The producer takes a new epoch with every transaction, so that a first batch with another sequence follows a lost one.
    /// </summary>
    internal bool StartsAtZero { get; }

    internal long CreatedMs { get; }

    internal void Include(short producerEpoch, int baseSequence)
    {
        if (producerEpoch > ProducerEpoch || (producerEpoch == ProducerEpoch && baseSequence < LowestSequence))
        {
            ProducerEpoch = producerEpoch;
            LowestSequence = baseSequence;
        }
    }
}

/// <summary>The producer state checks that apply to a batch besides its sequence.</summary>
/// <param name="Origin">The source of the append.</param>
/// <param name="MustVerify">The first transactional batch of a client needs a guard.</param>
/// <param name="Guard">The guard under which the coordinator said that the transaction is open.</param>
/// <param name="MarkerVersion">From 2 on a marker has to have a higher epoch than the records that it ends (KIP-1228).</param>
public readonly record struct ProducerChecks(
    AppendOrigin Origin, bool MustVerify = false, VerificationGuard? Guard = null, short MarkerVersion = 0);
