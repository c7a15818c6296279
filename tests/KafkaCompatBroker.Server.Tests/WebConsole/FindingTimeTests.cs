using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class FindingTimeTests
{
    private readonly FindingTimes _times = new();

    [Fact]
    public void The_outage_of_another_node_has_its_own_time()
    {
        Assert.Equal([1_000, 1_000], NoteAt(1_000, down: 3));
        Assert.Equal([1_000, 1_000], NoteAt(5_000, 2, 3));
        Assert.Equal([5_000, 1_000], NoteAt(9_000, down: 2));
    }

    [Fact]
    public void What_was_not_watched_may_have_ended_meanwhile_but_a_slow_response_is_no_pause()
    {
        NoteAt(1_000, down: 3);
        Assert.Equal([1_000], _times.Note([Findings.UnderReplicated], askedAtMs: 5_000, nowMs: 30_000, wallClockMs: 30_000));
        Assert.Equal([60_000, 60_000], NoteAt(60_000, down: 3));
    }

    private long[] NoteAt(long nowMs, params int[] down) =>
        _times.Note([Findings.Fenced with { Nodes = down }, Findings.UnderReplicated], nowMs, nowMs, nowMs);
}
