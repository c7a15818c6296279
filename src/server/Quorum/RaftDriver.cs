using System.Collections.Concurrent;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// The single thread that runs this node's Raft core. It takes proposals from an inbox, executes what the core decides, and passes
/// committed records to the state machine. It writes and syncs before it sends any message. All waiting proposals share one sync. After a
/// full disk it drops the core, and gets a new one from <see cref="CoreStarts"/>; any other failure stops the node.
/// </summary>
internal sealed class RaftDriver
{
    private const long HandOverMs = 2_000;

    private readonly MetadataLogOptions _options;
    private readonly MetadataLogFiles _files;
    private readonly IMetadataStateMachine _machine;
    private readonly Action<Exception> _failed;
    private readonly ILogger _logger;
    private readonly ConcurrentQueue<Action> _inbox = new();
    private readonly AutoResetEvent _wake = new(false);
    private readonly Lock _gate = new();
    private readonly CommittedFeed _feed;
    private readonly SnapshotKeeper _keeper;
    private readonly MetadataScrub _scrub;
    private readonly LeaderWatch _leaderWatch;
    private readonly OwnDiskWaits _diskWaits;
    private readonly LastBatchCheck _lastBatch;
    private readonly CoreStarts _starts;
    private readonly Completion _started = new();
    private readonly Completion _leading = new();
    private readonly Thread _thread;
    private readonly QuorumClock _clock;
    // Requests from other nodes that have no response yet.
    private readonly Dictionary<long, (Completion<RaftResponse> Response, int BytesMax)> _pendingRequests = [];
    // Voters to which EndQuorumEpoch was delivered, or that could not be reached.
    private readonly HashSet<int> _notifiedVoters = [];
    private long _lastCorrelationId;
    private Thread? _probe;
    private VoterSet? _known;
    private RaftNode? _node;
    private Leadership? _unannounced;
    private long _initialHighWatermark = -1;
    private long _cleanMs;
    private bool _hasReportedLoss;
    private bool _hasReportedGivenUp;
    private volatile bool _isStopping;
    private volatile bool _hasEnded;

    public RaftDriver(
        MetadataLogOptions options, MetadataLogFiles files, IMetadataStateMachine machine, Action<Exception> failed, TimeProvider time,
        ILogger logger)
    {
        _options = options;
        _files = files;
        _machine = machine;
        _failed = failed;
        _clock = new QuorumClock(time);
        _logger = logger;
        _feed = new CommittedFeed(files.Log, machine);
        _leaderWatch = new LeaderWatch(options.Raft.Local.Id);
        _diskWaits = new OwnDiskWaits(options.Raft);
        _lastBatch = new LastBatchCheck(files.Log, SendRequest);
        _starts = new CoreStarts(options, files, _feed, _clock, logger);
        Measures = new QuorumMeasures(options.Raft.Local);
        _keeper = new SnapshotKeeper(options, files.Snapshots, files.Log, files.Failing, logger);
        _scrub = new MetadataScrub(options.Scrub, files, time, logger);
        _thread = Supervisor.Current.NewThread("raft-driver", Run);
    }

    /// <summary>The connections to the other nodes; null if there are none.</summary>
    public RaftTransport? Transport { get; init; }

    public QuorumMeasures Measures { get; }

    public int RepairCount => _keeper.RepairCount;

    /// <inheritdoc cref="CommittedFeed.FirstTimestampMs"/>
    public long? FirstTimestampMs => _feed.FirstTimestampMs;

    /// <inheritdoc cref="RaftNode.InitialHighWatermark"/>
    public long? InitialHighWatermark => Volatile.Read(ref _initialHighWatermark) is >= 0 and var offset ? offset : null;

    /// <inheritdoc cref="RaftNode.EpochAheadOfVoter"/>
    public int? EpochAheadOfVoter
    {
        get
        {
            lock (_gate) return _node?.EpochAheadOfVoter;
        }
    }

    /// <summary>The leader and its epoch, as this node sees them. Thread-safe.</summary>
    public Leadership Leadership
    {
        get
        {
            lock (_gate)
            {
                return _node is { } node ? new Leadership(node.Epoch, node.LeaderId) : new Leadership(0, QuorumStateRecord.NoLeader);
            }
        }
    }

    /// <summary>Completes when this node leads and has applied everything that was committed before.</summary>
    public Task Leading => _leading.Task;

