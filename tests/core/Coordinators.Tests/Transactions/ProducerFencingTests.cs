using KafkaCompatBroker.Coordinators.Transactions;
using static KafkaCompatBroker.Coordinators.Transactions.ProducerFencing;

namespace KafkaCompatBroker.Coordinators.Tests.Transactions;

public sealed class ProducerFencingTests
{
    private const long FormerId = 1, CurrentId = 2, ForeignId = 3;

    // The former id has used up its epochs, and the current one has replaced it.
    private static readonly TransactionState Rotated = new()
    {
        TransactionalId = "x",
        ProducerId = CurrentId,
        PreviousProducerId = FormerId,
        ProducerEpoch = 0,
        ClientVersion = TransactionState.EpochBumpVersion,
    };

    [Theory]
    [InlineData(TransactionStatus.Empty, EndVerdict.WrongState, EndVerdict.WrongState)]
    [InlineData(TransactionStatus.Ongoing, EndVerdict.End, EndVerdict.End)]
    [InlineData(TransactionStatus.PrepareCommit, EndVerdict.Wait, EndVerdict.WrongState)]
    [InlineData(TransactionStatus.PrepareAbort, EndVerdict.WrongState, EndVerdict.Wait)]
    [InlineData(TransactionStatus.CompleteCommit, EndVerdict.Repeat, EndVerdict.WrongState)]
    [InlineData(TransactionStatus.CompleteAbort, EndVerdict.WrongState, EndVerdict.Repeat)]
    public void Without_a_bump_a_decided_transaction_accepts_only_its_result(TransactionStatus status, EndVerdict commit, EndVerdict abort)
    {
        TransactionState state = Rotated with { Status = status };

        Assert.Equal(commit, EndWithoutBump(state, state.Producer, isCommit: true));
        Assert.Equal(abort, EndWithoutBump(state, state.Producer, isCommit: false));
    }

    [Theory]
    [InlineData(TransactionStatus.CompleteCommit, FormerId, LastUsableEpoch, EndVerdict.Repeat)]
    [InlineData(TransactionStatus.CompleteCommit, FormerId, LastUsableEpoch - 1, EndVerdict.ForeignProducerId)]
    [InlineData(TransactionStatus.CompleteCommit, ForeignId, LastUsableEpoch, EndVerdict.ForeignProducerId)]
    [InlineData(TransactionStatus.Ongoing, FormerId, LastUsableEpoch, EndVerdict.ForeignProducerId)]
    public void The_former_id_may_only_repeat_its_last_commit(TransactionStatus status, long producerId, short epoch, EndVerdict verdict) =>
        Assert.Equal(verdict, EndWithBump(Rotated with { Status = status }, new("x", producerId, epoch), isCommit: true));

    [Theory]
    [InlineData(FormerId, LastUsableEpoch, InitVerdict.AbortFirst)]
    [InlineData(FormerId, 5, InitVerdict.Fenced)]
    [InlineData(ForeignId, LastUsableEpoch, InitVerdict.Fenced)]
    public void Of_other_ids_only_the_exhausted_former_one_may_abort_by_initializing(long producerId, short epoch, InitVerdict verdict) =>
        Assert.Equal(verdict, Init(Rotated with { Status = TransactionStatus.Ongoing }, producerId, epoch));

    [Theory]
    [InlineData(TransactionState.NoProducerId, TransactionState.NoProducerEpoch, InitVerdict.NewProducerId)]
    [InlineData(CurrentId, 5, InitVerdict.Fenced)]
    public void An_exhausted_id_is_replaced_for_a_new_producer_but_not_for_a_zombie(long producerId, short epoch, InitVerdict verdict) =>
        Assert.Equal(verdict, Init(Rotated with { ProducerEpoch = LastUsableEpoch }, producerId, epoch));
}
