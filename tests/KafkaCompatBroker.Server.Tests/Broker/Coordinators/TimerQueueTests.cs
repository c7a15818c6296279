using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Timing;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

public sealed class TimerQueueTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly FakeTimeProvider _clock = new();
    private readonly BlockingCollection<int> _due = [];
    private readonly TimerQueue _timers;

    public TimerQueueTests() => _timers = new TimerQueue(_clock);

    public void Dispose()
    {
        _timers.Dispose();
        _due.Dispose();
    }

    [Fact]
    public void Deadlines_run_in_their_order()
    {
        _timers.Add(Entry(3), 3);
        _timers.Add(Entry(1), 1);
        _timers.Add(Entry(2), 2);
        _clock.Advance(TimeSpan.FromMilliseconds(3));

        Assert.Equal([1, 2, 3], Take(3));
        Assert.Equal(0, _timers.Count);
    }

    [Fact]
    public void Earlier_deadline_that_is_added_later_runs_first()
    {
        _timers.Add(Entry(1), 3_600_000);
        _timers.Add(Entry(2), 0);

        Assert.Equal([2], Take(1));
    }

    [Fact]
    public void Cancelled_deadline_does_not_run_and_leaves_nothing()
    {
        TimerEntry cancelled = Entry(1);
        _timers.Add(cancelled, 1);
        Assert.True(_timers.Cancel(cancelled));
        Assert.False(_timers.Cancel(cancelled));
        Assert.Equal(0, _timers.Count);

        _timers.Add(Entry(2), 2);
        _clock.Advance(TimeSpan.FromMilliseconds(5));

        Assert.Equal([2], Take(1));
    }

    [Fact]
    public void Many_deadlines_cancelled_in_any_order_keep_the_rest_in_order()
    {
        Random random = new(7);
        Recorder[] entries = [.. Enumerable.Range(0, 200).Select(Entry)];
        foreach (int index in Enumerable.Range(0, 200).OrderBy(_ => random.Next())) _timers.Add(entries[index], index + 1);
        int[] cancelled = [.. Enumerable.Range(0, 200).OrderBy(_ => random.Next()).Take(150)];
        foreach (int index in cancelled) Assert.True(_timers.Cancel(entries[index]));
        _clock.Advance(TimeSpan.FromMilliseconds(1000));

        Assert.Equal(Enumerable.Range(0, 200).Except(cancelled), Take(50));
    }

    [Fact]
    public void Entry_may_be_queued_again_after_it_ran()
    {
        Recorder entry = Entry(1);
        _timers.Add(entry, 0);
        Take(1);

        _timers.Add(entry, 0);

        Assert.Equal([1], Take(1));
    }

    [Fact]
    public void Entry_cannot_be_queued_twice()
    {
        Recorder entry = Entry(1);
        _timers.Add(entry, 3_600_000);

        Assert.Throws<InvalidOperationException>(() => _timers.Add(entry, 1));
    }

    [Fact]
    public void Deadlines_of_requests_run_while_another_shard_is_busy_and_are_cancelled_from_any_thread()
    {
        using ManualResetEventSlim released = new();
        using TimerQueue timers = new(_clock, shardCount: 1_000);
        try
        {
            timers.Add(new Blocker(released), 0);
            Recorder cancelled = Entry(1);
            Thread network = new(() =>
            {
                timers.AddOfRequest(cancelled, 3_600_000);
                timers.AddOfRequest(Entry(2), 0);
            });
            network.Start();
            network.Join();

            Assert.Equal([2], Take(1));
            Assert.Equal(1, timers.CountOf<Recorder>());
            Assert.True(timers.Cancel(cancelled));
        }
        finally
        {
            released.Set();
        }
    }

    private Recorder Entry(int id) => new(id, _due);

    private List<int> Take(int count)
    {
        List<int> taken = [];
        while (taken.Count < count)
        {
            Assert.True(_due.TryTake(out int id, WaitTimeout));
            taken.Add(id);
        }

        return taken;
    }

    private sealed class Blocker(ManualResetEventSlim released) : TimerEntry
    {
        protected internal override void OnDue() => released.Wait();
    }

    private sealed class Recorder(int id, BlockingCollection<int> due) : TimerEntry
    {
        protected internal override void OnDue() => due.Add(id);
    }
}
