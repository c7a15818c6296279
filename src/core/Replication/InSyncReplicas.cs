using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// The leader's view of a partition's followers: their progress, the ISR that the controller committed, and the pending ISR proposal. The
/// high watermark waits for the union of both, the maximal ISR (KIP-497).
/// </summary>
internal sealed class InSyncReplicas(int localId)
{
    private readonly Dictionary<int, ReplicaProgress> _followers = [];
    private PartitionAssignment _assignment = new(-1, -1, -1, [], []);
    private IsrProposal? _proposal;

    /// <summary>Whether no follower can hold the high watermark back.</summary>
    public bool IsAlone { get; private set; } = true;

    /// <summary>Size of the maximal ISR: the committed and the proposed members.</summary>
    public int MaximalCount
    {
        get
        {
            int count = _assignment.Isr.Count;
            if (_proposal is null) return count;
            foreach (IsrMember member in _proposal.Members) count += _assignment.Isr.Contains(member.BrokerId) ? 0 : 1;
            return count;
        }
    }

    public bool Contains(int replica) => _followers.ContainsKey(replica);

    public bool IsJoining(int replica) => _followers.TryGetValue(replica, out ReplicaProgress? follower) && follower.IsJoining;

    /// <summary>Applies a newer assignment. A pending proposal survives only if the controller has made no change since.</summary>
    public void Assign(in PartitionAssignment assignment, bool isNewEpoch, long nowMs)
    {
        if (isNewEpoch || assignment.PartitionEpoch > _assignment.PartitionEpoch) _proposal = null;
        _assignment = assignment;
        if (assignment.Leader != localId)
        {
            _followers.Clear();
        }
        else
        {
            FollowReplicas(isNewEpoch, nowMs);
        }

        UpdateIsAlone();
    }

    public void Fetched(in IncomingFetch fetch, long leaderLogEndOffset, long lagTimeMaxMs)
    {
        ReplicaProgress follower = _followers[fetch.ReplicaId];

        // A replica may still fetch after it has withdrawn. With a full disk it might never learn that this brought it back into the ISR.
        bool keepsUp = follower.Fetched(
            _assignment.Withdrawn.Contains(fetch.ReplicaId) ? fetch with { IsEligible = false } : fetch, leaderLogEndOffset);

        // That it was caught up a moment ago is not enough: writes would wait while it copies all that it has missed since.
        follower.IsJoining = keepsUp && follower.IsEligible && !_assignment.Isr.Contains(fetch.ReplicaId)
            && follower.IsCaughtUp(leaderLogEndOffset, fetch.NowMs, lagTimeMaxMs);
        UpdateIsAlone();
    }

    /// <summary>The lowest log end offset among the replicas that the high watermark waits for.</summary>
    public long LowestEnd(long leaderLogEndOffset)
    {
        long lowest = leaderLogEndOffset;
        foreach (ReplicaProgress follower in _followers.Values)
        {
            if (follower.LogEndOffset < lowest && (follower.IsJoining || IsMaximal(follower.ReplicaId)))
            {
                lowest = follower.LogEndOffset;
            }
        }

        return lowest;
    }

    /// <summary>The lowest log start of those followers that are alive.</summary>
    public long LowestStart(long leaderLogStartOffset, Func<int, bool> isAlive)
    {
        long lowest = leaderLogStartOffset;
        foreach (ReplicaProgress follower in _followers.Values)
        {
            if (follower.LogStartOffset < lowest && isAlive(follower.ReplicaId)) lowest = follower.LogStartOffset;
        }

        return lowest;
    }

    /// <summary>The most caught-up in-sync follower in the consumer's rack that has the offset; -1 when there is none.</summary>
    public int Nearest(NearbyReader reader, long fetchOffset)
    {
        ReplicaProgress? best = null;
        foreach (ReplicaProgress follower in _followers.Values)
        {
            bool holdsOffset = follower.LogEndOffset >= fetchOffset && follower.LogStartOffset <= fetchOffset;
            if (!holdsOffset || !_assignment.Isr.Contains(follower.ReplicaId) || reader.RackOf(follower.ReplicaId) != reader.Rack)
            {
                continue;
            }

            if (best is null || (follower.LogEndOffset, follower.LastCaughtUpMs, follower.ReplicaId)
                .CompareTo((best.LogEndOffset, best.LastCaughtUpMs, best.ReplicaId)) > 0)
            {
                best = follower;
            }
        }

        return best?.ReplicaId ?? -1;
    }

