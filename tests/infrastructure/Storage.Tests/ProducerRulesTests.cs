using KafkaCompatBroker.Storage.ProducerState;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class ProducerRulesTests
{
    [Theory]
    [InlineData(-1, ProducerVerdict.Accepted)]
    [InlineData(0, ProducerVerdict.NotTransactional)]
    public void A_plain_batch_is_refused_in_a_transaction_even_at_the_start_of_the_log(long firstOffset, ProducerVerdict verdict)
    {
        ProducerEntry entry = ProducerEntry.Restore(new(7, 0, LastSequence: 4, LastOffset: 4, 4, 1_000, 0, firstOffset));

        Assert.Equal(verdict, ProducerRules.CheckRecords(entry, AtSequenceFive(isTransactional: false), isFromClient: true, guard: null));
    }

    /// <summary>Without a new epoch for each transaction, sequences go on, and the log may have forgotten the earlier ones.</summary>
    [Theory]
    [InlineData(false, ProducerVerdict.Accepted)]
    [InlineData(true, ProducerVerdict.OutOfOrderSequence)]
    public void An_unknown_producer_must_begin_a_transaction_at_zero_only_if_it_bumps_its_epoch(bool bumps, ProducerVerdict verdict) =>
        Assert.Equal(
            verdict, ProducerRules.CheckRecords(null, AtSequenceFive(isTransactional: true), isFromClient: true, new(0, 5, bumps, 0)));

    private static ProducerBatch AtSequenceFive(bool isTransactional) => new(7, 0, 5, 5, 5, 5, 1_000, isTransactional, Marker: null);
}
