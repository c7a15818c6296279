using System.Collections.Concurrent;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Bounds;

/// <summary>
/// What the followers of this broker have no memory for. They cannot refuse what they replicate or take over, and their pools may be full
/// of other kinds than the leader's. So they tell it with each fetch, and it refuses in their place. Thread-safe.
/// </summary>
internal sealed class FollowerRefusals(TimeProvider time)
{
    // A follower that is gone must not close the cluster for good.
    private const int LifeMs = 60_000;

    private readonly ConcurrentDictionary<int, (int Bits, long AtMs)> _byFollower = [];
    private volatile bool _hasHeard;

    /// <summary>The bits are part of the Fetch request, so the order of the kinds and of the needs must stay.</summary>
    public static int BitOf(int kind, StateNeed need) => 1 << ((4 * kind) + (int)need);

    public void Note(int follower, int bits)
    {
        if (bits == 0 && !_hasHeard) return;
        _hasHeard = true;
        if (bits == 0) _byFollower.TryRemove(follower, out _);
        else _byFollower[follower] = (bits, time.MonotonicMs());
    }

    /// <summary>The id of a follower that has any of the bits set, or null.</summary>
    public int? FindRefusing(int bits)
    {
        if (!_hasHeard) return null;
        foreach ((int follower, (int refused, long atMs)) in _byFollower)
        {
            if ((refused & bits) != 0 && time.MonotonicMs() - atMs < LifeMs) return follower;
        }

        return null;
    }
}