    /// <summary>Completes when this node has joined the quorum; faults if the state on its disk does not allow that.</summary>
    public Task Started => _started.Task;

    public void Start() => _thread.Start();

    public void Append(WaitingAppend append)
    {
        Post(() => Propose(append));
        // The driver's thread has ended, so no other thread would complete this append.
        if (_hasEnded) Drain();
    }

    /// <summary>Handles a request from another node. A fetch waits if there are no records yet. Thread-safe.</summary>
    /// <param name="request">Creates the request with the given correlation id.</param>
    /// <param name="bytesMax">The maximum number of bytes that the other node accepts.</param>
    public Task<RaftResponse> HandleRequestAsync(Func<long, RaftMessage> request, int bytesMax)
    {
        var response = new Completion<RaftResponse>();
        Post(() => HandleRequest(request, response, bytesMax));
        if (_hasEnded) Drain();
        return response.Task;
    }

    /// <summary>The quorum as this node sees it; any thread.</summary>
    public QuorumDescription? Describe()
    {
        lock (_gate) return _node is { Role: RoleKind.Leader } node ? node.Describe(_clock.NowMs) : null;
    }

    /// <summary>Raises kraft.version as the leader; completes when that is appended. Any thread.</summary>
    public Task<KRaftVersionOutcome> UpgradeAsync(short kraftVersion, bool onlyCheck)
    {
        var outcome = new Completion<KRaftVersionOutcome>();
        Post(() =>
        {
            lock (_gate)
            {
                outcome.SetResult(
                    _node?.UpgradeKRaftVersion(kraftVersion, onlyCheck, _clock.NowMs)
                    ?? new KRaftVersionOutcome(RaftError.NotLeaderOrFollower));
            }
        });
        if (_hasEnded) Drain();
        return outcome.Task;
    }

    public bool AreVotersRecorded
    {
        get
        {
            lock (_gate) return _node?.AreVotersRecorded ?? false;
        }
    }

    /// <summary>Stops the thread, after it has processed the inbox and handed over leadership.</summary>
    public void Stop()
    {
        _isStopping = true;
        _wake.Set();
        if (_thread.IsAlive) _thread.Join();
        _probe?.Join();
        _scrub.Dispose();
        _keeper.Writing.Wait();
    }

    private void Post(Action action)
    {
        _inbox.Enqueue(action);
        _wake.Set();
    }

    private void Run()
    {
        try
        {
            if (_files.Snapshots.Newest is { Id.Offset: > 0 } snapshot) _feed.Load(snapshot);
            _files.Snapshots.ForgetContents();
            _cleanMs = _clock.NowMs + _options.CleanIntervalMs;
            while (!_isStopping || !_inbox.IsEmpty) Turn(_isStopping ? 0 : WaitMs());
            HandOver();
            _feed.FailProposed(new NotLeaderException("The node is stopping."));
            FailPendingRequests();
        }
        catch (Exception failure)
        {
            // Partly completed work must not be acknowledged: the node restarts from its disk.
            _isStopping = true;
            _failed(failure);
            QuorumLog.MetadataLogFailed(_logger, failure);
            _feed.FailProposed(new NotLeaderException("The metadata log failed.", failure));
            FailPendingRequests();
            _started.TrySetException(failure);
            _leading.TrySetException(failure);
        }
        _hasEnded = true;
        Drain();
    }

    private void Drain()
    {
        while (_inbox.TryDequeue(out var action)) action();
    }

    /// <summary>Notifies the other voters that this leader resigns, so that they need not wait for the fetch timeout.</summary>
    private void HandOver()
    {
        if (_node is not { Role: RoleKind.Leader } node || node.Voters.Ids.All(id => id == _options.Raft.Local.Id)) return;
        var untilMs = _clock.NowMs + HandOverMs;
        Post(() => Resign(node));
        do
        {
            Turn((int)Math.Min(WaitMs(), untilMs - _clock.NowMs));
        }
        while (_node is { Role: RoleKind.Resigned }
            && node.Voters.Ids.Any(id => id != _options.Raft.Local.Id && !_notifiedVoters.Contains(id))
            && _clock.NowMs < untilMs)
            ;
    }

    private void Resign(RaftNode node)
    {
        lock (_gate) node.Resign(node.Epoch, _clock.NowMs);
    }

