using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Network.Tests;

public sealed class RepeatedWorkTests
{
    private int _rounds;
    private int _checks;

    [Fact]
    public async Task Rounds_end_when_they_are_not_needed_and_begin_again_with_a_start()
    {
        int wanted = 3;
        RepeatedWork work =
            new(() => Interlocked.Increment(ref _checks) > 0 && _rounds < wanted, Round(TimeSpan.Zero), TimeProvider.System);

        work.Start();
        await UntilAsync(() => Volatile.Read(ref _checks) == 4);
        wanted = 5;
        work.Start();
        await UntilAsync(() => Volatile.Read(ref _checks) == 7);
        await work.StopAsync();

        Assert.Equal(5, _rounds);
    }

    [Fact]
    public async Task Hurrying_and_stopping_end_a_pause_of_any_length()
    {
        RepeatedWork work = new(() => true, Round(TimeSpan.MaxValue), TimeProvider.System);

        work.Start();
        await UntilAsync(() => Volatile.Read(ref _rounds) == 1);
        work.Hurry();
        await UntilAsync(() => Volatile.Read(ref _rounds) == 2);
        await work.StopAsync();
        work.Start();
        await work.StopAsync();

        Assert.Equal(2, _rounds);
    }

    [Fact]
    public async Task Failed_work_is_reported_and_retried()
    {
        List<Exception> reported = [];
        RepeatedWork work = RepeatedWork.Every(
            new("test", failing: new(TimeProvider.System)), TimeSpan.FromMilliseconds(1),
            () => Assert.NotEqual(1, Interlocked.Increment(ref _rounds)), reported.Add, TimeProvider.System);
        work.Start();
        await UntilAsync(() => Volatile.Read(ref _rounds) > 1);
        await work.StopAsync();
        Assert.Single(reported);
    }

    [Fact]
    public void Work_whose_failures_nobody_would_see_is_refused() =>
        Assert.Throws<InvalidOperationException>(() => new RetriedWork("test"));

    [Fact]
    public void Backoff_grows_until_it_is_reset()
    {
        RetryPause pause = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
        Assert.Equal([1, 2, 4, 5, 5], Enumerable.Range(0, 5).Select(_ => pause.Next().TotalSeconds));
        pause.Reset();
        Assert.Equal(1, pause.Next().TotalSeconds);
    }

    private Func<CancellationToken, Task<TimeSpan>> Round(TimeSpan pause) => _ =>
    {
        Interlocked.Increment(ref _rounds);
        return Task.FromResult(pause);
    };
}
