using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>Which failures are findings, and which are logged.</summary>
public sealed class FailureRulesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly FailingWork _failing;

    public FailureRulesTests() => _failing = new(_time);

    [Fact]
    public void A_single_failure_is_no_finding_however_long_the_next_attempt_takes()
    {
        _failing.Note("compaction", "t-0", "no room");
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Empty(_failing.Describe());
    }

    [Fact]
    public void Failures_between_successes_are_no_finding_and_are_logged_once_a_minute()
    {
        List<int> failures = [], recoveries = [];
        for (int second = 0; second < 150; second++, _time.Advance(TimeSpan.FromSeconds(1)))
        {
            if (_failing.Note("copy", $"t-{second % 7}", "refused")) failures.Add(second);
            Assert.Empty(_failing.Describe());
            if (_failing.Forget("copy", $"t-{second % 7}")) recoveries.Add(second);
        }

        Assert.Equal([0, 60, 120], failures);
        Assert.Equal(failures, recoveries);
    }

    [Fact]
    public void Postponed_work_is_due_after_a_growing_pause_until_an_attempt_begins_or_succeeds()
    {
        RetriedWork work = new("snapshot", failing: _failing);
        Assert.Equal([1_300, 1_300, 1_400, 1_800], Enumerable.Range(0, 4).Select(_ => Fail(new IOException())));
        Assert.Empty(_failing.Describe());

        work.Begin();
        Assert.Null(work.DueMs);
        Assert.Equal(2_600, Fail(new FormatException()));
        Assert.Equal(["snapshot (FormatException)"], _failing.Describe());

        work.Reset();
        Assert.Null(work.DueMs);
        Assert.Empty(_failing.Describe());
        Assert.Equal(1_300, Fail(new IOException()));

        long Fail(Exception cause)
        {
            work.Postpone(cause, fromMs: 1_000, TimeSpan.FromMilliseconds(300), static _ => { });
            return work.DueMs!.Value;
        }
    }

    [Fact]
    public void One_outage_hides_no_other()
    {
        for (int index = 0; index < 5_000; index++) _failing.Note("copy", $"t-{index:D4}", new FormatException("secret"));
        Assert.True(_failing.Note("copy", "u-0", new OverflowException()));
        Assert.True(_failing.Note("snapshot", "", new FormatException()));
        _failing.ForgetSubject("t-0001");

        Assert.Equal(
            [
                "copy of t-0000, t-0002, t-0003 and 4996 more (FormatException)", "copy of u-0 (OverflowException)",
                "snapshot (FormatException)",
            ],
            _failing.Describe());
    }

    [Theory]
    [InlineData(FailureTraits.None, 1)]
    [InlineData(FailureTraits.Lapsing, 0)]
    public void Work_that_a_client_has_given_up_stops_being_a_finding(FailureTraits traits, int findingsLater)
    {
        _failing.Note("read", "t-0", "refused", traits);
        _time.Advance(TimeSpan.FromMinutes(1));
        _failing.Note("read", "t-0", "refused", traits);
        Assert.Single(_failing.Describe());

        _time.Advance(TimeSpan.FromMinutes(2));
        _failing.Note("read", "t-0", "refused", traits);
        Assert.Equal(findingsLater, _failing.Describe().Length);
    }
}
