using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;

namespace KafkaCompatBroker.Broker.Partitions.Fetching;

/// <summary>The partitions that a fetch request reads once its session is taken into account.</summary>
/// <param name="Error">The session error, if any; nothing is read then.</param>
/// <param name="Partitions">The partitions to read, in order.</param>
/// <param name="Session">The session, null for a fetch without one.</param>
/// <param name="IsIncremental">Whether the response contains only changed partitions.</param>
/// <param name="Epoch">
/// The session's next epoch when the request arrived. If it differs when the response is built, a later request has overtaken this one.
/// </param>
/// <param name="SuspendedBy">The connection that had suspended the session's other partitions when these were listed.</param>
public readonly record struct FetchPlan(
    ErrorCode Error, FetchedPartition[] Partitions, FetchSession? Session = null, bool IsIncremental = false, int Epoch = 0,
    object? SuspendedBy = null)
{
    /// <summary>Whether the request asks for a new session, which <see cref="FetchSessions.Settle"/> may open.</summary>
    public bool WantsSession { get; init; }

    /// <summary>Whether this fetch has closed its session. Its response is still incremental.</summary>
    public bool IsLast { get; init; }

    /// <summary>The session id of the response; 0 makes the fetcher send a full request next.</summary>
    public int SessionId => IsLast ? 0 : Session?.Id ?? 0;
}

/// <summary>
/// The broker's fetch sessions (KIP-227). A fetch takes the lock of its own session. The lock of the pure cache is taken only to open,
/// close or resize a session, and about once a second for each session in use.
/// </summary>
public sealed class FetchSessions(int slots, long evictionMs, Random random)
{
    /// <summary>A session may be evicted after this many milliseconds, as in Kafka.</summary>
    public const long EvictionMs = 120_000;

    private const int SessionlessEpoch = -1;
    private const int FullFetchEpoch = 0;
    private const int NoSession = 0;

    // What a partition of a session takes of the heap.
    private const int PartitionBytes = 300;

    private readonly Lock _lock = new();
    private readonly FetchSessionCache _cache = new(slots, evictionMs, MemoryPlan.OfProcess.FetchSessionBytes / PartitionBytes);

    /// <summary>Number of open sessions.</summary>
    public int Count
    {
        get
        {
            lock (_lock) return _cache.Count;
        }
    }

    /// <summary>The number of partitions in all sessions, and the number of evictions so far.</summary>
    internal (long Partitions, long Evicted) Measure()
    {
        lock (_lock) return (_cache.PartitionCount, _cache.EvictedCount);
    }

    /// <summary>Continues or closes a request's session and determines the partitions to read. Call <see cref="Settle"/> next.</summary>
    public FetchPlan Plan(FetchRequest request, bool usesTopicIds, long nowMs)
    {
        if (request.SessionEpoch is not (SessionlessEpoch or FullFetchEpoch)) return Continue(request, usesTopicIds, nowMs);

        if (request.SessionId != NoSession) Close(request.SessionId);
        FetchedPartition[] requested = RequestedPartitions(request, usesTopicIds);
        return new(ErrorCode.None, requested) { WantsSession = request.SessionEpoch == FullFetchEpoch && requested.Length > 0 };
    }

    /// <summary>
    /// Opens or closes the session of a fetch whose partitions have been authorized and looked up. No session is kept with a refused
    /// partition, and only a follower's with an unknown one, because a client could otherwise fill the heap with names that it invents.
    /// </summary>
    /// <param name="isFollower">Whether the fetcher is a follower that has CLUSTER_ACTION.</param>
    public FetchPlan Settle(in FetchPlan plan, FetchRead[] reads, bool usesTopicIds, bool isFollower, long nowMs)
    {
        if (plan.Session is { } session)
        {
            if (MayKeep(reads, isFollower)) return plan;
            Close(session.Id);
            lock (session) session.Clear();
            return plan with { IsLast = true };
        }

        if (!plan.WantsSession || !MayKeep(reads, isFollower)) return plan;
        lock (_lock)
        {
            FetchSession? opened = _cache.TryOpen(NewId(), plan.Partitions, isFollower, usesTopicIds, nowMs);
            return opened is null ? plan : plan with { Session = opened, Epoch = opened.NextEpoch };
        }
    }

    /// <summary>
    /// Marks the partitions to include in the response. Records what is sent in the session, unless <paramref name="isTrial"/> is set.
    /// </summary>
    /// <returns>INVALID_FETCH_SESSION_EPOCH when another request of the session came in between.</returns>
    public static ErrorCode Select(in FetchPlan plan, FetchRead[] reads, Span<bool> isIncluded, bool isTrial = false)
    {
        if (plan.Session is not { } session)
        {
            isIncluded.Fill(true);
            return ErrorCode.None;
        }

        lock (session)
        {
            if (session.NextEpoch != plan.Epoch) return ErrorCode.InvalidFetchSessionEpoch;

            for (int i = 0; i < reads.Length; i++)
            {
                FetchedPartition partition = reads[i].Requested;
                FetchedPartitionResult response = reads[i].Result;
                isIncluded[i] = !plan.IsIncremental || partition.MustBeInResponse(response);
                if (!isIncluded[i] || isTrial) continue;

                partition.MarkSent(response);
                if (plan.IsIncremental && response.RecordsSizeBytes > 0) session.ReadLater(partition);
            }
        }

        return ErrorCode.None;
    }

