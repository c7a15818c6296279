using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class SchemaWorkTests
{
    [Fact]
    public async Task Endless_work_delays_no_look_up_and_ends_when_its_sender_leaves()
    {
        SchemaWork work = new(new StoppedClock());
        using CancellationTokenSource leaving = new();
        int running = 0;
        Task[] endless = [.. Enumerable.Range(0, 10).Select(sender => Task.Run(() => work.RunAsync($"{sender}", Endless, leaving.Token)))];
        await Eventually.UntilAsync(() => Volatile.Read(ref running) == 2);

        Assert.Equal(5, await work.LookUpAsync(Parse, CancellationToken.None));
        Assert.Equal(2, running);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(endless));
        Assert.Equal(5, await work.RunAsync("0", Parse, CancellationToken.None));

        long Endless(WorkBudget budget)
        {
            Interlocked.Increment(ref running);
            while (true)
            {
                Thread.Sleep(1);
                budget.Charge(100);
            }
        }

        static long Parse(WorkBudget budget)
        {
            budget.Charge(5);
            return budget.Steps;
        }
    }

    [Fact]
    public async Task Work_that_keeps_too_much_memory_is_ended_with_the_limit()
    {
        SchemaWork work = new(new StoppedClock()) { BytesMax = 8 * 1024 * 1024 };
        WorkBudgetException refusal = await Assert.ThrowsAsync<WorkBudgetException>(() => work.RunAsync(
            "",
            static budget =>
            {
                List<byte[]> kept = [];
                for (; kept.Count < 2_000; kept.Add(new byte[512 * 1024])) budget.Charge(1_000);
                return kept;
            },
            CancellationToken.None));
        Assert.Contains("8 MiB", refusal.Message, StringComparison.Ordinal);
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
