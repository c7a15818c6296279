using KafkaCompatBroker.Broker.Coordinators.Transactions;
using Microsoft.Extensions.Time.Testing;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

public sealed class CommitGateTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_lease_that_nobody_releases_ends_by_itself()
    {
        CommitGate gate = new(_time);
        Assert.True(gate.Opened.IsCompleted);
        Assert.NotEqual(CommitGate.NoLease, gate.TryClose());
        Task commit = gate.Opened;

        _time.Advance(TimeSpan.FromMilliseconds(CommitGate.LeaseMs - 1));
        Assert.False(commit.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(1));

        await UntilAsync(() => commit.IsCompleted);
    }

    [Fact]
    public void Only_its_holder_releases_a_lease_and_the_next_follows_after_nine_times_as_long()
    {
        CommitGate gate = new(_time);
        long lease = gate.TryClose();
        gate.Open(gate.TryClose());
        Assert.False(gate.Opened.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(9));

        Assert.Equal(90, gate.Open(lease));

        Assert.True(gate.Opened.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(89));
        Assert.Equal(CommitGate.NoLease, gate.TryClose());
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.NotEqual(CommitGate.NoLease, gate.TryClose());
        gate.Open(lease);
        Assert.False(gate.Opened.IsCompleted);
    }
}