    private void Turn(int waitMs)
    {
        if (waitMs > 0) _wake.WaitOne(waitMs);
        try
        {
            if (_node is null && _clock.NowMs >= _starts.DueMs)
            {
                if (_started.Task.IsCompleted) FinishSnapshot();
                StartNode();
            }

            lock (_gate)
            {
                if (_node is not null) _diskWaits.CountProbe(_node, _clock.NowMs);
            }

            Drain();
            if (_node is { } node)
            {
                lock (_gate) node.Tick(_clock.NowMs);
                ProcessAllReady(node);
            }

            if (_node is not null && Supervisor.Current.Failure is null) Maintain(_node);
        }
        catch (DiskFullException full)
        {
            DropNode(full);
        }
    }

    // A new core must find the snapshot of its predecessor on disk, because it does not yet know that those records are committed.
    private void FinishSnapshot()
    {
        _keeper.Writing.Wait();
        Drain();
    }

    private void StartNode()
    {
        RaftNode node = _starts.Start(Transport);
        lock (_gate) _node = node;
        _started.TrySetResult();
    }

    private void Propose(WaitingAppend append)
    {
        if (_isStopping || _node is not { Role: RoleKind.Leader } node || node.Epoch != append.Epoch)
        {
            append.Fail(new NotLeaderException("This node is not the active controller."));
            return;
        }
        foreach (var batch in append.Batches)
        {
            long? offset;
            lock (_gate) offset = node.Propose(batch.Records.Count, batch.Bytes);
            _feed.Proposed(offset!.Value, node.Epoch, batch, ReferenceEquals(batch, append.Batches[^1]) ? append : null);
        }
    }

    private void HandleRequest(Func<long, RaftMessage> request, Completion<RaftResponse> response, int bytesMax)
    {
        var incoming = request(++_lastCorrelationId);
        if (_hasEnded || _node is not { } node)
        {
            response.TrySetException(new NotLeaderException("The metadata log is not running."));
            return;
        }
        if (ForeignRequests.Refuse(incoming, node) is { } refusal)
        {
            response.TrySetResult(refusal);
            return;
        }
        _pendingRequests[incoming.CorrelationId] = (response, bytesMax);
        lock (_gate) node.Step(incoming, _clock.NowMs);
    }

    private void FailPendingRequests()
    {
        foreach (var (response, _) in _pendingRequests.Values) response.TrySetException(new NotLeaderException("The log has stopped."));
        _pendingRequests.Clear();
    }

    private void ProcessAllReady(RaftNode node)
    {
        if (node.IsAheadOfLeader) throw _files.Log.StopAheadOfController();
        while (node.HasReady)
        {
            (Ready Ready, long EndOffset) taken;
            lock (_gate) taken = (node.TakeReady(), node.EndOffset);
            if (_initialHighWatermark < 0 && node.InitialHighWatermark is { } initial) Volatile.Write(ref _initialHighWatermark, initial);
            if (taken.Ready.TruncateTo is { } cut && cut < _files.Log.CommittedOffset && GiveUpCommitted(cut)) return;
            long beganMs = _clock.NowMs;
            ProcessReady(node, taken.Ready, taken.EndOffset);
            lock (_gate)
            {
                if (taken.Ready.ChangesLog) _diskWaits.Count(node, beganMs, _clock.NowMs);
                node.Advance(taken.Ready, _clock.NowMs);
            }

            foreach (var chunk in taken.Ready.SnapshotChunks) StoreSnapshotChunk(node, chunk);
        }
    }

    // The quorum has lost records while this node was down. Its log may agree with the leader's in offsets and epochs, and yet have other
    // records there. So it is fetched anew, by a new core, unless a part has been applied. True if it is.
    private bool GiveUpCommitted(long endOffset)
    {
        bool startsAnew = _feed.Applied == 0;
        QuorumLog.CommittedReplaced(_logger, _files.Log.KeepCopy(startsAnew ? 0 : endOffset));
        if (!startsAnew) return false;

        _files.Log.Discard(endOffset);
        lock (_gate) _node = null;
        FailPendingRequests();
        StartNode();
        return true;
    }

    private void DropNode(DiskFullException full)
    {
        Leadership known = _starts.Failed(full, Leadership);
        if (_node is null) return;
        lock (_gate) _node = null;
        _unannounced = null;
        FailPendingRequests();
        _feed.FailProposed(new NotLeaderException("The disk of the metadata log is full.", full));
        _machine.LeadershipChanged(known);
    }

