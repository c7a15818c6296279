namespace KafkaCompatBroker.Raft.Roles;

/// <summary>
/// Fetches the log from the leader, as a voter or an observer. One fetch is in flight at a time; each acknowledges what is durable here.
/// </summary>
internal sealed class Follower(RaftState state, int leaderId, long nowMs) : Role(state)
{
    private long _fetchDeadlineMs = nowMs + state.Options.FetchTimeoutMs;

    // The same without the extensions for this node's own disk. After it, a voter with a quicker disk gets this node's pre-vote.
    private long _leaderOverdueMs = long.MaxValue;
    private bool _hasRefusedPreVote;
    private long _voterChangeMs = nowMs + state.Options.FetchTimeoutMs;
    private bool _hasFetched;
    private bool _hasUpdatedLeader;
    private Download? _download;

    public override RoleKind Kind => RoleKind.Follower;

    // While the driver checks a completely downloaded snapshot there is nothing to request.
    public override long DeadlineMs => _download is { IsWhole: true }
        ? _fetchDeadlineMs : Math.Min(_fetchDeadlineMs, State.Requests.ReadyAtMs(leaderId));

    public override int LeaderToFollow => leaderId;

    public override long? SilenceDeadlineMs => _hasFetched && State.IsVoter && !_hasRefusedPreVote ? _fetchDeadlineMs : null;

    public override void ExtendTimeouts(long byMs) => _fetchDeadlineMs += _hasRefusedPreVote ? 0 : byMs;

    // The other voter will wait a whole timeout before it retries, so the next election is up to this node, whatever its disk does.
    public override void OnPreVoteRefused()
    {
        _hasRefusedPreVote = true;
        _fetchDeadlineMs = Math.Min(_fetchDeadlineMs, _leaderOverdueMs);
    }

    public override void Tick(long nowMs)
    {
        if (nowMs >= _fetchDeadlineMs)
        {
            if (State.CanBeCandidate) State.BecomeProspective(nowMs);
            else State.BecomeUnattached(State.Epoch, nowMs);
        }
        else if (_download is not { IsWhole: true } && State.Requests.CanSend(leaderId, nowMs))
        {
            State.Send(NextRequest(nowMs));
        }
    }

    /// <summary>Never against the leader; a pre-vote is granted only by a node that has not heard from its leader lately.</summary>
    public override bool Grants(RaftVoteRequest request, bool isLogUpToDate, long nowMs) =>
        request.PreVote && (!_hasFetched || nowMs >= _leaderOverdueMs) && isLogUpToDate;

    public override void OnLeaderResigned(int timeoutMs, long nowMs)
    {
        _hasFetched = false;
        _fetchDeadlineMs = Math.Min(_fetchDeadlineMs, nowMs + timeoutMs);
    }

    public override void OnFetchResponse(RaftFetchResponse response, long nowMs)
    {
        if (response.Error != RaftError.None || response.Source != leaderId)
        {
            State.Requests.BackOff(response.Source, nowMs);
            return;
        }
        if (response.Diverging is { } diverging)
        {
            if (!Truncate(diverging)) State.Requests.BackOff(leaderId, nowMs);
        }
        else if (response.Snapshot is { } snapshot)
        {
            // The leader no longer has the log that this node needs. A snapshot that is behind this node's log is an error of the peer.
            if (State.Log.IsReplacedBy(snapshot)) _download = new Download(snapshot, 0, IsWhole: false);
            else State.Requests.BackOff(leaderId, nowMs);
        }
        else
        {
            Append(response);
        }

        HeardFromLeader(nowMs);
    }

    public override void OnFetchSnapshotResponse(RaftFetchSnapshotResponse response, long nowMs)
    {
        if (_download is not { IsWhole: false } download || response.Source != leaderId) return;
        if (response.Error == RaftError.None && response.Snapshot == download.Snapshot && response.Position == download.Position
            && !response.Bytes.IsEmpty
            && response.Bytes.Length <= response.Size - response.Position)
        {
            var nextPosition = response.Position + response.Bytes.Length;
            var isWhole = nextPosition == response.Size;
            State.Keep(new SnapshotChunk(download.Snapshot, download.Position, response.Bytes, isWhole));
            _download = download with { Position = nextPosition, IsWhole = isWhole };
        }
        else
        {
            // The snapshot was deleted meanwhile, or the response is invalid. The next fetch returns the current state.
            _download = null;
            if (response.Error != RaftError.SnapshotNotFound)
            {
                State.Requests.BackOff(leaderId, nowMs);
                return;
            }
        }
        HeardFromLeader(nowMs);
    }

