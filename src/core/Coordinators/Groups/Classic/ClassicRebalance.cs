using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>
/// Drives a classic group from one generation to the next: waits for joins and syncs, and removes the members that time out. None of this
/// state is in the log.
/// </summary>
internal sealed class ClassicRebalance(ClassicGroup group)
{
    private readonly HashSet<string> _pendingSyncs = new(StringComparer.Ordinal);
    private Deadline? _joinDeadline;
    private Deadline? _syncDeadline;

    /// <summary>Set only during a group's initial rebalance.</summary>
    private InitialDelay? _initialDelay;

    private ClassicMembers Members => group.Members;

    private Deadline JoinDeadline => _joinDeadline ??= group.Table.Deadlines.Make(JoinDeadlineReached);

    /// <summary>Begins a rebalance, or goes on with the one that has begun.</summary>
    public void PrepareOrComplete(ShardStep step, string reason)
    {
        if (group.State != ClassicGroupState.PreparingRebalance) Prepare(step, reason);
        else CompleteIfAllJoined(step);
    }

    /// <summary>Starts a rebalance: all members must rejoin.</summary>
    /// <param name="reason">The reason, for the log message.</param>
    public void Prepare(ShardStep step, string reason)
    {
        step.AddEffect(new RebalanceBegan(group.GroupId, group.Generation, reason));
        if (group.State == ClassicGroupState.CompletingRebalance) AbandonGeneration(step);
        StopWaitingForSyncs();

        bool isFirst = group.IsEmpty;
        group.TransitionTo(ClassicGroupState.PreparingRebalance, step.WallClockMs);
        if (isFirst)
        {
            int delayMs = group.Table.Settings.InitialRebalanceDelayMs;
            _initialDelay = new InitialDelay(delayMs, Math.Max(Members.RebalanceTimeoutMs - delayMs, 0));
            JoinDeadline.Set(step.NowMs + delayMs);
        }
        else if (Members.HaveAllJoined)
        {
            Complete(step);
        }
        else
        {
            JoinDeadline.Set(step.NowMs + Members.RebalanceTimeoutMs);
        }
    }

    /// <summary>A new member has joined the initial rebalance: extends the delay, up to the group's rebalance timeout.</summary>
    public void ExtendInitialDelay()
    {
        if (_initialDelay is not null) _initialDelay = _initialDelay with { HasNewMember = true };
    }

    /// <summary>Ends the join phase if all members have joined. The initial rebalance always waits for its whole delay.</summary>
    public void CompleteIfAllJoined(ShardStep step)
    {
        bool isFirst = group.PreviousState == ClassicGroupState.Empty;
        if (group.State == ClassicGroupState.PreparingRebalance && !isFirst && Members.HaveAllJoined) Complete(step);
    }

    /// <summary>The member has sent its SyncGroup.</summary>
    public void SyncArrived(string memberId)
    {
        _pendingSyncs.Remove(memberId);
        if (_pendingSyncs.Count == 0) _syncDeadline?.Cancel();
    }

    /// <summary>Restarts the member's session timeout.</summary>
    public void RenewSession(ShardStep step, ClassicMember member) => RenewSession(step, member, member.SessionTimeoutMs);

    /// <summary>Restarts the member's session with the given timeout.</summary>
    public void RenewSession(ShardStep step, ClassicMember member, int timeoutMs)
    {
        member.Session ??= group.Table.Deadlines.Make(expired => ExpireSession(expired, member));
        member.Session.Set(step.NowMs + timeoutMs);
    }

    /// <summary>Adds a pending member, which must join with its new member id within the session timeout.</summary>
    public void AddPendingMember(ShardStep step, string memberId, int sessionTimeoutMs)
    {
        Deadline deadline = group.Table.Deadlines.Make(expired =>
        {
            Members.RemovePending(memberId);
            CompleteIfAllJoined(expired);
        });
        deadline.Set(step.NowMs + sessionTimeoutMs);
        Members.AddPending(memberId, deadline);
    }

    /// <summary>Removes a member. Its pending requests get an error, which makes a live client rejoin.</summary>
    public void Remove(ShardStep step, ClassicMember member)
    {
        FailPendingRequests(step, member, ErrorCode.UnknownMemberId, ErrorCode.UnknownMemberId);
        _pendingSyncs.Remove(member.MemberId);
        Members.Remove(member);
    }

