using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Simulation.Replication.Nodes;

namespace KafkaCompatBroker.Simulation.Replication.Checks;

/// <summary>
/// No write waits for a replica that is outside the ISR and not proposed for it, unless that replica is about to catch up. The state at
/// the end of a history cannot show such a pause.
/// </summary>
internal sealed class PauseChecks
{
    private const int FetchesBehindMax = 2;

    // For each run of a follower: how far it has copied, and where the leader's log ended at each fetch that was served.
    private readonly Dictionary<(Partition Leader, int LeaderEpoch, BrokerProcess Follower), (long Offset, List<long> Ends)> _fetches = [];

    /// <summary>A fetch arrives at the leader. The result is to be called if the leader serves it.</summary>
    public Action Fetching(BrokerProcess leader, Partition partition, int leaderEpoch, BrokerProcess follower, long offset)
    {
        var key = (partition, leaderEpoch, follower);
        (long copied, List<long> ends) = _fetches.GetValueOrDefault(key, (0, []));
        _fetches[key] = (Math.Max(copied, offset), ends);
        long end = partition.Log.LogEndOffset;
        return () =>
        {
            ends.Add(end);
            long required = ends[Math.Max(0, ends.Count - 1 - FetchesBehindMax)];
            if (!follower.IsAlive || _fetches[key].Offset >= required || !WaitsFor(leader, partition, follower.Id)) return;
            throw new InvariantViolation("NoPause", $"{partition.Name} waits for {follower.Id} at {offset}, which is behind {required}");
        };
    }

    /// <summary>Nor does a write wait for such a replica once the leader knows that its broker is fenced.</summary>
    public static void Look(BrokerProcess leader)
    {
        foreach (BrokerImage fenced in leader.Host.Image.Brokers.Values.Where(static broker => broker.IsFenced))
        {
            if (leader.Host.Partitions.FirstOrDefault(partition => WaitsFor(leader, partition, fenced.Id)) is not { } waiting) continue;
            throw new InvariantViolation("NoPause", $"{waiting.Name} waits for {fenced.Id}, which is fenced");
        }
    }

    private static bool WaitsFor(BrokerProcess leader, Partition partition, int id) =>
        partition.IsJoining(id) && !leader.Proposer.IsProposed(partition, id) && partition.HighWatermark < partition.Log.LogEndOffset;
}