    public override void OnVoterChangeResponse(RaftResponse response, long nowMs)
    {
        if (response is UpdateVoterResponse { Error: RaftError.None }) _hasUpdatedLeader = true;
        Tick(nowMs);
    }

    public override void OnSnapshotDone(bool isInstalled, long nowMs)
    {
        _download = null;
        if (!isInstalled) State.Requests.BackOff(leaderId, nowMs);
        Tick(nowMs);
    }

    public static RaftFetchRequest Fetch(RaftState state, int destination, long nowMs) =>
        new(state.Requests.Sent(destination, nowMs), state.Options.Local.Id, destination, state.Options.Local, state.Epoch, state.Log.End,
            state.Log.HighWatermark, state.Options.FetchWaitMs);

    private RaftMessage NextRequest(long nowMs)
    {
        if (nowMs >= _voterChangeMs)
        {
            _voterChangeMs = nowMs + State.Options.FetchTimeoutMs;
            if (WantedVoterChange(nowMs) is { } change) return change;
        }
        return _download is { } download
            ? new RaftFetchSnapshotRequest(
                State.Requests.Sent(leaderId, nowMs), State.Options.Local.Id, leaderId, State.Options.Local, State.Epoch,
                download.Snapshot, download.Position)
            : Fetch(State, leaderId, nowMs);
    }

    /// <summary>
    /// The request that brings the voters record in line with this node's configuration, if they differ (KIP-853, KIP-1186).
    /// </summary>
    private RaftMessage? WantedVoterChange(long nowMs)
    {
        var options = State.Options;
        var voters = State.Log.Voters;
        if (options.Endpoints.Count == 0) return null;
        var isRecorded = State.Log.VoterHistory.LatestOffset is not null;
        if (State.IsVoter)
        {
            var isKnown = isRecorded
                ? voters.TryGet(options.Local.Id, out var recorded) && recorded.IsEquivalentTo(options.AsVoter) : _hasUpdatedLeader;
            return isKnown ? null
                : new UpdateVoterRequest(State.Requests.Sent(leaderId, nowMs), options.Local.Id, leaderId, State.Epoch, options.AsVoter);
        }
        if (!isRecorded || !options.AutoJoins) return null;
        var correlationId = State.Requests.Sent(leaderId, nowMs);
        // This node id is a voter with another directory id: the disk was replaced, and the old one's votes and records are lost.
        return voters.TryGet(options.Local.Id, out var replaced)
            ? new RemoveVoterRequest(correlationId, options.Local.Id, leaderId, replaced.Key)
            : new AddVoterRequest(correlationId, options.Local.Id, leaderId, options.Local, options.Endpoints, AckWhenCommitted: false);
    }

    private void HeardFromLeader(long nowMs)
    {
        _hasFetched = true;
        _hasRefusedPreVote = false;
        _fetchDeadlineMs = _leaderOverdueMs = nowMs + State.Options.FetchTimeoutMs;
        Tick(nowMs);
    }

    private void Append(RaftFetchResponse response)
    {
        foreach (var entry in response.Entries)
        {
            // A peer that sends a gap or an epoch from the future is wrong, not this node: what came before it is kept.
            if (entry.BaseOffset != State.Log.EndOffset || entry.RecordCount <= 0 || entry.Epoch < State.Log.LastEpoch
                || entry.Epoch > State.Epoch)
            {
                break;
            }

            State.Log.Append(entry);
        }
        if (response.HighWatermark >= 0) State.InitialHighWatermark ??= response.HighWatermark;
        var highWatermark = Math.Min(response.HighWatermark, State.Log.EndOffset);
        if (highWatermark > State.Log.HighWatermark) State.Log.RaiseHighWatermark(highWatermark);
    }

    /// <summary>
    /// Truncates to the end of the newest epoch that both logs have (KIP-595). Committed records stay, whatever the peer says.
    /// </summary>
    private bool Truncate(LogPosition diverging)
    {
        var common = State.Log.EndOfEpoch(diverging.Epoch);
        var endOffset = common.Epoch == diverging.Epoch ? Math.Min(common.Offset, diverging.Offset) : common.Offset;
        // If this log has no epoch as low as that, the leader lacks the epoch of the snapshot with which it starts.
        State.IsAheadOfLeader = endOffset < State.Log.HighWatermark || (endOffset > 0 && common.Epoch > diverging.Epoch);
        if (State.IsAheadOfLeader) return false;
        State.Log.TruncateTo(endOffset);
        return true;
    }

    /// <summary>A snapshot that takes the place of the log; no fetches meanwhile.</summary>
    private sealed record Download(LogPosition Snapshot, long Position, bool IsWhole);
}
