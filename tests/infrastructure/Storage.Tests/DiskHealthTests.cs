using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Policies;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>What samples of a directory's calls say about its disk.</summary>
public sealed class DiskHealthTests
{
    private const long TimeoutMs = 5_000;
    private const long IntervalMs = 25;

    private static readonly CallSample Idle = new(0, HasOverrun: false, HasProgress: false);
    private static readonly CallSample Hanging = new(1, HasOverrun: true, HasProgress: false);

    private readonly DiskHealth _health = new(TimeoutMs);

    [Fact]
    public void A_call_overruns_when_two_samples_see_it_however_many_others_come_and_go()
    {
        using StorageLane lane = new("unused");
        DiskActivity disk = new(lane);
        using (disk.BeginWrite())
        {
            Assert.False(disk.Writes.Sample().HasOverrun);
            disk.BeginWrite().Dispose();
            Assert.Equal(Hanging, disk.Writes.Sample());
        }

        using (disk.BeginWrite()) Assert.False(disk.Writes.Sample().HasOverrun);
    }

    [Fact]
    public void A_write_that_hangs_makes_the_disk_slow_at_once_and_stalled_after_the_timeout()
    {
        Pass(IntervalMs, Hanging, Idle);
        Assert.Equal((true, false), (_health.IsSlow, _health.IsStalled));
        Pass(TimeoutMs, Hanging, Idle);
        Assert.True(_health.IsStalled);

        Pass(IntervalMs, Idle, Idle);
        Assert.Equal((true, false), (_health.IsSlow, _health.IsStalled));
        Pass(1_000, Idle, Idle);
        Assert.False(_health.IsSlow);
    }

    [Fact]
    public void A_disk_that_completes_some_writes_is_not_stalled()
    {
        for (int round = 0; round < 10; round++)
        {
            Pass(TimeoutMs - 1_000, Hanging, Idle);
            Assert.False(_health.IsStalled);
            Pass(IntervalMs, Hanging with { HasProgress = true }, Idle);
        }
    }

    [Fact]
    public void Syncs_that_hang_stall_the_disk_though_the_page_cache_takes_writes()
    {
        CallSample flowing = Idle with { HasProgress = true };
        Pass(1_000, flowing, Hanging);
        Assert.False(_health.IsSlow);
        Pass(TimeoutMs, flowing, Hanging);
        Assert.True(_health.IsStalled);
    }

    [Fact]
    public void A_pause_of_the_whole_process_is_no_stall()
    {
        _health.Update(Hanging, Idle, hasLongWrites: false, elapsedMs: 10 * TimeoutMs);
        Assert.False(_health.IsStalled);
    }

    private void Pass(long milliseconds, CallSample writes, CallSample syncs)
    {
        for (long passed = 0; passed < milliseconds; passed += IntervalMs) _health.Update(writes, syncs, hasLongWrites: false, IntervalMs);
    }
}
