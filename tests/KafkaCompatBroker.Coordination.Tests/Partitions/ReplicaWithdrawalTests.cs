using KafkaCompatBroker.Coordination.Partitions;

namespace KafkaCompatBroker.Coordination.Tests.Partitions;

/// <summary>When a replica with a fault leaves the ISR, and when it returns.</summary>
public sealed class ReplicaWithdrawalTests
{
    private const int MinInSync = 2;

    private readonly ReplicaWithdrawal _replica = new();

    [Theory]
    [InlineData(ReplicaFaults.DiskFull, 2, true)]
    [InlineData(ReplicaFaults.DiskFull, 1, false)]
    [InlineData(ReplicaFaults.DiskStalled, 1, false)]
    [InlineData(ReplicaFaults.Damaged, 1, true)]
    [InlineData(ReplicaFaults.Damaged, 0, false)]
    [InlineData(ReplicaFaults.None, 2, false)]
    public void A_replica_withdraws_only_if_the_partition_can_do_without_it(ReplicaFaults faults, int othersInSync, bool withdraws)
    {
        _replica.Report(faults);

        Assert.Equal(withdraws, _replica.Decide(othersInSync, MinInSync, nowMs: 0));
        Assert.Equal(withdraws, _replica.IsWanted);
    }

    [Fact]
    public void A_replica_stays_out_until_every_fault_is_cleared()
    {
        _replica.Report(ReplicaFaults.DiskFull | ReplicaFaults.Damaged);
        _replica.Decide(2, MinInSync, nowMs: 0);

        _replica.Clear(ReplicaFaults.DiskFull, nowMs: 0);
        Assert.False(_replica.Decide(2, MinInSync, nowMs: 3_600_000));

        _replica.Clear(ReplicaFaults.Damaged, nowMs: 3_600_000);
        Assert.True(_replica.Decide(2, MinInSync, nowMs: 3_700_000));
        Assert.False(_replica.IsWanted);
    }

    [Fact]
    public void Each_relapse_makes_the_probation_longer()
    {
        long nowMs = 0;
        List<long> probationsMs = [];
        for (int relapse = 0; relapse < 6; relapse++)
        {
            _replica.Report(ReplicaFaults.DiskStalled);
            Assert.True(_replica.Decide(2, MinInSync, nowMs));
            _replica.Clear(ReplicaFaults.DiskStalled, nowMs);
            long healthyMs = nowMs;
            while (!_replica.Decide(2, MinInSync, nowMs)) nowMs += 1_000;
            probationsMs.Add(nowMs - healthyMs);
        }

        Assert.Equal([2_000, 8_000, 32_000, 128_000, 300_000, 300_000], probationsMs);
        Assert.False(_replica.CanBeDiscarded(nowMs));
        Assert.True(_replica.CanBeDiscarded(nowMs + 600_000));
    }

    [Fact]
    public void A_replica_that_the_partition_needs_returns_with_its_fault_and_does_not_leave_again_at_once()
    {
        _replica.Report(ReplicaFaults.DiskStalled);
        _replica.Decide(2, MinInSync, nowMs: 0);

        Assert.True(_replica.Decide(othersInSync: 1, MinInSync, nowMs: 10));
        Assert.False(_replica.IsWanted);
        Assert.False(_replica.Decide(othersInSync: 2, MinInSync, nowMs: 59_000));
        Assert.True(_replica.Decide(othersInSync: 2, MinInSync, nowMs: 61_000));
    }
}
