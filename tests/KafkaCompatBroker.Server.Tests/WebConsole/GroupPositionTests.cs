using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>The arithmetic behind the lag of a group, in which what is not known never counts as zero.</summary>
public sealed class GroupPositionTests
{
    private const long Minute = 60_000;

    private static readonly LedPartition Orders = new("orders", default, 0, 1);
    private static readonly OffsetRange Log = new(10, 25);

    [Theory]
    [InlineData(3L, 10, 15, 0)]
    [InlineData(12L, 12, 13, 0)]
    [InlineData(99L, 25, 0, 0)]
    [InlineData(null, 10, 0, 15)]
    public void An_estimate_counts_only_records_that_the_log_has_and_needs_the_log(long? committed, long next, long lag, long older)
    {
        Assert.Equal(new(Orders, committed, Log, next, lag) { OlderLag = older }, GroupPosition.Estimate(Orders, committed, Log));
        Assert.Equal(new(Orders, committed, null, null, null), GroupPosition.Estimate(Orders, committed, null));
    }

    [Theory]
    [InlineData(1L, 7L, 0, 0, 7L)]
    [InlineData(1L, 0L, 0, 0, null)]
    [InlineData(1L, null, 0, 0, null)]
    [InlineData(null, 7L, 0, 0, null)]
    [InlineData(0L, 7L, 0, 0, 0L)]
    [InlineData(0L, 0L, 2, 0, null)]
    [InlineData(0L, 0L, 0, 2, null)]
    [InlineData(0L, 0L, 2, 2, null)]
    public void A_group_is_no_time_behind_only_if_nothing_can_be_left(long? lag, long? lagMs, long older, int aborted, long? behindMs) =>
        Assert.Equal(behindMs, (At(lag, lagMs) with { OlderLag = older, Aborted = aborted }).BehindMs);

    [Theory]
    [InlineData(1, Minute + 1, 12L, Minute + 1, true)]
    [InlineData(0, Minute + 1, 12L, Minute + 1, false)]
    [InlineData(1, Minute, 12L, Minute + 1, false)]
    [InlineData(1, Minute + 1, 12L, Minute, false)]
    [InlineData(1, Minute + 1, 12L, null, false)]
    [InlineData(1, Minute + 1, null, null, true)]
    public void A_group_stands_still_if_a_record_has_waited_for_a_minute_in_which_it_has_not_moved(
        long lag, long lagMs, long? committed, long? stillMs, bool standsStill)
    {
        const long NowMs = 10 * Minute;
        Assert.Equal(standsStill, (At(lag, lagMs) with { Committed = committed, MovedMs = NowMs - stillMs }).StandsStill(NowMs));
    }

    [Theory]
    [InlineData(12, 5, true)]
    [InlineData(12, 9, true)]
    [InlineData(12, 4, false)]
    [InlineData(13, 9, false)]
    public void A_share_group_stands_still_if_it_has_finished_nothing_since_a_snapshot_a_minute_ago(long start, long lag, bool standsStill)
    {
        GroupPosition first = (At(5, 9 * Minute) with { Committed = 12 }).After(earlier: null, Minute);
        GroupPosition second = (At(lag, 9 * Minute) with { Committed = start + 2, Settled = 2 }).After(first, 3 * Minute);

        Assert.Equal((false, standsStill), (first.StandsStill(Minute), second.StandsStill(3 * Minute)));
    }

    [Fact]
    public void A_sum_is_known_only_if_it_has_parts_and_all_are_known()
    {
        GroupPosition first = At(1) with { OlderLag = 10, Aborted = 100 }, second = At(2) with { OlderLag = 20, Aborted = 200 };

        Assert.Equal("""{"lag":3,"olderLag":30,"abortedLag":300}""", Group(first, second).Sum.AddTo(new JsonObject()).ToJsonString());
        Assert.Equal(new(null, 10, 100), Group(first, At(null)).Sum);
        Assert.Null(Group().Lag);
    }

    [Fact]
    public void The_worst_partition_is_the_oldest_and_an_unknown_age_is_worse_than_none()
    {
        GroupPosition[] fromBest = [At(0), At(null), At(5), At(9), At(7, lagMs: 1), At(1, lagMs: 2)];
        foreach (int count in Enumerable.Range(1, fromBest.Length))
        {
            Assert.Same(fromBest[count - 1], Group(fromBest[..count]).Worst);
        }
    }

    [Fact]
    public void The_worst_sum_is_the_largest_known_lag_with_the_most_besides()
    {
        LagSum[] fromBest = [new(null, 9, 9), new(0, 0, 0), new(0, 2, 0), new(0, 1, 2), new(1, 0, 0)];
        foreach (int count in Enumerable.Range(1, fromBest.Length)) Assert.Equal(fromBest[count - 1], LagSum.Worst(fromBest[..count]));
        Assert.Null(LagSum.Worst([]).Lag);
    }

    [Fact]
    public void The_progress_of_a_group_begins_at_its_assignment_and_does_not_overflow()
    {
        GroupPosition huge = GroupPosition.Estimate(Orders, long.MaxValue, Log), unknown = GroupPosition.Estimate(Orders, null, null);

        Assert.Equal(3 + 25, Group(GroupPosition.Estimate(Orders, 3, Log), GroupPosition.Estimate(Orders, null, Log), unknown).Committed);
        Assert.Equal(2.0 * long.MaxValue, Group(huge, huge).Committed);
    }

    private static GroupPosition At(long? lag, long? lagMs = null) => new(Orders, 12, Log, 12, lag) { LagMs = lagMs };

    private static GroupSummary Group(params GroupPosition[] positions) => new("g", "classic", "Stable", 1, positions);
}
