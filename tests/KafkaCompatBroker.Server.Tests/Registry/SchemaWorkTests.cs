using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class SchemaWorkTests
{
    [Fact]
    public async Task Endless_work_delays_no_look_up_and_ends_when_its_sender_leaves()
    {
        SchemaWork work = new(new FakeTimeProvider());
        using CancellationTokenSource leaving = new();
        int running = 0;
        Task[] endless = [.. Enumerable.Range(0, 10).Select(sender => Task.Run(() => work.RunAsync($"{sender}", Endless, leaving.Token)))];
        await Eventually.UntilAsync(() => Volatile.Read(ref running) == 2);

        Assert.Equal(5, await work.LookUpAsync("0", Parse, CancellationToken.None));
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
    public async Task The_look_ups_of_one_sender_do_not_all_come_before_that_of_another()
    {
        SchemaWork work = new(new FakeTimeProvider());
        List<string> order = [];
        List<Task> waiting = [];
        await work.LookUpAsync("ann", QueueOthers, CancellationToken.None);
        await Task.WhenAll(waiting);
        Assert.NotEqual("ann", order[0]);

        // Several others, because a sender may share its slot with ann.
        int QueueOthers(WorkBudget budget)
        {
            budget.Charge();
            foreach (string sender in (string[])["ann", "ann", "b", "c", "d", "e", "f"])
            {
                waiting.Add(work.LookUpAsync(sender, own => Note(sender, own), CancellationToken.None));
            }

            return 0;
        }

        int Note(string sender, WorkBudget budget)
        {
            budget.Charge();
            order.Add(sender);
            return 0;
        }
    }

    [Fact]
    public void Reading_metadata_is_charged_by_its_size()
    {
        SchemaContent content = new(new("AVRO", "\"int\"", []), $$$"""{"properties":{"a":"{{{new string('x', 10_000)}}}"}}""", null);
        Assert.Throws<WorkBudgetException>(() => content.ReadMetadataProperties(new(stepsMax: 1_000)));
    }

    [Fact]
    public async Task Work_that_keeps_too_much_memory_is_ended_with_the_limit()
    {
        SchemaWork work = new(new FakeTimeProvider()) { BytesMax = 8 * 1024 * 1024 };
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
}
