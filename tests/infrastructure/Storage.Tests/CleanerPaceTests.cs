using KafkaCompatBroker.Storage.Compaction;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class CleanerPaceTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_throttled_cleaner_waits_until_the_limit_is_raised_or_the_broker_stops(bool stops)
    {
        using CancellationTokenSource stopping = new();
        CleanerPace pace = new(TimeProvider.System, stopping.Token) { BytesPerSecondMax = 1 };
        pace.Throttle(1_000_000);
        Task waiting = new(() => pace.Throttle(1));
        Thread cleaner = new(waiting.RunSynchronously) { IsBackground = true };
        cleaner.Start();
        await Testing.Eventually.UntilAsync(() => waiting.IsCompleted || cleaner.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        Assert.False(waiting.IsCompleted);

        if (stops) await stopping.CancelAsync();
        else pace.BytesPerSecondMax = 1e9;

        await Testing.Eventually.UntilAsync(() => waiting.IsCompleted);
        Assert.Equal(stops, waiting.Exception?.InnerException is OperationCanceledException);
    }
}
