using KafkaCompatBroker.Storage.Compaction;

namespace KafkaCompatBroker.Storage.Tests;

public class FailureBackoffTests
{
    [Fact]
    public void Rounds_that_run_out_of_memory_become_rarer_until_one_succeeds()
    {
        var backoff = new FailureBackoff();
        int[] rounds = [.. Enumerable.Range(0, 190).Where(Runs)];

        Assert.Equal([0, 1, 2, 4, 8, 16, 32, 64, 124, 184, 185, 186, 187, 188, 189], rounds);

        bool Runs(int minute)
        {
            if (backoff.IsWaiting(minute * 60_000L)) return false;

            backoff.OnRoundEnded(hasFailed: minute < 180, minute * 60_000L);
            return true;
        }
    }

    [Fact]
    public void A_log_without_room_waits_five_minutes_at_most()
    {
        var backoff = new FailureBackoff();
        for (int round = 0; round < 10; round++) backoff.OnRoundEnded(hasFailed: true, 0, lacksRoom: true);

        Assert.Equal((true, false), (backoff.IsWaiting(299_999), backoff.IsWaiting(300_000)));
    }
}