    /// <summary>Closes the session that was just opened for a fetch whose response does not use it.</summary>
    public void Abandon(in FetchPlan plan)
    {
        if (plan is { Session: { } session, IsIncremental: false }) Close(session.Id);
    }

    private static bool MayKeep(FetchRead[] reads, bool isFollower)
    {
        foreach (ref readonly FetchRead read in reads.AsSpan())
        {
            if (read.LookupError == ErrorCode.TopicAuthorizationFailed) return false;

            // A follower may learn of a new topic before its leader does.
            if (!isFollower && read.LookupError is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId) return false;
        }

        return true;
    }

    private void Close(int id)
    {
        lock (_lock) _cache.Close(id);
    }

    private FetchPlan Continue(FetchRequest request, bool usesTopicIds, long nowMs)
    {
        FetchSession? session = _cache.Find(request.SessionId);
        if (session is null) return new(ErrorCode.FetchSessionIdNotFound, []);

        FetchPlan plan;
        lock (session)
        {
            ErrorCode error = session.Check(request.SessionEpoch, usesTopicIds);
            if (error != ErrorCode.None) return new(error, []);

            foreach (FetchRequest.FetchTopic topic in request.Topics)
            {
                foreach (FetchRequest.FetchPartition partition in topic.Partitions)
                {
                    session.Include(Key(usesTopicIds, topic.TopicId, topic.Topic, partition.Partition)).UpdateFrom(partition);
                }
            }

            foreach (FetchRequest.ForgottenTopic topic in request.ForgottenTopicsData)
            {
                foreach (int index in topic.Partitions) session.Forget(Key(usesTopicIds, topic.TopicId, topic.Topic, index));
            }

            session.Advance();
            plan = new(ErrorCode.None, session.Partitions(), session, IsIncremental: true, session.NextEpoch, session.SuspendedBy);
            if (!_cache.NeedsTouch(session, nowMs)) return plan;
        }

        lock (_lock)
        {
            if (session.Count > 0)
            {
                _cache.Touch(session, nowMs);
                return plan;
            }

            _cache.Close(session.Id);
            return new(ErrorCode.None, []);
        }
    }

    private static FetchedPartition[] RequestedPartitions(FetchRequest request, bool usesTopicIds)
    {
        int count = 0;
        foreach (FetchRequest.FetchTopic topic in request.Topics) count += topic.Partitions.Length;

        FetchedPartition[] requested = new FetchedPartition[count];
        int next = 0;
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition partition in topic.Partitions)
            {
                requested[next] = new FetchedPartition(Key(usesTopicIds, topic.TopicId, topic.Topic, partition.Partition));
                requested[next++].UpdateFrom(partition);
            }
        }

        return HasRepeats(requested) ? Deduplicate(requested) : requested;
    }

    private static bool HasRepeats(FetchedPartition[] requested)
    {
        const int FewPartitions = 16;
        if (requested.Length > FewPartitions)
        {
            HashSet<FetchedPartitionKey> keys = new(requested.Length);
            return !Array.TrueForAll(requested, partition => keys.Add(partition.Key));
        }

        for (int i = 1; i < requested.Length; i++)
        {
            for (int j = 0; j < i; j++)
            {
                if (requested[i].Key.Partition == requested[j].Key.Partition && requested[i].Key == requested[j].Key) return true;
            }
        }

        return false;
    }

    /// <summary>A partition that is listed more than once keeps its first position and the values of its last entry.</summary>
    private static FetchedPartition[] Deduplicate(FetchedPartition[] requested)
    {
        List<FetchedPartition> once = [];
        Dictionary<FetchedPartitionKey, int> places = [];
        foreach (FetchedPartition partition in requested)
        {
            if (places.TryAdd(partition.Key, once.Count))
            {
                once.Add(partition);
            }
            else
            {
                once[places[partition.Key]] = partition;
            }
        }

        return [.. once];
    }

    private static FetchedPartitionKey Key(bool usesTopicIds, Uuid topicId, string topic, int partition) =>
        usesTopicIds ? new(topicId, "", partition) : new(Uuid.Zero, topic, partition);

    private int NewId()
    {
        while (true)
        {
            int id = random.Next(1, int.MaxValue);
            if (_cache.IsFree(id)) return id;
        }
    }
}