    /// <summary>Completes a member's pending JoinGroup and SyncGroup requests with errors.</summary>
    public void FailPendingRequests(ShardStep step, ClassicMember member, ErrorCode joinError, ErrorCode syncError)
    {
        if (member.Join is { } join)
        {
            Members.Await(member, null);
            string memberId = joinError == ErrorCode.UnknownMemberId ? "" : member.MemberId;
            step.Respond(join.Reply, ClassicJoin.ErrorResponse(join.ApiVersion, memberId, joinError));
        }

        if (member.Sync is { } sync)
        {
            member.Sync = null;
            step.Respond(sync, new SyncGroupResponse { ErrorCode = syncError });
        }
    }

    /// <summary>Cancels all deadlines.</summary>
    public void Cancel()
    {
        _joinDeadline?.Cancel();
        StopWaitingForSyncs();
    }

    private void JoinDeadlineReached(ShardStep step)
    {
        if (group.State != ClassicGroupState.PreparingRebalance) return;
        if (_initialDelay is { HasNewMember: true, RemainingMs: > 0 } delay)
        {
            int nextMs = Math.Min(group.Table.Settings.InitialRebalanceDelayMs, delay.RemainingMs);
            _initialDelay = new InitialDelay(nextMs, Math.Max(delay.RemainingMs - delay.DelayMs, 0));
            JoinDeadline.Set(step.NowMs + nextMs);
            return;
        }

        Complete(step);
    }

    /// <summary>
    /// Ends the join phase. Dynamic members that have not rejoined are removed; static members stay until their session expires (KIP-345).
    /// </summary>
    private void Complete(ShardStep step)
    {
        _joinDeadline?.Cancel();
        _initialDelay = null;
        foreach (ClassicMember member in Members.All.Where(member => member.Join is null && !member.IsStatic).ToArray())
        {
            Remove(step, member);
        }

        if (Members.Count > 0 && !Members.ElectJoinedLeader())
        {
            // Only static members are left and none has rejoined: wait until they do or their sessions expire.
            JoinDeadline.Set(step.NowMs + Members.RebalanceTimeoutMs);
            return;
        }

        group.StartGeneration(step.WallClockMs);
        step.AddEffect(new RebalanceEnded(group.GroupId, group.Generation, Members.Count));
        _pendingSyncs.Clear();
        if (Members.Count == 0)
        {
            group.Write(step);
            return;
        }

        foreach (ClassicMember member in Members.All)
        {
            if (member.Join is { } join)
            {
                Members.Await(member, null);
                step.Respond(join.Reply, ClassicJoin.Joined(group, member, join.ApiVersion));
            }

            RenewSession(step, member);
            member.IsNew = false;
            _pendingSyncs.Add(member.MemberId);
        }

        _syncDeadline ??= group.Table.Deadlines.Make(SyncDeadlineReached);
        _syncDeadline.Set(step.NowMs + Members.RebalanceTimeoutMs);
    }

    /// <summary>Removes the members that got a JoinGroup response but did not send SyncGroup in time.</summary>
    private void SyncDeadlineReached(ShardStep step)
    {
        if (_pendingSyncs.Count == 0) return;
        string reason = $"members did not send SyncGroup in time: {string.Join(", ", _pendingSyncs)}";
        foreach (string memberId in _pendingSyncs.ToArray())
        {
            if (Members.TryFind(memberId, out ClassicMember? member)) Remove(step, member);
        }

        Prepare(step, reason);
    }

    private void ExpireSession(ShardStep step, ClassicMember member)
    {
        bool isPresent = Members.TryFind(member.MemberId, out ClassicMember? present) && present == member;
        if (!isPresent || member.IsAliveByPendingRequest) return;
        step.AddEffect(new MemberFailed(group.GroupId, member.MemberId));
        Remove(step, member);
        if (group.State == ClassicGroupState.PreparingRebalance)
        {
            if (Members.HaveAllJoined) Complete(step);
        }
        else
        {
            Prepare(step, $"removing member {member.MemberId} on heartbeat expiration");
        }
    }

    /// <summary>
    /// Members that are waiting for an assignment of this generation must rejoin. All keep their last assignment, because cooperative
    /// members still read it, and an upgrade of the group must know that.
    /// </summary>
    private void AbandonGeneration(ShardStep step)
    {
        foreach (ClassicMember member in Members.All)
        {
            if (member.Sync is not { } sync) continue;
            member.Sync = null;
            step.Respond(sync, new SyncGroupResponse { ErrorCode = ErrorCode.RebalanceInProgress });
            RenewSession(step, member);
        }
    }

    private void StopWaitingForSyncs()
    {
        _pendingSyncs.Clear();
        _syncDeadline?.Cancel();
    }

    /// <summary>The current delay of the initial rebalance, and how much further it may be extended.</summary>
    private sealed record InitialDelay(int DelayMs, int RemainingMs)
    {
        public bool HasNewMember { get; init; }
    }
}
