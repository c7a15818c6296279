using KafkaCompatBroker.Raft.Roles;

namespace KafkaCompatBroker.Raft;

/// <summary>
/// The state that all roles share: the election state of the current epoch, the log, outgoing messages, and role transitions. Within an
/// epoch a known leader and a granted vote are never forgotten, whatever the role, because that would allow a second vote.
/// </summary>
internal sealed class RaftState
{
    // The backoff is between half of this and all of it, and doubles with each consecutive contested election.
    private const int ContestBackoffMs = 100;
    private const int ContestsMax = 10;

    // Long enough for voters that are started together.
    public const long RestoredWaitElections = 10;

    private readonly Random _random;
    private List<RaftMessage> _messages = [];
    private List<SnapshotChunk> _chunks = [];
    private QuorumStateRecord _persisted;
    private Leadership _announced;
    private long _announcedHighWatermark;
    private int _contests;
    private long? _yieldsUntilMs;

    public RaftState(RaftOptions options, LogView log, QuorumStateRecord? saved, Random random)
    {
        Options = options;
        Log = log;
        _random = random;
        Doubt = new(this);
        Requests = new RequestTracker(options.RequestTimeoutMs, options.RetryBackoffMs);
        _persisted = saved ?? new QuorumStateRecord(0, QuorumStateRecord.NoLeader, null);
        Epoch = _persisted.LeaderEpoch;
        LeaderId = _persisted.LeaderId;
        Voted = _persisted.Voted;
        int logEpoch = log.AcknowledgedEnd.Epoch;
        if (logEpoch > Epoch)
        {
            Epoch = logEpoch;
            LeaderId = QuorumStateRecord.NoLeader;
            Voted = null;
        }

        _announced = new Leadership(-1, QuorumStateRecord.NoLeader);
        _announcedHighWatermark = -1;
    }

    public RaftOptions Options { get; }

    public required long StartedMs { get; init; }

    public LogView Log { get; }

    public RequestTracker Requests { get; }

    public DoubtfulStart Doubt { get; }

    public int Epoch { get; private set; }

    public int LeaderId { get; private set; }

    public ReplicaKey? Voted { get; private set; }

    /// <inheritdoc cref="RaftNode.InitialHighWatermark"/>
    public long? InitialHighWatermark { get; set; }

    /// <inheritdoc cref="RaftNode.IsAheadOfLeader"/>
    public bool IsAheadOfLeader { get; set; }

    public Role Role { get; private set; } = null!;

    public bool IsVoter => Log.Voters.Contains(Options.Local);

    /// <summary>
    /// A voter may become a candidate, and so may a replica whose removal is not known to be committed. That replica may be the only one
    /// with the removal record, and without it the others could not elect a leader (Raft, section 4.2.2). Its own vote does not count.
    /// A replica that has lost records may not, even if the rest of its log names no other voter.
    /// </summary>
    public bool CanBeCandidate => Log.LostEnd is null && Log.VoterHistory.MayStillVote(Options.Local, Log.HighWatermark);

    public IEnumerable<int> OtherVoters => Log.Voters.Ids.Where(id => id != Options.Local.Id);

    /// <summary>The nodes that may know the leader.</summary>
    public IEnumerable<int> DiscoveryNodes => OtherVoters.Concat(Options.BootstrapIds);

    /// <summary>Whether this node needs the pre-votes of all voters.</summary>
    public bool WaitsForAllVoters(long nowMs) => (Options.FoundsWithAllVoters && Log.EndOffset == 0) || Doubt.AwaitsOthers(nowMs);

    /// <summary>
    /// Two voters have new disks, and the third, which has the log, still follows its old leader or has just resigned. The two would elect
    /// an empty log before the third stands. So once a voter with an empty log knows of records, it supports no empty log for a while.
    /// </summary>
    public bool YieldsToRecords(long nowMs) => Log.EndOffset == 0 && nowMs < _yieldsUntilMs;

    /// <summary>Another node has shown that the quorum has had records. The wait is not renewed, since it may never be elected.</summary>
    public void NoteRecordsAt(int nodeId, long nowMs)
    {
        if (Log.EndOffset > 0 || !OtherVoters.Contains(nodeId)) return;
        _yieldsUntilMs ??= nowMs + (RestoredWaitElections * Options.ElectionTimeoutMs);
    }

    /// <summary>
    /// A random election timeout between the configured value and twice that, so that voters seldom start elections at the same time.
    /// </summary>
    public int RandomElectionTimeoutMs() => int.CreateSaturating((long)Options.ElectionTimeoutMs + _random.Next(Options.ElectionTimeoutMs));

    /// <summary>
    /// The backoff of a candidate after a split vote. It starts short, because one of the two usually wins the second round.
    /// </summary>
    public int RandomContestBackoffMs()
    {
        var mostMs = Math.Max(1, (int)Math.Min(Options.ElectionBackoffMaxMs, (long)ContestBackoffMs << _contests));
        if (_contests < ContestsMax) _contests++;
        return (mostMs / 2) + RandomBackoffMs(mostMs - (mostMs / 2));
    }

