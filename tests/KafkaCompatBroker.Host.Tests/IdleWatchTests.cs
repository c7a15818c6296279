using KafkaCompatBroker.Host.Idle;

namespace KafkaCompatBroker.Host.Tests;

public sealed class IdleWatchTests
{
    private readonly IdleWatch _watch = new(TimeSpan.Zero);

    [Fact]
    public void A_busy_node_does_not_collect_until_an_interval_was_idle()
    {
        Assert.False(IsDue(cpuMs: 500, allocatedKib: 5_000));
        Assert.False(IsDue(cpuMs: 1_000, allocatedKib: 5_001));
        Assert.True(IsDue(cpuMs: 1_010, allocatedKib: 5_002));
    }

    [Fact]
    public void An_idle_node_collects_whenever_enough_garbage_has_accumulated()
    {
        Assert.True(IsDue(cpuMs: 10, allocatedKib: 2_000));
        Assert.False(IsDue(cpuMs: 20, allocatedKib: 2_600));
        Assert.True(IsDue(cpuMs: 30, allocatedKib: 3_200));
    }

    [Fact]
    public void A_large_heap_waits_for_more_garbage()
    {
        Assert.False(IsDue(cpuMs: 10, allocatedKib: 20_000, heapKib: 100_000));
        Assert.True(IsDue(cpuMs: 20, allocatedKib: 30_000, heapKib: 100_000));
    }

    private bool IsDue(int cpuMs, int allocatedKib, int heapKib = 2_000) =>
        _watch.IsDue(TimeSpan.FromMilliseconds(cpuMs), allocatedKib * 1024, heapKib * 1024);
}
