using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Quorum.Tests;

public sealed class FullDiskRecoveryTests
{
    private const int Local = 1;
    private const int None = QuorumStateRecord.NoLeader;

    private readonly FullDiskRecovery _recovery = new(Local);

    [Fact]
    public void The_first_restart_is_at_once_and_later_ones_back_off_until_the_disk_has_had_room_for_a_while()
    {
        List<long> delaysMs = [];
        for (long nowMs = 0; delaysMs.Count < 8; nowMs = _recovery.RestartMs)
        {
            _recovery.Failed(new(1, None), nowMs);
            delaysMs.Add(_recovery.RestartMs - nowMs);
        }

        _recovery.Failed(new(1, None), 60_000);

        Assert.Equal([0, 50, 100, 200, 400, 800, 1_000, 1_000], delaysMs);
        Assert.Equal(60_000, _recovery.RestartMs);
    }

    [Fact]
    public void A_node_whose_core_has_failed_does_not_announce_itself() =>
        Assert.Equal(new Leadership(4, None), _recovery.Failed(new(4, Local), 0));

    [Fact]
    public void A_leader_whose_epoch_was_not_stored_stays_known_until_a_later_epoch()
    {
        Assert.Equal(new Leadership(5, 3), _recovery.Failed(new(5, 3), 0));

        Assert.True(_recovery.IsOutdated(new(4, 2)));
        Assert.Equal(new Leadership(5, 3), _recovery.Failed(new(4, 2), 0));
        Assert.False(_recovery.IsOutdated(new(5, None)));
        Assert.Equal(new Leadership(6, None), _recovery.Failed(new(6, None), 0));
    }
}