    public int RandomBackoffMs(int mostMs) => mostMs <= 1 ? mostMs : 1 + _random.Next(mostMs);

    public void Send(RaftMessage message) => _messages.Add(message);

    public void Keep(SnapshotChunk chunk) => _chunks.Add(chunk);

    /// <summary>Used when there is no leader to follow, in a new epoch or in the current one after a timeout.</summary>
    public void BecomeUnattached(int epoch, long nowMs, int? timeoutMs = null)
    {
        EnterEpoch(epoch);
        Become(new Unattached(this, nowMs + (timeoutMs ?? RandomElectionTimeoutMs())));
        if (Log.Voters.IsOnly(Options.Local) && CanBeCandidate) BecomeCandidate(nowMs);
    }

    public void BeginFirstDiscovery(long nowMs) => Become(new FirstDiscovery(this, nowMs + RandomElectionTimeoutMs()));

    public void BecomeFollower(int epoch, int leaderId, long nowMs)
    {
        EnterEpoch(epoch);
        if (LeaderId != QuorumStateRecord.NoLeader && LeaderId != leaderId)
        {
            throw new InvalidOperationException($"Epoch {epoch} is led by {LeaderId}, it cannot be led by {leaderId}.");
        }

        if (leaderId == Options.Local.Id) throw new InvalidOperationException("A node does not follow itself.");
        LeaderId = leaderId;
        _contests = 0;
        Become(new Follower(this, leaderId, nowMs));
        Role.Tick(nowMs);
    }

    public void BecomeProspective(long nowMs)
    {
        var prospective = new Prospective(this, nowMs);
        Become(prospective);
        prospective.Start(nowMs);
    }

    public void BecomeCandidate(long nowMs)
    {
        if (!CanBeCandidate) throw new InvalidOperationException("Only a voter stands for election.");
        EnterEpoch(Math.Max(Epoch + 1, Log.CandidateEpochMin));
        Voted = Options.Local;
        var candidate = new Candidate(this, nowMs);
        Become(candidate);
        candidate.Start(nowMs);
    }

    public void BecomeLeader(IReadOnlyList<int> grantingVoters, long nowMs)
    {
        LeaderId = Options.Local.Id;
        Voted = null;
        _contests = 0;
        var leader = new Leader(this, nowMs);
        Become(leader);
        leader.Start(grantingVoters, nowMs);
    }

    public void BecomeResigned(IReadOnlyList<ReplicaKey> preferredSuccessors, long nowMs)
    {
        var resigned = new Resigned(this, preferredSuccessors, nowMs);
        Become(resigned);
        resigned.Tick(nowMs);
    }

    public void GrantVote(ReplicaKey candidate)
    {
        if (Voted is { } voted && !voted.Covers(candidate))
        {
            throw new InvalidOperationException($"The vote of epoch {Epoch} was given to {Voted}.");
        }

        Voted = candidate;
    }

    public bool HasReady => _messages.Count > 0 || _chunks.Count > 0 || Log.HasPending || !IsPersisted || Leadership() != _announced
        || Log.HighWatermark != _announcedHighWatermark;

    public Ready TakeReady()
    {
        var (resetTo, truncateTo, entries) = Log.TakePending();
        var leadership = Leadership();
        var record = IsPersisted ? _persisted : new QuorumStateRecord(Epoch, LeaderId, Voted);
        var ready = new Ready
        {
            QuorumState = IsPersisted ? null : record,
            ResetTo = resetTo,
            TruncateTo = truncateTo,
            Entries = entries,
            VoterIds = Log is { LostEnd: null, IsDoubtful: false } && (entries.Count > 0 || Log.HighWatermark != _announcedHighWatermark)
                ? Log.VoterHistory.RecordedPeersOf(Options.Local.Id, Log.HighWatermark)
                : null,
            SnapshotChunks = _chunks,
            Messages = _messages,
            HighWatermark = Log.HighWatermark != _announcedHighWatermark ? Log.HighWatermark : null,
            Leadership = leadership != _announced ? leadership : null,
        };
        _persisted = record;
        _announced = leadership;
        _announcedHighWatermark = Log.HighWatermark;
        _messages = [];
        _chunks = [];
        return ready;
    }

    private void EnterEpoch(int epoch)
    {
        if (epoch < Epoch) throw new InvalidOperationException($"Epoch {epoch} after {Epoch}.");
        if (epoch == Epoch) return;
        Epoch = epoch;
        LeaderId = QuorumStateRecord.NoLeader;
        Voted = null;
    }

    private void Become(Role role)
    {
        Role?.Leave();
        Requests.Reset();
        Role = role;
    }

    private bool IsPersisted => _persisted.LeaderEpoch == Epoch && _persisted.LeaderId == LeaderId && _persisted.Voted == Voted;

    private Leadership Leadership() => new(Epoch, Role.LeaderToFollow);
}
