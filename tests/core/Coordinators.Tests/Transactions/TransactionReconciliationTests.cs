using KafkaCompatBroker.Coordinators.Transactions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Simulation.Transactions;
using static KafkaCompatBroker.Coordinators.Transactions.TransactionStatus;

namespace KafkaCompatBroker.Coordinators.Tests.Transactions;

public sealed class TransactionReconciliationTests
{
    private const long ProducerId = 7;
    private static readonly TopicPartition Added = new("t", 0);
    private static readonly TopicPartition Other = new("t", 1);

    // The coordinator is at epoch 5, and the log has open records of the given epoch.
    [Theory]
    [InlineData(Ongoing, 2, 5, true, "")]
    [InlineData(Ongoing, 0, 5, true, "")]
    [InlineData(Ongoing, 2, 5, false, "abort 6, fence")]
    [InlineData(Ongoing, 2, 4, true, "abort 4, fence")]
    [InlineData(Ongoing, 2, 4, false, "abort 4")]
    [InlineData(Ongoing, 2, 6, true, "abort 7, fence")]
    [InlineData(PrepareCommit, 2, 4, true, "")]
    [InlineData(PrepareCommit, 2, 3, true, "abort 3")]
    [InlineData(PrepareCommit, 2, 4, false, "abort 4")]
    [InlineData(PrepareCommit, 2, 5, true, "abort 6, fence")]
    [InlineData(PrepareCommit, 0, 5, true, "")]
    [InlineData(PrepareCommit, 0, 4, true, "abort 4")]
    [InlineData(PrepareCommit, 0, 5, false, "abort 6, fence")]
    [InlineData(PrepareAbort, 2, 4, true, "")]
    [InlineData(PrepareAbort, 2, 1, true, "")]
    [InlineData(PrepareAbort, 2, 5, true, "abort 6, fence")]
    [InlineData(PrepareAbort, 0, 5, true, "")]
    [InlineData(CompleteCommit, 2, 4, false, "commit 4")]
    [InlineData(CompleteCommit, 2, 3, false, "abort 3")]
    [InlineData(CompleteCommit, 2, 5, false, "abort 6, fence")]
    [InlineData(CompleteCommit, 0, 5, false, "abort 6, fence")]
    [InlineData(CompleteCommit, 0, 4, false, "abort 4")]
    [InlineData(CompleteAbort, 2, 4, false, "abort 4")]
    [InlineData(CompleteAbort, 0, 5, false, "abort 6, fence")]
    [InlineData(Empty, 2, 4, false, "abort 4")]
    [InlineData(Empty, 2, 5, false, "abort 6, fence")]
    public void Open_records_end_as_the_coordinator_has_decided_or_are_aborted(
        TransactionStatus status, short version, short loggedEpoch, bool isAdded, string expected) =>
        Assert.Equal(expected, Plan(State(status, version), Open(isAdded ? Added : Other, loggedEpoch)));

    [Fact]
    public void Records_of_a_producer_that_no_coordinator_knows_are_aborted() =>
        Assert.Equal("abort 5", Plan(State(Ongoing, 2), Open(Added, 5) with { ProducerId = 8 }));

    [Theory]
    [InlineData(PrepareCommit)]
    [InlineData(PrepareAbort)]
    public void Records_after_the_marker_of_a_prepared_transaction_do_not_share_its_outcome(TransactionStatus status)
    {
        Assert.Equal("abort 6, fence", Plan(State(status, 0), Open(Added, 5), lastMarkerMs: 200));
        Assert.Equal("", Plan(State(status, 0), Open(Added, 5), lastMarkerMs: 199));
        Assert.Equal("", Plan(State(status, 0) with { StartedMs = 200 }, Open(Added, 5), lastMarkerMs: 200));
    }

    [Theory]
    [InlineData(5, "")]
    [InlineData(6, "fence")]
    public void A_log_with_a_higher_epoch_fences_the_producer_also_without_open_records(short loggedEpoch, string expected) =>
        Assert.Equal(expected, Plan(State(CompleteCommit, 2), Open(Added, loggedEpoch) with { OpenFrom = -1 }));

    [Fact]
    public void An_ongoing_transaction_is_aborted_on_demand_unless_it_is_a_two_phase_one()
    {
        Assert.Equal("fence", Plan(State(Ongoing, 2), Open(Added, 5), mustAbort: true));
        Assert.Equal(
            "", Plan(State(Ongoing, 2) with { TimeoutMs = TransactionState.TwoPhaseTimeoutMs }, Open(Added, 5), mustAbort: true));
        Assert.Equal("", Plan(State(CompleteCommit, 2), Open(Added, 5) with { OpenFrom = -1 }, mustAbort: true));
    }

    [Fact]
    public void The_last_commit_of_a_producer_id_is_recognized_after_the_id_has_changed()
    {
        TransactionState renewed = State(CompleteCommit, 2) with { ProducerId = 8, PreviousProducerId = ProducerId, ProducerEpoch = 0 };

        Assert.Equal("commit 32766", Plan(renewed, Open(Added, ProducerFencing.LastUsableEpoch)));
        Assert.Equal("abort 32765", Plan(renewed, Open(Added, ProducerFencing.LastUsableEpoch - 1)));
    }

    [Fact]
    public void A_producer_that_is_one_lost_transaction_ahead_stays_fenced()
    {
        ShardRun run = new();
        ProducerResult started = run.Init("a").Response!;
        ProducerClaim claim = new("a", started.ProducerId, started.ProducerEpoch);
        run.Add(claim, 2, Added);
        ProducerFence fence = Assert.Single(new TransactionReconciliation(_ => true, (_, _) => false).Plan([run.State("a")], []).Fences);

        for (int repeat = 0; repeat < 2; repeat++)
        {
            Assert.Equal(ErrorCode.None, run.Call((step, spare, reply) => run.Shard.Fence(step, fence, spare, reply)).Response!.Error);
            run.CompleteMarkers();
            Assert.Equal((CompleteAbort, fence.Producer.ProducerEpoch + 1), (run.State("a").Status, run.State("a").ProducerEpoch));
        }

        Assert.Equal(ErrorCode.ProducerFenced, run.Add(claim with { ProducerEpoch = 1 }, 2, Other).Response!.Error);
        Assert.Equal(ErrorCode.None, run.Init("a").Response!.Error);
    }

    private static TransactionState State(TransactionStatus status, short version) => new()
    {
        TransactionalId = "a",
        ProducerId = ProducerId,
        ProducerEpoch = 5,
        Status = status,
        ClientVersion = version,
        Partitions = status is Ongoing or PrepareCommit or PrepareAbort ? [Added] : [],
        StartedMs = 100,
        UpdatedMs = 200,
    };

    private static LoggedProducer Open(TopicPartition partition, short epoch) => new(partition, ProducerId, epoch, 3, 10, 19);

    private static string Plan(TransactionState state, LoggedProducer logged, bool mustAbort = false, long lastMarkerMs = -1)
    {
        ReconciliationPlan plan =
            new TransactionReconciliation(_ => mustAbort, (_, sinceMs) => lastMarkerMs >= sinceMs).Plan([state], [logged]);
        Assert.All(plan.Fences, fence => Assert.True(fence.Producer.ProducerEpoch > logged.Epoch));
        return string.Join(
            ", ",
            plan.Markers.Select(marker => $"{(marker.IsCommit ? "commit" : "abort")} {marker.ProducerEpoch}")
                .Concat(plan.Fences.Select(_ => "fence")));
    }
}
