using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Replication;

/// <summary>
/// The state of a replica fetcher for one leader. It builds Fetch requests, incremental ones if the leader grants a session (KIP-227), and
/// turns responses into steps. A replica's position is always read from the replica itself, so this state cannot contradict a log. Pure and
/// not thread-safe; one request is in flight at a time.
/// </summary>
/// <param name="limits">How to fetch.</param>
public sealed class OutgoingFetches(FollowerLimits limits)
{
    private const long MetadataLagBackoffMsMin = 5;

    // Above this number, replicas that were not in a response are checked only periodically, in case retention has moved their log start
    // offset.
    private const int FewReplicas = 16;
    private const long RoundMs = 10_000;
    private const int KeptCapacityMax = 1024;

    // A DeleteRecords may wait for the next request, which has the new log start offset.
    private const long WaitMsWhileRecordingStart = 20;

    private readonly Dictionary<TopicIdPartition, FollowingReplica> _replicas = [];
    private readonly HashSet<TopicIdPartition> _forgotten = [];
    private readonly FollowerSession _session = new();
    private readonly HashSet<FollowingReplica> _unsettled = [];

    // Filled anew for each fetch.
    private List<FollowingReplica> _checked = [];
    private List<FollowingReplica> _requested = [];
    private List<FollowerStep> _steps = [];
    private long _roundMs;
    private long _responses;
    private bool _wasRefused;

    /// <summary>Number of replicas, including those that are backing off.</summary>
    public int Count => _replicas.Count;

    /// <summary>
    /// When the first replica that is backing off or throttled is due, in milliseconds; <see cref="long.MaxValue"/> when there is none.
    /// </summary>
    public long NextRetryMs { get; private set; } = long.MaxValue;

    /// <summary>Adds a replica; it takes the place of one of the same partition.</summary>
    /// <param name="replica">The replica in its leader epoch.</param>
    public void Follow(FollowingReplica replica)
    {
        Unfollow(replica.Id);
        _replicas[replica.Id] = replica;
        _unsettled.Add(replica);
    }

    /// <summary>Takes a replica out.</summary>
    /// <param name="id">The partition.</param>
    public void Unfollow(TopicIdPartition id)
    {
        if (!_replicas.Remove(id, out FollowingReplica? replica)) return;

        _unsettled.Remove(replica);
        LeaveOut(replica);

        // A fetcher without replicas builds no request, and must not keep the last ones alive.
        if (Count == 0) (_checked, _requested, _steps) = ([], [], []);
    }

    /// <summary>Backs a replica off after an error that can only be waited out.</summary>
    /// <param name="replica">The replica; one that is not followed any more is ignored.</param>
    public void BackOff(FollowingReplica replica, long nowMs)
    {
        if (IsFollowed(replica)) replica.RetryAtMs = nowMs + limits.BackoffMs;
    }

    /// <summary>Builds the next request.</summary>
    /// <param name="brokerEpoch">The follower's broker epoch (KIP-903).</param>
    /// <returns>Null when there is nothing to fetch before <see cref="NextRetryMs"/>.</returns>
    public FetchRequest? Next(long brokerEpoch, long nowMs)
    {
        if (_session.IsFull) ForgetSession();

        _steps.Clear();
        _requested.Clear();
        NextRetryMs = long.MaxValue;
        int leftOutCount = 0;
        bool isAnyAdded = false;
        long waitMs = limits.WaitMsMax;
        foreach (FollowingReplica replica in TakeUnsettled(nowMs))
        {
            if (replica.RetryAtMs > nowMs || replica.IsThrottled)
            {
                NextRetryMs = Math.Min(NextRetryMs, replica.RetryAtMs > nowMs ? replica.RetryAtMs : nowMs + limits.BackoffMs);
                _unsettled.Add(replica);
                LeaveOut(replica);
                leftOutCount++;
                continue;
            }

            if (replica.IsRecordingStart)
            {
                _unsettled.Add(replica);
                waitMs = Math.Min(waitMs, WaitMsWhileRecordingStart);
            }

            FollowerPosition position = replica.Position;
            if (replica.RequestedPosition == position) continue;

            isAnyAdded |= replica.RequestedPosition is null;
            replica.RequestedPosition = position;
            _forgotten.Remove(replica.Id);
            _requested.Add(replica);
        }

        if (leftOutCount == _replicas.Count) return null;
        return Request(RequestedTopics(isAnyAdded), brokerEpoch, (int)(Math.Min(nowMs + waitMs, NextRetryMs) - nowMs));
    }

    /// <summary>Turns a response into steps, in order. Replicas whose epoch or leader has changed since the request are skipped.</summary>
    /// <param name="response">The response to the last request.</param>
    /// <param name="mustPause">True when this response and the previous one both have a top-level error.</param>
    /// <returns>A list that is valid until the next request is built.</returns>
    public List<FollowerStep> HandleResponse(FetchResponse response, long nowMs, out bool mustPause)
    {
        mustPause = response.ErrorCode != ErrorCode.None && _wasRefused;
        _wasRefused = response.ErrorCode != ErrorCode.None;
        if (_wasRefused)
        {
            _session.HandleError(response.ErrorCode);
            return [];
        }

        _session.HandleResponse(response.SessionId);
        _responses++;
        _steps.Clear();
        foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
        {
            foreach (FetchResponse.PartitionData partition in topic.Partitions)
            {
                if (_replicas.TryGetValue(new(topic.TopicId, partition.PartitionIndex), out FollowingReplica? replica)
                    && replica.RequestedPosition is not null)
                {
                    if (partition.Records is { IsEmpty: false }) replica.LastServed = _responses;
                    _steps.Add(Step(replica, partition, nowMs));
                    _unsettled.Add(replica);
                }
            }
        }

        return _steps;
    }

