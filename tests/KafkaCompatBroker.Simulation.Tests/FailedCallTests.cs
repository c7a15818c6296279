using KafkaCompatBroker.Simulation.FailedCalls;
using KafkaCompatBroker.Simulation.Logs;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Every call to the disk fails in turn, of appends, rolls, truncations, compaction and retention.</summary>
[Trait("Group", "Slow")]
public sealed class FailedCallTests
{
    public static TheoryData<bool, bool, CallFailure> Cases
    {
        get
        {
            TheoryData<bool, bool, CallFailure> cases = [];
            foreach (CallFailure failure in Enum.GetValues<CallFailure>())
            {
                cases.Add(true, false, failure);
                cases.Add(true, true, failure);
                cases.Add(false, false, failure);
                cases.Add(false, true, failure);
            }

            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Log_and_replica_agree_after_a_failed_call_and_the_work_succeeds_later(bool isLeader, bool flushes, CallFailure failure)
    {
        foreach (Aftermath aftermath in Enum.GetValues<Aftermath>())
        {
            (int calls, IReadOnlyList<string> violations) =
                new FailedCallRun(isLeader, flushes, failure, aftermath).FailEachCall(step: 1);

            Assert.True(violations.Count == 0, $"{aftermath}, {violations.Count} of {calls}:\n{string.Join('\n', violations)}");
            Assert.True(calls > 100, $"{calls} calls say little");
        }
    }

    [Fact]
    public void A_follower_without_space_deletes_what_its_leader_has_deleted()
    {
        ScriptedReplica replica = new(flushesEveryAppend: false);
        replica.Copy(10, highWatermark: 8);
        long sizeBytes = replica.Log.SizeBytes;
        replica.Disk.IsFull = true;

        Assert.False(replica.Copy(12, highWatermark: 12, leaderStart: 9));
        replica.RunPeriodicTasks();

        Assert.Equal((9, 10), (replica.Log.LogStartOffset, replica.Log.LogEndOffset));
        Assert.True(replica.Log.SizeBytes < sizeBytes);
    }
}
