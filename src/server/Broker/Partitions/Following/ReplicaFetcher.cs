using KafkaCompatBroker.Broker.Logging;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Partitions.Following;

/// <summary>
/// One replica fetcher: replicates some partitions from one leader over its own connection. It sends one fetch at a time and appends the
/// response before it sends the next. It runs while it has partitions, mostly on the thread of its connection.
/// </summary>
internal sealed class ReplicaFetcher(int leaderId, PeerConnections peers, ReplicaFetcherContext context)
{
    private const string Work = "replication";

    private readonly Lock _lock = new();
    private readonly OutgoingFetches _fetches = new(context.Limits);
    private readonly string _work = $"fetch from broker {leaderId}";
    private Completion _changed = new();
    private Task _running = Task.CompletedTask;
    private bool _isRunning;
    private bool _isWaiting;
    private bool _isStopped;
    private bool _isReachable = true;
    private bool _hasFailed;
    private PooledFrame _frame = context.Memory.CreateFrame();

    /// <summary>The number of fetches that got a response.</summary>
    public long FetchCount { get; private set; }

    public void Follow(LocalFollower follower)
    {
        lock (_lock)
        {
            if (_isStopped) return;
            _fetches.Follow(follower);
            FetchAgain();
            if (!follower.Partition.IsReadyToFetch) FetchWhenReadyAsync(follower.Partition).StopNodeOnFailure();
            if (_isRunning) return;
            _isRunning = true;
            Task before = _running;
            _running = Workers.Run(async () =>
            {
                await before.WithoutHostPool();
                await RunAsync().WithoutHostPool();
            });
            _running.StopNodeOnFailure();
        }
    }

    public void Unfollow(TopicIdPartition id)
    {
        lock (_lock)
        {
            _fetches.Unfollow(id);
            // Wake only when none is left. If woken for each of thousands of partitions, it would fetch all the others from a dead leader
            // each time.
            if (_fetches.Count == 0) _changed.TrySetResult();
        }
    }

    /// <summary>Completes when nothing is written any more; the connections must be closed first.</summary>
    public Task StopAsync()
    {
        lock (_lock)
        {
            _isStopped = true;
            _changed.TrySetResult();
            return _running;
        }
    }

    // Called under the lock.
    private void FetchAgain()
    {
        _changed.TrySetResult();
        if (_isWaiting) Workers.Run(InterruptAsync).IgnoreFailure();
        _isWaiting = false;
    }

    // Producers wait for this replica, so it must not wait out replica.fetch.backoff.ms after a write of the previous epoch.
    private async Task FetchWhenReadyAsync(Partition partition)
    {
        await Workers.Switch();
        await partition.Assigned.WithoutHostPool();
        await partition.Synced.WithoutHostPool();
        lock (_lock) FetchAgain();
    }

    private async Task RunAsync()
    {
        context.Memory.AddFetchers(1);
        while (true)
        {
            lock (_lock)
            {
                if (_isStopped || _fetches.Count == 0)
                {
                    _isRunning = false;
                    context.Memory.AddFetchers(-1);
                    peers.Drop(leaderId);
                    return;
                }
            }

            // One bad response must not stop the replication of all of this leader's partitions.
            Task<bool> fetching = FetchAsync();
            await fetching.SuppressThrowing();
            if (fetching.Exception?.InnerException is { } cause)
            {
                const FailureTraits Traits = FailureTraits.Unexpected | FailureTraits.Lapsing;
                if (context.Failing.Note(_work, "", cause.GetType().Name, Traits)) BrokerLog.FetcherFailed(context.Logger, cause, leaderId);
                lock (_lock) _fetches.HandleLostResponse();
                _hasFailed = true;
            }

            if (fetching is { IsCompletedSuccessfully: true, Result: true })
            {
                await PauseAsync(_fetches.NextRetryMs - context.NowMs).WithoutHostPool();
            }
            else
            {
                _frame.Abandon();
                _frame = context.Memory.CreateFrame();
                await PauseAsync(context.Limits.BackoffMs).WithoutHostPool();
            }
        }
    }

