using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>When a replica with a fault requests to leave the ISR, when it returns, and when it may lead again.</summary>
public sealed class ReplicaWithdrawalTests
{
    private static readonly WithdrawalFacts OfThree =
        new(IsLeader: false, OthersInSync: 2, OthersWriting: 2, InSyncRequired: 1, IsCheckedByController: true);

    private readonly ReplicaWithdrawal _replica = new();

    [Theory]
    [InlineData(ReplicaFaults.DiskFull, 2, 2, true)]
    [InlineData(ReplicaFaults.DiskFull, 1, 2, false)]
    [InlineData(ReplicaFaults.DiskStalled, 2, 1, true)]
    [InlineData(ReplicaFaults.DiskStalled, 1, 1, false)]
    [InlineData(ReplicaFaults.DiskStalled, 2, 3, false)]
    [InlineData(ReplicaFaults.Damaged, 2, 1, false)]
    [InlineData(ReplicaFaults.None, 2, 1, false)]
    public void A_replica_withdraws_only_if_two_others_and_the_minimum_write(ReplicaFaults faults, int writing, int minimum, bool withdraws)
    {
        _replica.Report(faults);

        Assert.Equal(withdraws, _replica.Decide(OfThree with { OthersWriting = writing, InSyncRequired = minimum }, nowMs: 0));
        Assert.Equal(withdraws, _replica.ShouldLeaveIsr);
    }

    [Theory]
    [InlineData(ReplicaFaults.DiskStalled, true, 1, true)]
    [InlineData(ReplicaFaults.DiskStalled, false, 1, false)]
    [InlineData(ReplicaFaults.DiskStalled, false, 2, true)]
    [InlineData(ReplicaFaults.Damaged, true, 1, true)]
    public void Under_the_controller_of_Kafka_replicas_cannot_leave_a_single_one_to_acknowledge(
        ReplicaFaults faults, bool isLeader, int minimum, bool withdraws)
    {
        _replica.Report(faults);
        WithdrawalFacts facts = OfThree with { IsLeader = isLeader, InSyncRequired = minimum, IsCheckedByController = false };

        Assert.Equal(withdraws, _replica.Decide(facts, nowMs: 0));
    }

    [Fact]
    public void A_replica_returns_as_soon_as_every_fault_is_cleared()
    {
        _replica.Report(ReplicaFaults.DiskFull | ReplicaFaults.DiskStalled);
        _replica.Decide(OfThree, nowMs: 0);

        _replica.Clear(ReplicaFaults.DiskFull);
        Assert.False(_replica.Decide(OfThree, nowMs: 3_600_000));

        _replica.Clear(ReplicaFaults.DiskStalled);
        Assert.True(_replica.Decide(OfThree, nowMs: 3_600_000));
        Assert.False(_replica.ShouldLeaveIsr);
    }

    [Fact]
    public void A_replica_that_the_partition_needs_returns_with_its_fault_and_does_not_leave_again_at_once()
    {
        _replica.Report(ReplicaFaults.DiskStalled);
        _replica.Decide(OfThree, nowMs: 0);

        Assert.True(_replica.Decide(OfThree with { OthersInSync = 1, OthersWriting = 1 }, nowMs: 10));
        Assert.False(_replica.ShouldLeaveIsr);
        Assert.False(_replica.Decide(OfThree, nowMs: 59_000));
        Assert.True(_replica.Decide(OfThree, nowMs: 61_000));
    }

    [Fact]
    public void A_request_that_the_controller_refuses_is_repeated_with_a_backoff()
    {
        _replica.Report(ReplicaFaults.DiskFull);
        List<long> requestsMs = [];
        for (long nowMs = 0; nowMs < 12_000; nowMs += 100)
        {
            if (!_replica.Decide(OfThree, nowMs)) continue;
            requestsMs.Add(nowMs);
            _replica.Refused(nowMs);
        }

        Assert.Equal([0, 100, 300, 700, 1_500, 3_100, 6_300, 11_300], requestsMs);
    }

    [Fact]
    public void Each_relapse_makes_the_probation_longer()
    {
        DirectoryProbation probation = new();
        long nowMs = 0;
        List<long> probationsMs = [];
        for (int relapse = 0; relapse < 7; relapse++)
        {
            if (relapse == 6) nowMs += 600_000;
            Assert.Equal(DirectoryCondition.Stalled, probation.Update(DirectoryCondition.Stalled, nowMs));
            long healthyMs = nowMs += 5_000;
            while (probation.Update(DirectoryCondition.Healthy, nowMs) == DirectoryCondition.OnProbation) nowMs += 1_000;
            probationsMs.Add(nowMs - healthyMs);
        }

        Assert.Equal([2_000, 8_000, 32_000, 128_000, 300_000, 300_000, 2_000], probationsMs);
    }
}
