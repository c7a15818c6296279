using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Timing;

public sealed class PeriodicWorkTests
{
    [Fact]
    public async Task Failed_work_is_retried()
    {
        using var timers = new TimerQueue(TimeProvider.System);
        var work = new FailingOnce(timers);
        work.Start();
        Assert.Equal(2, await work.Succeeded.Task.WaitAsync(TimeSpan.FromSeconds(30)));
        work.Stop();
    }

    [Fact]
    public void Backoff_grows_until_it_is_reset()
    {
        var pause = new RetryPause(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));
        Assert.Equal([1, 2, 4, 5, 5], Enumerable.Range(0, 5).Select(_ => pause.Next().TotalSeconds));
        pause.Reset();
        Assert.Equal(1, pause.Next().TotalSeconds);
    }

    private sealed class FailingOnce(TimerQueue timers) : PeriodicWork(timers, TimeProvider.System, NullLogger.Instance)
    {
        private int _runs;

        public TaskCompletionSource<int> Succeeded { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override long IntervalMs => 1;

        protected override void Run(long nowMs)
        {
            if (++_runs == 1) throw new InvalidOperationException("nobody thought of this");
            Succeeded.TrySetResult(_runs);
        }
    }
}