    public IsrProposal? Expand(int replica, long highWatermark, long epochStartOffset)
    {
        if (_proposal is not null || _assignment.Isr.Contains(replica) || !_followers.TryGetValue(replica, out ReplicaProgress? follower))
        {
            return null;
        }

        // A follower that has not reached the start of the epoch might lack records that the previous leader committed.
        return follower.IsEligible && follower.LogEndOffset >= highWatermark && follower.LogEndOffset >= epochStartOffset
            ? Propose([.. _assignment.Isr, replica])
            : null;
    }

    public IsrProposal? Shrink(long leaderLogEndOffset, long nowMs, long lagTimeMaxMs)
    {
        foreach (ReplicaProgress follower in _followers.Values)
        {
            follower.ClampTimestamps(nowMs);
            follower.IsJoining &= follower.IsCaughtUp(leaderLogEndOffset, nowMs, lagTimeMaxMs);
        }

        UpdateIsAlone();
        if (_proposal is not null) return null;

        int[] members = [.. _assignment.Isr.Where(replica =>
            replica == localId
                || (_followers.TryGetValue(replica, out ReplicaProgress? follower)
                    && follower.IsCaughtUp(leaderLogEndOffset, nowMs, lagTimeMaxMs)))];
        return members.Length < _assignment.Isr.Count ? Propose(members) : null;
    }

    public bool IsCurrent(IsrProposal proposal) => ReferenceEquals(_proposal, proposal);

    /// <summary>Lets the high watermark pass some followers outside the ISR, until they fetch again. A proposal stays pending.</summary>
    public void ForgetJoining(Func<int, bool> isForgotten)
    {
        foreach (ReplicaProgress follower in _followers.Values) follower.IsJoining &= !isForgotten(follower.ReplicaId);
        UpdateIsAlone();
    }

    public void Drop()
    {
        _proposal = null;
        UpdateIsAlone();
    }

    private IsrProposal Propose(IEnumerable<int> members)
    {
        // In Kafka's order, which tools print and scripts compare.
        _proposal = new(
            _assignment.LeaderEpoch,
            _assignment.PartitionEpoch,
            members.Order()
                .ToArray(id => new IsrMember(id, _followers.TryGetValue(id, out ReplicaProgress? follower) ? follower.BrokerEpoch : -1)))
        {
            Before = _assignment.Isr,
        };
        UpdateIsAlone();
        return _proposal;
    }

    private bool IsMaximal(int replica)
    {
        if (_assignment.Isr.Contains(replica)) return true;
        if (_proposal is null) return false;
        foreach (IsrMember member in _proposal.Members)
        {
            if (member.BrokerId == replica) return true;
        }

        return false;
    }

    private void FollowReplicas(bool isNewEpoch, long nowMs)
    {
        foreach (int gone in _followers.Keys.Except(_assignment.Replicas).ToArray()) _followers.Remove(gone);
        foreach (int replica in _assignment.Replicas)
        {
            if (replica == localId) continue;

            bool isKnown = _followers.TryGetValue(replica, out ReplicaProgress? follower);
            if (isKnown && !isNewEpoch)
            {
                // A follower that the controller removed from the ISR must fetch again before the high watermark waits for it.
                follower!.IsJoining = false;
                continue;
            }

            follower ??= _followers[replica] = new(replica);
            follower.Reset(_assignment.Isr.Contains(replica), nowMs);
        }
    }

    private void UpdateIsAlone()
    {
        bool isAlone = _assignment.Isr.Count <= 1 && _proposal is null;
        if (isAlone && _followers.Count > 0)
        {
            foreach (ReplicaProgress follower in _followers.Values) isAlone &= !follower.IsJoining;
        }

        IsAlone = isAlone;
    }
}