    /// <summary>Fetches for as long as a replica is due. False if the fetcher should back off.</summary>
    private async Task<bool> FetchAsync()
    {
        try
        {
            while (NextRequest() is { } request)
            {
                FetchResponse response = await SendAsync(request).WithoutHostPool();
                List<FollowerStep> steps = StepsOf(response, out bool mustPause);
                foreach (FollowerStep step in steps) await ApplyStepAsync(step).WithoutHostPool();

                // The next fetch acknowledges these records. With flush.messages their logs are being synced side by side.
                foreach (FollowerStep step in steps) await ((LocalFollower)step.Replica).Partition.Synced.WithoutHostPool();
                _frame.Release();
                if (_hasFailed) context.Failing.Forget(_work);
                _hasFailed = false;
                if (mustPause) return false;
            }

            return true;
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            if (_isReachable && !_isStopped && cause is IOException) context.LostTouchWith?.Invoke(leaderId, context.Time);
            lock (_lock) _fetches.HandleLostResponse();
            if (!_isStopped && context.Failing.ShouldLog(_work, "")) BrokerLog.LeaderUnreachable(context.Logger, leaderId, cause.Message);
            _isReachable = false;
            return false;
        }
        finally
        {
            lock (_lock) _isWaiting = false;
        }
    }

    private FetchRequest? NextRequest()
    {
        lock (_lock)
        {
            // Both have completed the signal, so that the pause which follows ends at once.
            if (_isStopped || _fetches.Count == 0) return null;
            if (_changed.Task.IsCompleted) _changed = new();
            return _fetches.Next(context.BrokerEpoch(), context.NowMs);
        }
    }

    private ValueTask<FetchResponse> SendAsync(FetchRequest request)
    {
        request.MaxBytes = context.Memory.Fit(request.MaxBytes);
        request.RefusedState = context.Memory.Pool?.RefusedBits ?? 0;
        request.GroupShardsDigest = context.Memory.Pool?.Groups.DigestFor(leaderId) ?? 0;
        request.TransactionShardsDigest = context.Memory.Pool?.TransactionalIds.DigestFor(leaderId) ?? 0;
        ValueTask<FetchResponse> call = peers.FetchAsync(leaderId, request, context.Timeout, _frame);
        lock (_lock)
        {
            _isWaiting = !_changed.Task.IsCompleted;
            if (!_isWaiting) Workers.Run(InterruptAsync).IgnoreFailure();
        }

        return call;
    }

    private List<FollowerStep> StepsOf(FetchResponse response, out bool mustPause)
    {
        // A leader that does not authorize a follower says so for each partition.
        bool isRefused = response.Responses is [{ Partitions: [{ ErrorCode: ErrorCode.TopicAuthorizationFailed }, ..] }, ..];
        peers.Responded(leaderId, ApiKey.Fetch, isRefused ? ErrorCode.ClusterAuthorizationFailed : response.ErrorCode);
        _isReachable = true;
        FetchCount++;
        if (response.ErrorCode == ErrorCode.None)
        {
            context.Memory.Pool?.Groups.TakeReport(leaderId, response.GroupShardBytes, response.ReportsShards);
            context.Memory.Pool?.TransactionalIds.TakeReport(leaderId, response.TransactionShardBytes, response.ReportsShards);
        }

        lock (_lock)
        {
            _isWaiting = false;
            return _fetches.HandleResponse(response, context.NowMs, out mustPause);
        }
    }

    /// <summary>
    /// Interrupts a fetch that waits at the leader but lacks a new partition. An empty fetch sent after it ends its wait; Apache Kafka
    /// responds to both in order. Any failure here also fails the other fetch and is handled there.
    /// </summary>
    private Task<FetchResponse> InterruptAsync() => peers.CallAsync(
        leaderId, new FetchRequest
        {
            ReplicaState = new() { ReplicaId = context.Limits.BrokerId, ReplicaEpoch = context.BrokerEpoch() },
            SessionEpoch = -1
        },
        context.Timeout);

