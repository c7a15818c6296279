using System.Text.RegularExpressions;
using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed partial class MemoryPlanTests
{
    private const long MiB = 1024 * 1024;
    private const string Page = "memory.md";

    private static readonly (string Name, string Property, Func<MemoryPlan, long> Bytes, bool Shrinks)[] Rows =
    [
        ("[Client state](#limits-on-client-state)", "state.memory.bytes", static plan => plan.StateBytes, false),
        ("Requests", "queued.max.request.bytes", static plan => plan.RequestBytes, true),
        ("Decoded requests and their responses", "", static plan => plan.MessageBytes, true),
        ("Small reads for responses in flight", "", static plan => plan.RecordReadBytes, true),
        ("Send buffers", "", static plan => plan.SendBufferBytes, true),
        ("The four above together; above this, each shrinks to a quarter", "", static plan => plan.CommonBytes, true),
        ("Responses that followers receive", "", static plan => plan.FollowerBytes, true),
        ("Free buffers, kept for four seconds", "", static plan => plan.IdleBufferBytes, true),
        ("Keys of a round of compaction", "log.cleaner.dedupe.buffer.size", static plan => plan.CleanerBytes, true),
        ("Fetch sessions; further consumers fetch without one", "", static plan => plan.FetchSessionBytes, false),
        ("Remote reads", "tier.read.memory.bytes", static plan => plan.RemoteReadBytes, false),
        ("Quota tracking; the least recently active client is dropped", "", static plan => plan.QuotaBytes, false),
        ("Remembered positions of consumer lag", "", static plan => plan.LagBytes, false),
        ("Threads, codecs and garbage, with two processors", "", static plan => plan.RuntimeBytes, false),
        ("Responses that clients have stopped reading, within the budgets above", "", static plan => plan.UnreadBytes, false),
        ("Mapped segments, outside the heap", "", static plan => plan.MappingBytes, false),
    ];

    [Fact]
    public void What_can_be_in_use_at_the_same_time_fits_every_heap()
    {
        for (long limit = 128 * MiB; limit <= 256 * 1024 * MiB; limit += limit / 8)
        {
            foreach (int processors in (int[])[1, 2, 16, 96, 512])
            {
                MemoryPlan plan = new(limit / 4 * 3, processors);
                long ceiling = plan.StateCeilingBytes(plan.StateBytes);
                for (long state = 0; state <= ceiling; state += ceiling / 20, plan.AddState(ceiling / 20))
                {
                    long bytes = state + plan.FixedBytes + Buffers(plan);
                    Assert.True(bytes <= plan.HeapBytes, $"{bytes} bytes under a limit of {limit}, with {state} of state");
                }

                Assert.True(ceiling + plan.LargestItemBytes <= plan.FullBytes, $"no room for the largest request under {limit}");
            }
        }

        // The worst order: some fill the common share, and then each takes its guaranteed quarter and its headroom.
        static long Buffers(MemoryPlan plan) => ((long[])
        [
            plan.CommonBytes, plan.RecordReadBytes / 4, plan.SendBufferBytes / 4,
            plan.FollowerBytes, plan.IdleBufferBytes, plan.CleanerBytes,
            .. from isOfClients in (bool[])[true, false, false]
               from budget in (long[])[plan.RequestBytes, plan.MessageBytes]
               select (budget / 4) + MemoryPlan.Headroom(budget, isOfClients),
        ]).Sum(plan.Shrink);
    }

    [Theory]
    [InlineData(192, 96, 6)]
    [InlineData(192, 2, 2)]
    [InlineData(24, 96, 2)]
    [InlineData(3072, 96, 96)]
    public void Only_little_memory_limits_the_threads(long heapMebibytes, int processors, int expected) =>
        Assert.Equal(expected, new MemoryPlan(heapMebibytes * MiB, processors).Processors);

    [Fact]
    public void The_table_of_the_manual_is_current()
    {
        MemoryPlan[] plans = [Plan(256, isFull: false), Plan(256, isFull: true), Plan(1024, false), Plan(1024, true), Plan(8192, false)];
        string table = "| Budget, in MiB | Property | Limit of 256 MiB | with a full pool | 1 GiB | with a full pool | 8 GiB |\n"
            + "|---|---|--:|--:|--:|--:|--:|\n" + string.Concat(
                from row in Rows
                let sizes = plans.Select(plan => ((row.Shrinks ? plan.Shrink(row.Bytes(plan)) : row.Bytes(plan)) + (MiB / 2)) / MiB)
                select $"| {row.Name} |{(row.Property == "" ? "" : $" `{row.Property}`")} | {string.Join(" | ", sizes)} |\n");
        string page = File.ReadAllText(Path.Combine(Folders.Repository, "docs", "how-to", Page));
        string expected = Table().Replace(page, table);

        Assert.Contains(table, expected, StringComparison.Ordinal);
        Assert.Equal(expected, GeneratedPage.Current(Page, expected, "how-to"));

        static MemoryPlan Plan(long limitMebibytes, bool isFull)
        {
            MemoryPlan plan = new(limitMebibytes * MiB / 4 * 3, processors: 2);
            plan.AddState(isFull ? plan.StateBytes : 0);
            return plan;
        }
    }

    [GeneratedRegex(@"(?<=<!-- Generated: run MemoryPlanTests with UPDATE_DOCS=1\. -->\n)(\|.*\n)+")]
    private static partial Regex Table();
}