    /// <summary>Handles a request that got no response.</summary>
    public void HandleLostResponse() => _session.HandleLostResponse();

    private List<FollowingReplica> TakeUnsettled(long nowMs)
    {
        _checked.Clear();
        bool isRound = _session.IsFull || _replicas.Count <= FewReplicas || nowMs - _roundMs >= RoundMs;
        foreach (FollowingReplica replica in _unsettled)
        {
            // The quota that has just stopped one replica also applies to those that were not in the response.
            isRound = isRound || replica is { RequestedPosition: not null, IsThrottled: true };
            _checked.Add(replica);
        }

        // Clearing a set takes as long as it has ever been large.
        _unsettled.Clear();
        if (_unsettled.Capacity > KeptCapacityMax) _unsettled.TrimExcess();
        if (!isRound) return _checked;

        _roundMs = nowMs;
        _checked.Clear();
        foreach (FollowingReplica replica in _replicas.Values) _checked.Add(replica);
        return _checked;
    }

    private FollowerStep Step(FollowingReplica replica, FetchResponse.PartitionData partition, long nowMs)
    {
        switch (partition.ErrorCode)
        {
            case ErrorCode.None:
                bool isDiverging = partition.DivergingEpoch is { EndOffset: >= 0 };
                return new(isDiverging ? FollowerStepKind.Truncate : FollowerStepKind.Append, replica, partition);
            case ErrorCode.OffsetOutOfRange:
                return new(FollowerStepKind.FindOffsets, replica, partition);
            case ErrorCode.OffsetMovedToTieredStorage:
                return new(FollowerStepKind.Restore, replica, partition);
            case ErrorCode.UnknownLeaderEpoch or ErrorCode.UnknownTopicId or ErrorCode.UnknownTopicOrPartition
                or ErrorCode.NotLeaderOrFollower:
                // The leader's metadata is behind this broker's and will catch up soon. Retry quickly, because producers are waiting for
                // this replica.
                replica.MetadataLagBackoffMs = Math.Min(
                    Math.Max(MetadataLagBackoffMsMin, 2 * replica.MetadataLagBackoffMs), limits.BackoffMs);
                replica.RetryAtMs = nowMs + replica.MetadataLagBackoffMs;
                return new(FollowerStepKind.Rest, replica, partition);
            default:
                replica.MetadataLagBackoffMs = 0;
                BackOff(replica, nowMs);
                return new(FollowerStepKind.Rest, replica, partition);
        }
    }

    private bool IsFollowed(FollowingReplica replica) =>
        _replicas.TryGetValue(replica.Id, out FollowingReplica? current) && ReferenceEquals(current, replica);

    private void LeaveOut(FollowingReplica replica)
    {
        if (replica.RequestedPosition is null) return;

        replica.RequestedPosition = null;
        _forgotten.Add(replica.Id);
    }

    private void ForgetSession()
    {
        _forgotten.Clear();
        foreach (FollowingReplica replica in _replicas.Values) replica.RequestedPosition = null;
    }

    private FetchRequest.FetchTopic[] RequestedTopics(bool isAnyAdded)
    {
        if (!isAnyAdded && _requested.Count > 0 && AreOfOneTopic(_requested)) return [Topic(_requested)];

        // A leader rotates only the partitions that stay in a session. Throttled ones leave it, and the first to return fill the response.
        IEnumerable<FollowingReplica> inOrder = isAnyAdded ? _requested.OrderBy(static replica => replica.LastServed) : _requested;
        return inOrder.GroupBy(static replica => replica.Id.TopicId).ToArray(topic => Topic([.. topic]));
    }

    private static bool AreOfOneTopic(List<FollowingReplica> replicas)
    {
        for (int at = 1; at < replicas.Count; at++)
        {
            if (replicas[at].Id.TopicId != replicas[0].Id.TopicId) return false;
        }

        return true;
    }

    private FetchRequest Request(FetchRequest.FetchTopic[] topics, long brokerEpoch, int waitMs)
    {
        FetchRequest request = new()
        {
            ReplicaState = new() { ReplicaId = limits.BrokerId, ReplicaEpoch = brokerEpoch },
            MaxWaitMs = waitMs,
            MinBytes = limits.BytesMin,
            MaxBytes = limits.BytesMax,
            SessionId = _session.Id,
            SessionEpoch = _session.Epoch,
            Topics = topics,
        };
        if (_forgotten.Count == 0) return request;

        request.ForgottenTopicsData = _forgotten.GroupBy(static gone => gone.TopicId).ToArray(static topic =>
            new FetchRequest.ForgottenTopic { TopicId = topic.Key, Partitions = topic.ToArray(static gone => gone.Partition) });
        _forgotten.Clear();
        return request;
    }

    private FetchRequest.FetchTopic Topic(List<FollowingReplica> replicas)
    {
        var partitions = new FetchRequest.FetchPartition[replicas.Count];
        for (int at = 0; at < partitions.Length; at++) partitions[at] = Partition(replicas[at], replicas[at].RequestedPosition!.Value);
        return new() { TopicId = replicas[0].Id.TopicId, Partitions = partitions };
    }

    private FetchRequest.FetchPartition Partition(FollowingReplica replica, FollowerPosition position) => new()
    {
        Partition = replica.Id.Partition,
        CurrentLeaderEpoch = replica.LeaderEpoch,
        FetchOffset = position.LogEndOffset,
        LastFetchedEpoch = position.LastEpoch,
        LogStartOffset = position.LogStartOffset,
        PartitionMaxBytes = limits.PartitionBytesMax,
    };
}