    private void ProcessReady(RaftNode node, Ready ready, long endOffset)
    {
        if (Measures.Note(node, ready) is { } role) QuorumLog.QuorumRole(_logger, role, node.Epoch);
        if (ready.QuorumState is { } state) _files.QuorumState.Write(state, node.AreVotersRecorded ? null : _options.StaticVoters);
        if (ready.ResetTo is { } snapshot) StartAfter(snapshot);
        if (ready.TruncateTo is { } cut) _files.Log.TruncateTo(cut);
        if (ready.Entries.Count > 0)
        {
            _files.Log.Append(ready.Entries);
            _files.Log.Flush();
            _files.Log.NoteSynced(node.Voters.IsOnly(_options.Raft.Local), ready.Entries);
        }
        if (ready.VoterIds is { } voterIds) _files.Log.StoreVoterIds(voterIds);
        if (_files.Log.EndOffset != endOffset)
        {
            throw new InvalidOperationException($"The metadata log ends at {_files.Log.EndOffset}, the core says {endOffset}.");
        }

        if (Transport is { } transport && !ReferenceEquals(node.Voters, _known)) transport.Endpoints.Learn(_known = node.Voters);
        foreach (var message in ready.Messages) Send(node, message);
        if (ready.Leadership is { } leadership)
        {
            _unannounced = leadership;
            // Another leader may have overwritten the proposed records.
            _feed.FailProposed(new NotLeaderException("This node ceased to be the active controller."));
        }
        if (ready.HighWatermark is { } highWatermark)
        {
            _files.Log.HighWatermarkMoved(highWatermark);
            _feed.AdvanceTo(highWatermark);
            Measures.Applied(_clock.WallClockMs - _feed.TimestampMs);
        }
        AnnounceLeadership();
    }

    private void Send(RaftNode node, RaftMessage message)
    {
        switch (message)
        {
            case RaftResponse response:
                if (_pendingRequests.Remove(response.CorrelationId, out var incoming))
                {
                    incoming.Response.TrySetResult(WithBytes(response, incoming.BytesMax));
                }

                break;
            case RaftFetchRequest fetch when fetch.Destination == node.LeaderId && node.Role == RoleKind.Follower:
                _lastBatch.Fetch(fetch, received => Receive(node, fetch, received));
                break;
            default:
                SendRequest(message, received => Receive(node, message, received));
                break;
        }
    }

    private void SendRequest(RaftMessage request, Action<RaftMessage> receive)
    {
        if (Transport is null) throw new InvalidOperationException($"A quorum of one has no node to send {request.GetType().Name} to.");
        if (!_hasEnded) Transport.Send(request, response => Post(() => receive(response)));
    }

    private RaftResponse WithBytes(RaftResponse response, int bytesMax)
    {
        try
        {
            return _files.WithBytes(response, bytesMax, _options);
        }
        catch (MetadataDamageException damage) when (damage.Offset < _feed.Applied)
        {
            // The other node asks again, and then gets the new snapshot.
            _keeper.Repair(damage.Finding);
            return response is RaftFetchSnapshotResponse piece ? piece.WithError(RaftError.SnapshotNotFound) : response;
        }
    }

    /// <summary>Replaces the log with a snapshot from the leader, and deletes older snapshots.</summary>
    private void StartAfter(LogPosition id)
    {
        _files.Log.ResetTo(id.Offset);
        foreach (var older in _files.Snapshots.Ids.Where(known => known.Offset < id.Offset).ToList()) _files.Snapshots.Delete(older);
        if (_feed.Applied < id.Offset) _feed.Load(_files.Snapshots.Read(id));
        QuorumLog.SnapshotLoaded(_logger, SnapshotName.Of(id));
    }

    private void StoreSnapshotChunk(RaftNode node, SnapshotChunk chunk)
    {
        _files.Snapshots.WriteChunk(chunk);
        if (!chunk.IsLast) return;
        var installed = _files.Snapshots.Install(chunk.Snapshot);
        lock (_gate)
        {
            if (installed is null) node.SnapshotRefused(_clock.NowMs);
            else node.SnapshotInstalled(installed.Id, installed.Voters, _clock.NowMs);
        }
    }

