using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>
/// For how long each broker has been fenced or in sync. The times begin when this controller first looks, so a new controller does not
/// take a broker for lost because it has not heard from it yet.
/// </summary>
internal sealed class BrokerHistory
{
    private const long SteadyMs = 3_000;

    private readonly Dictionary<int, (long Epoch, long SinceMs)> _fenced = [];
    private readonly Dictionary<int, (long Epoch, long SinceMs)> _inSync = [];
    private readonly Dictionary<int, (long Epoch, long SinceMs)> _fencedByMajorityTime = [];
    private long? _disturbedAtMs;
    private long _nowMs;

    // A clock that runs only while most brokers are up. After a wider outage the last to return still have their time.
    private long _majorityMs;
    private bool _hasMajority;

    /// <summary>Brokers whose replicas are replaced.</summary>
    public HashSet<int> Lost { get; private set; } = [];

    /// <summary>Why the disk limit and evening out have to wait; null when they do not.</summary>
    public string? Disturbance { get; private set; }

    public void Observe(BalanceView view, ClusterSurvey survey, long nowMs)
    {
        MetadataImage image = view.Image;
        if (_hasMajority) _majorityMs += nowMs - _nowMs;
        _nowMs = nowMs;
        foreach ((int id, ClusterSurvey.NodeCounts counts) in survey.Nodes)
        {
            long epoch = image.Brokers.GetValueOrDefault(id)?.Epoch ?? -1;
            Track(_fenced, id, epoch, !image.IsAlive(id) && image.IntentOf(id) != NodeIntent.Maintenance, nowMs);
            Track(_fencedByMajorityTime, id, epoch, _fenced.ContainsKey(id), _majorityMs);
            Track(_inSync, id, epoch, image.IsActive(id) && counts.OutOfSync == counts.Offline, nowMs);
        }

        // With half of the brokers fenced, a fault of the network is more likely than their loss. A broker without replicas does not count.
        int[] members = [.. survey.Nodes.Keys.Where(id => !image.IsDraining(id) && (image.IsAlive(id) || survey.Nodes[id].Replicas > 0))];
        _hasMajority = 2 * members.Count(image.IsAlive) > members.Length;
        long lostAfterMs = view.Setting(BalanceDefinitions.LostAfterMs);

        // The command to balance once does not ask for the replicas of a broker that is down to be replaced.
        bool mayLose = view.Mode != "manual" && lostAfterMs >= 0 && _hasMajority;
        bool IsOverdue(int id) => _fencedByMajorityTime.TryGetValue(id, out var state) && _majorityMs - state.SinceMs >= lostAfterMs;
        Lost = mayLose ? [.. survey.Nodes.Keys.Where(IsOverdue)] : [];
        Disturbance = members.Except(Lost).Select(id =>
            image.IsInMaintenance(id) ? $"broker {id} is in maintenance. End that with kafka-broker nodes resume {id}"
            : !image.IsActive(id) ? $"broker {id} is down. Start it, or replace it"
            : survey.Nodes[id].OutOfSync > 0 ? $"broker {id} has replicas that are not in sync" : null)
                .FirstOrDefault(static why => why is not null);
        if (Disturbance is not null) _disturbedAtMs = nowMs;
        else if (nowMs - _disturbedAtMs < view.Setting(BalanceDefinitions.SettleMs)) Disturbance = "balance.settle.ms has not passed";
    }

    /// <summary>Ends the wait after a disturbance that is over.</summary>
    public void SkipSettling() => _disturbedAtMs = null;

    /// <summary>Negative for a broker that is not fenced, or is expected back from maintenance.</summary>
    public long FencedMs(int id) => _fenced.TryGetValue(id, out var state) ? _nowMs - state.SinceMs : -1;

    /// <summary>Whether all replicas in the working directories of a broker have been in sync for a few seconds.</summary>
    public bool IsSteady(int id) => _inSync.TryGetValue(id, out var state) && _nowMs - state.SinceMs >= SteadyMs;

    private static void Track(Dictionary<int, (long Epoch, long SinceMs)> states, int id, long epoch, bool holds, long nowMs)
    {
        if (!holds) states.Remove(id);
        else if (!states.TryGetValue(id, out var state) || state.Epoch != epoch) states[id] = (epoch, nowMs);
    }
}
