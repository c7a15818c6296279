namespace KafkaCompatBroker.Raft.Roles;

/// <summary>What a node does at the moment. A role ends by a change in <see cref="RaftState"/>; it is never entered twice.</summary>
internal abstract class Role(RaftState state)
{
    protected RaftState State { get; } = state;

    public abstract RoleKind Kind { get; }

    /// <summary>When <see cref="Tick"/> has something to do without a message.</summary>
    public abstract long DeadlineMs { get; }

    /// <summary>The leader that clients of this node should use; -1 while there is no responsive one.</summary>
    public virtual int LeaderToFollow => QuorumStateRecord.NoLeader;

    /// <inheritdoc cref="RaftNode.SilenceDeadlineMs"/>
    public virtual long? SilenceDeadlineMs => null;

    public abstract void Tick(long nowMs);

    /// <inheritdoc cref="RaftNode.ExtendTimeouts"/>
    public virtual void ExtendTimeouts(long byMs) { }

    /// <summary>Whether the sender of this request, of the current epoch, gets this node's vote.</summary>
    public abstract bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs);

    public virtual void OnPreVoteRefused() { }

    public virtual void OnVoteResponse(RaftVoteResponse response, long nowMs) { }

    public virtual void OnFetchResponse(RaftFetchResponse response, long nowMs) { }

    public virtual void OnFetchSnapshotResponse(RaftFetchSnapshotResponse response, long nowMs) { }

    /// <summary>The download of a snapshot ended: it has replaced the log, or it was not whole.</summary>
    public virtual void OnSnapshotDone(bool isInstalled, long nowMs) { }

    /// <summary>Handles the leader's response to this node's request to add, remove or update a voter.</summary>
    public virtual void OnVoterChangeResponse(RaftResponse response, long nowMs) { }

    public virtual void OnKRaftVersionResponse(KRaftVersionResponse response, long nowMs) { }

    public virtual void OnBeginQuorumEpochResponse(RaftBeginQuorumEpochResponse response, long nowMs) { }

    public virtual void OnEndQuorumEpochResponse(RaftEndQuorumEpochResponse response, long nowMs) { }

    /// <summary>The leader of the current epoch is about to stop and named its successors.</summary>
    public virtual void OnLeaderResigned(int timeoutMs, long nowMs) { }

    /// <summary>Called when another role takes over; responds to all pending requests.</summary>
    public virtual void Leave() { }
}
