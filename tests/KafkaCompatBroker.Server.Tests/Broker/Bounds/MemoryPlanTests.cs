using KafkaCompatBroker.Memory;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

public sealed class MemoryPlanTests
{
    private const long MiB = 1024 * 1024;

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
}
