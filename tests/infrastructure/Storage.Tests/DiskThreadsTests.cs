using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class DiskThreadsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public void Work_never_waits_behind_blocked_work_while_a_thread_is_idle_or_can_start(int idleMsMax)
    {
        using DiskThreads threads = new("test", threadsMax: 16, idleMsMax);
        foreach (int count in (int[])[4, 4, 16, 16, 8, 16])
        {
            using CountdownEvent running = new(count);
            using ManualResetEventSlim released = new();
            for (int i = 0; i < count; i++) threads.Start(Block);

            int waiting = running.Wait(TimeSpan.FromMinutes(1)) ? 0 : running.CurrentCount;
            released.Set();
            Assert.Equal(0, waiting);
            SpinWait.SpinUntil(() => threads.IsIdle);

            void Block()
            {
                running.Signal();
                released.Wait();
            }
        }
    }
}