    private async Task ApplyStepAsync(FollowerStep step)
    {
        LocalFollower follower = (LocalFollower)step.Replica;
        if (follower.MustRestore(step.Kind))
        {
            // The store may be slow, and the other partitions of this fetcher must not wait for it.
            lock (_lock) _fetches.BackOff(follower, context.NowMs);
            RestoreAsync(follower).LogFailure("restore of a tiered replica");
            return;
        }

        ErrorCode error;
        string? reason = null;
        try
        {
            FaultPoints.Pass("step of a follower");
            error = step.Kind switch
            {
                FollowerStepKind.Append => follower.Append(step.Response, context.WallClockMs, out reason),
                FollowerStepKind.Truncate => Truncate(follower, step.Response.DivergingEpoch),
                FollowerStepKind.FindOffsets => await FindOffsetsAsync(follower).WithoutHostPool(),
                _ => step.Response.ErrorCode,
            };
        }
        catch (IOException cause) when (cause is StorageException or DiskFullException)
        {
            error = ErrorCode.KafkaStorageError;
            reason = cause.Message;
        }

        if (error is ErrorCode.None && !follower.IsWorking) context.Failing.Forget(Work, $"{follower.Partition.Name}");
        follower.IsWorking = error is ErrorCode.None;

        // The response was for an older epoch, and the fetch for the new epoch is already set up.
        if (error is ErrorCode.None || (step.Kind != FollowerStepKind.Rest && error == ErrorCode.FencedLeaderEpoch)) return;
        // Do not log a leader whose metadata is only briefly behind.
        long lagBackoffMs = follower.MetadataLagBackoffMs;
        if (step.Kind == FollowerStepKind.Rest && lagBackoffMs > 0 && lagBackoffMs < context.Limits.BackoffMs) return;

        if (step.Kind != FollowerStepKind.Append)
        {
            // The leader's refusal is no failure of this node, and leaves the partition under-replicated if it lasts.
            bool isDue = context.Failing.ShouldLog(_work, $"{error}");
            if (isDue) BrokerLog.FollowRefused(context.Logger, follower.Partition.Name, leaderId, error);
        }
        else if (follower.Partition.Log is not { IsClosed: true, IsOffline: false })
        {
            // A healthy log is closed when its replica is deleted during the append, which is no error.
            NoteFailedCopy(follower, error, reason);
        }

        lock (_lock)
        {
            // A failed directory stays offline until a restart.
            if (follower.Partition.Log.IsOffline)
            {
                _fetches.Unfollow(follower.Id);
            }
            else if (step.Kind != FollowerStepKind.Rest)
            {
                _fetches.BackOff(follower, context.NowMs);
            }
        }
    }

    private async Task RestoreAsync(LocalFollower follower)
    {
        Task<bool> restoring = follower.RestoreAsync(() => context.WallClockMs);
        await restoring.SuppressThrowing();
        long end = follower.Position.LogEndOffset;
        if (restoring.Exception?.InnerException is { } cause)
        {
            NoteFailedCopy(follower, ErrorCode.KafkaStorageError, cause.Message);
        }
        else if (restoring.Result)
        {
            BrokerLog.ReplicaTruncated(context.Logger, follower.Partition.Name, end, leaderId);
        }
    }

    private void NoteFailedCopy(LocalFollower follower, ErrorCode error, string? reason)
    {
        follower.IsWorking = false;
        if (!context.Failing.Note(Work, $"{follower.Partition.Name}", $"{error}", FailureTraits.Lapsing)) return;
        BrokerLog.CopyFailed(context.Logger, follower.Partition.Name, leaderId, follower.Position.LogEndOffset, error, reason);
    }

    private ErrorCode Truncate(LocalFollower follower, FetchResponse.EpochEndOffset diverging)
    {
        ErrorCode error = follower.TruncateTo(diverging.Epoch, diverging.EndOffset, context.WallClockMs);
        if (error == ErrorCode.None)
        {
            BrokerLog.ReplicaTruncated(context.Logger, follower.Partition.Name, follower.Position.LogEndOffset, leaderId);
        }

        return error;
    }

    private async Task<ErrorCode> FindOffsetsAsync(LocalFollower follower)
    {
        ListedOffset latest = await ListAsync(follower, OffsetListing.Latest).WithoutHostPool();
        if (latest.Error != ErrorCode.None) return latest.Error;
        ListedOffset earliest = await ListAsync(follower, OffsetListing.Earliest).WithoutHostPool();
        if (earliest.Error != ErrorCode.None) return earliest.Error;

        ErrorCode error = follower.TruncateToLeaderRange(earliest.Offset, latest.Offset, context.WallClockMs);
        if (error == ErrorCode.None)
        {
            BrokerLog.ReplicaTruncated(context.Logger, follower.Partition.Name, follower.Position.LogEndOffset, leaderId);
        }

        return error;
    }

    private async Task<ListedOffset> ListAsync(LocalFollower follower, long timestamp)
    {
        ListOffsetsRequest request = new OffsetListing { ReplicaId = context.Limits.BrokerId, LeaderEpoch = follower.LeaderEpoch }
            .Request([new TopicPartition(follower.Topic, follower.Id.Partition)], timestamp);
        ListOffsetsResponse response = await peers.CallAsync(leaderId, request, context.Timeout).WithoutHostPool();
        return OffsetListing.Results(response).ToList() is [var partition]
            ? partition : throw new WireFormatException("The ListOffsets response does not have exactly one partition.");
    }

    private async Task PauseAsync(long pauseMs)
    {
        var pause = TimeSpan.FromMilliseconds(Math.Max(1, Math.Min(pauseMs, context.Limits.BackoffMs)));
        await _changed.Task.WaitAsync(pause, context.Time).SuppressThrowing();
    }
}
