namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>
/// The deadlines of the members of the groups of one kind. They are keyed by group and member id, because a deadline may be set
/// before the member's record is applied, and because a protocol change replaces the group object.
/// </summary>
/// <param name="deadlines">Deadlines of the shard.</param>
/// <param name="fence">Removes a member that missed a deadline.</param>
/// <param name="hasEpoch">True while the member is there and has the epoch.</param>
internal sealed class MemberTimers(
    DeadlineQueue deadlines, Action<ShardStep, string, string> fence, Func<string, string, int, bool> hasEpoch)
{
    /// <summary>Delay before the removal of a member is retried, in case its records could not be appended.</summary>
    private const int RetryMs = 500;

    private readonly Dictionary<(string Group, string Member), Timers> _timers = [];

    /// <summary>Restarts the member's session timeout.</summary>
    public void RenewSession(string groupId, string memberId, long dueMs)
    {
        Timers timers = Of(groupId, memberId);
        (timers.Session ??= Fencing(groupId, memberId)).Set(dueMs);
    }

    /// <summary>The member must revoke partitions before the deadline, or it is fenced.</summary>
    public void AwaitRevocation(string groupId, string memberId, int epoch, long dueMs)
    {
        Timers timers = Of(groupId, memberId);
        timers.RevocationEpoch = epoch;
        timers.Revocation ??= deadlines.Make(step =>
        {
            if (hasEpoch(groupId, memberId, timers.RevocationEpoch)) Fence(step, groupId, memberId);
        });
        timers.Revocation.Set(dueMs);
    }

    public void CancelRevocation(string groupId, string memberId) => Find(groupId, memberId)?.Revocation?.Cancel();

    /// <summary>Starts the timeout for a classic member to rejoin, unless it is already running.</summary>
    public void AwaitJoin(string groupId, string memberId, long dueMs)
    {
        Timers timers = Of(groupId, memberId);
        timers.Join ??= Fencing(groupId, memberId);
        if (!timers.Join.IsSet) timers.Join.Set(dueMs);
    }

    public void CancelJoin(string groupId, string memberId) => Find(groupId, memberId)?.Join?.Cancel();

    /// <summary>Starts the timeout for a classic member that has joined to send SyncGroup.</summary>
    public void AwaitSync(string groupId, string memberId, long dueMs)
    {
        Timers timers = Of(groupId, memberId);
        (timers.Sync ??= Fencing(groupId, memberId)).Set(dueMs);
    }

    public void CancelSync(string groupId, string memberId) => Find(groupId, memberId)?.Sync?.Cancel();

    /// <summary>True when the member has an expired deadline that has not been handled yet.</summary>
    public bool IsOverdue(string groupId, GroupMember member, long nowMs) => Find(groupId, member.MemberId) is { } timers &&
        (timers.Session?.DueMs <= nowMs || timers.Join?.DueMs <= nowMs || timers.Sync?.DueMs <= nowMs ||
        (timers.Revocation?.DueMs <= nowMs && timers.RevocationEpoch == member.Epoch));

    /// <summary>
    /// Cancels the timers of a member that is being removed, except its session. That keeps running in case the append fails or the member
    /// rejoins at once; otherwise it expires without effect.
    /// </summary>
    public void Leave(string groupId, string memberId)
    {
        CancelRevocation(groupId, memberId);
        CancelJoin(groupId, memberId);
        CancelSync(groupId, memberId);
    }

    /// <summary>Forgets a member.</summary>
    public void Cancel(string groupId, string memberId)
    {
        if (!_timers.Remove((groupId, memberId), out Timers? timers)) return;
        timers.Session?.Cancel();
        timers.Revocation?.Cancel();
        timers.Join?.Cancel();
        timers.Sync?.Cancel();
    }

    private Deadline Fencing(string groupId, string memberId) => deadlines.Make(step => Fence(step, groupId, memberId));

    private void Fence(ShardStep step, string groupId, string memberId)
    {
        RenewSession(groupId, memberId, step.NowMs + RetryMs);
        fence(step, groupId, memberId);
    }

    private Timers? Find(string groupId, string memberId) => _timers.GetValueOrDefault((groupId, memberId));

    private Timers Of(string groupId, string memberId)
    {
        if (!_timers.TryGetValue((groupId, memberId), out Timers? timers)) _timers.Add((groupId, memberId), timers = new Timers());
        return timers;
    }

    private sealed class Timers
    {
        public Deadline? Session { get; set; }

        public Deadline? Revocation { get; set; }

        public int RevocationEpoch { get; set; }

        public Deadline? Join { get; set; }

        public Deadline? Sync { get; set; }
    }
}