    private void Receive(RaftNode node, RaftMessage request, RaftMessage response)
    {
        // Do not wait for an unreachable voter: it has stopped too, or will notice by itself.
        if (request is RaftEndQuorumEpochRequest) _notifiedVoters.Add(request.Destination);

        // A restarted core uses the same correlation ids again, and would take this for the response to a request of its own.
        if (node != _node) return;
        var endEpoch = request is RaftFetchRequest fetch ? _leaderWatch.Note(fetch, response, node, _clock.NowMs) : null;
        lock (_gate)
        {
            node.Step(response, _clock.NowMs);
            if (endEpoch is not null) node.Step(endEpoch, _clock.NowMs);
        }
    }

    /// <summary>
    /// Announces another node's leadership at once. This node's own is announced when the first batch of its epoch, and so everything
    /// before it, has been applied.
    /// </summary>
    private void AnnounceLeadership()
    {
        if (_unannounced is not { } leadership) return;
        var isOwn = leadership.LeaderId == _options.Raft.Local.Id;
        if (isOwn && _feed.Epoch != leadership.Epoch) return;
        _unannounced = null;
        if (_starts.IsOutdated(leadership)) return;
        QuorumLog.QuorumLeadership(_logger, leadership.Epoch, leadership.LeaderId);
        // The previous leader died inside a transaction (KIP-868). Abort it, so that this leader's records do not become part of it.
        if (isOwn && _feed.IsInTransaction) Propose(WaitingAppend.AbortTransaction(leadership.Epoch, _clock.WallClockMs));
        _machine.LeadershipChanged(leadership);
        if (isOwn) _leading.TrySetResult();
    }

    private void Maintain(RaftNode node)
    {
        var nowMs = _clock.NowMs;
        if (_feed.Applied == node.HighWatermark)
        {
            _keeper.WriteIfDue(node, _feed, _machine, nowMs, (id, failure) => Post(() => SnapshotWritten(id, failure)));
        }

        if (nowMs >= _diskWaits.ProbeDueMs(node)) StartProbe(nowMs);
        _scrub.StartIfDue(_feed.Applied, nowMs, Post, _keeper.Repair);
        if (node.GivenUpEnd is { Offset: > 1 } givenUp && !_hasReportedGivenUp) QuorumLog.LossGivenUp(_logger, givenUp.Offset);
        _hasReportedGivenUp = node.GivenUpEnd is not null;
        if (nowMs >= _cleanMs || _hasReportedLoss != node.LostEnd.HasValue) ReportLoss(node);
        if (nowMs < _cleanMs) return;
        _cleanMs = nowMs + _options.CleanIntervalMs;
        lock (_gate) _keeper.Clean(node, _clock.WallClockMs);
    }

    // Not on a worker, because a wait for the pool would count as one for the disk.
    private void StartProbe(long nowMs)
    {
        _diskWaits.ProbeBegan(nowMs);
        Thread thread = Supervisor.Current.NewThread("raft-disk-probe", Probe);
        if (thread.TryStartDetached()) _probe = thread;
        else _diskWaits.ProbeEnded(nowMs);

        void Probe()
        {
            DiskProbe.Sync(_files.Store);
            Post(() => _diskWaits.ProbeEnded(_clock.NowMs));
        }
    }

    private void ReportLoss(RaftNode node)
    {
        if (node.LostEnd == RaftLogState.AnyRecord) QuorumLog.Wiped(_logger, _files.AcceptPath);
        else if (node.LostEnd is { } lost) QuorumLog.RecordsLost(_logger, node.EndOffset, lost.Offset, _files.AcceptPath);
        else if (_hasReportedLoss) QuorumLog.RecordsRestored(_logger, node.EndOffset);
        _hasReportedLoss = node.LostEnd.HasValue;
    }

    private void SnapshotWritten(LogPosition id, Exception? failure)
    {
        lock (_gate)
        {
            _keeper.Written(_node, id, failure, _clock.NowMs);
            if (_node is { } node) _keeper.Clean(node, _clock.WallClockMs);
        }
    }

    private int WaitMs()
    {
        var nextMs = _node is { } node
            ? Math.Min(Math.Min(_cleanMs, _scrub.DueMs), Math.Min(node.DeadlineMs, _diskWaits.ProbeDueMs(node))) : _starts.DueMs;
        var nowMs = _clock.NowMs;
        // Compare before subtracting: a deadline may be long.MinValue, and the subtraction would overflow.
        return nextMs <= nowMs ? 0 : (int)Math.Min(nextMs - nowMs, int.MaxValue);
    }
}
