using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Coordinators.SharedPartitions;
using KafkaCompatBroker.Coordinators.SharedPartitions.Delivery;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// Delivers records of the partitions that this broker leads to members of share groups (KIP-932). Keeps their share sessions, and a
/// delivery window for each group and partition while the group has a session on this broker. Thread-safe.
/// </summary>
public sealed class ShareDelivery(CoordinatorContext context, ShareStates states, DeadLetterQueue deadLetters, IDiskReads disk)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, SharedGroup> _groups = new(StringComparer.Ordinal);
    private int _sessionCount;

    internal CoordinatorContext Context => context;

    internal ShareStates States => states;

    internal DeadLetterQueue DeadLetters => deadLetters;

    /// <summary>
    /// Opens a session, or replaces one, in which case the member keeps its acquired records. Returns SHARE_SESSION_LIMIT_REACHED if there
    /// are too many sessions.
    /// </summary>
    /// <param name="connection">Cancelled when the member's connection closes, which ends the session.</param>
    /// <param name="session">The session; null if there is an error.</param>
    internal ErrorCode Open(string groupId, string memberId, CancellationToken connection, out ShareSession? session)
    {
        session = null;
        ShareSession opened = new(groupId, memberId, new ShareGroupSettings(context.Cluster, groupId));
        lock (_lock)
        {
            ShareSession? before = _groups.GetValueOrDefault(groupId)?.Sessions.GetValueOrDefault(memberId);
            if (before is null)
            {
                if (_sessionCount >= context.Cluster.BrokerValues().Get(ShareAndStreamsDefinitions.GroupShareMaxShareSessions))
                {
                    return ErrorCode.ShareSessionLimitReached;
                }

                _sessionCount++;
            }

            before?.Connection.Unregister();
            if (!_groups.TryGetValue(groupId, out SharedGroup? group)) _groups.Add(groupId, group = new SharedGroup());
            group.Sessions[memberId] = opened;
        }

        opened.Connection = connection.UnsafeRegister(candidate => End((ShareSession)candidate!), opened);
        session = opened;
        return ErrorCode.None;
    }

    /// <summary>Finds the session that a request continues.</summary>
    /// <param name="epoch">The request's share session epoch; null for the final request of a session.</param>
    /// <param name="session">The session; null if there is an error.</param>
    /// <returns>SHARE_SESSION_NOT_FOUND, INVALID_SHARE_SESSION_EPOCH, or None.</returns>
    internal ErrorCode Continue(string groupId, string memberId, int? epoch, out ShareSession? session)
    {
        lock (_lock)
        {
            session = _groups.GetValueOrDefault(groupId)?.Sessions.GetValueOrDefault(memberId);
            if (session is null) return ErrorCode.ShareSessionNotFound;
            if (epoch is null) return ErrorCode.None;
            if (epoch != session.NextEpoch)
            {
                session = null;
                return ErrorCode.InvalidShareSessionEpoch;
            }

            session.Advance();
            return ErrorCode.None;
        }
    }

    /// <summary>Ends a session and releases the member's acquired records.</summary>
    internal void End(ShareSession session)
    {
        SharedPartition[] partitions;
        lock (_lock)
        {
            if (!_groups.TryGetValue(session.GroupId, out SharedGroup? group)
                || !ReferenceEquals(group.Sessions.GetValueOrDefault(session.MemberId), session))
            {
                return;
            }

            group.Sessions.Remove(session.MemberId);
            _sessionCount--;
            session.IsEnded = true;
            partitions = [.. group.Partitions.Values];
            if (partitions.Length == 0 && group.Sessions.Count == 0) _groups.Remove(session.GroupId);
        }

        session.Connection.Unregister();
        foreach (SharedPartition partition in partitions)
        {
            partition.Release(session.MemberId);
            RemoveIfIdle(partition);
        }
    }

    /// <summary>Applies a member's acknowledgements for one partition. Completes when they are persisted.</summary>
    internal async ValueTask<(ErrorCode Error, string? Reason)> AcknowledgeAsync(
        ShareSession session, Uuid topicId, int partition, IReadOnlyList<Acknowledgement> all, bool mayRenew)
    {
        if (!Acknowledgement.AreValid(all, mayRenew)) return (ErrorCode.InvalidRequest, null);
        ErrorCode error = context.Partitions.Find(topicId, partition, out Partition? replica);
        if (replica is not { IsLeader: true }) return (replica is null ? error : ErrorCode.NotLeaderOrFollower, null);
        return Find(new(session.GroupId, topicId, partition)) is not { } shared
            ? (ErrorCode.UnknownTopicOrPartition, null) : await shared.AcknowledgeAsync(session.MemberId, all).WithoutHostPool();
    }

    /// <summary>Acquires records for a member. Completes when there are records or the wait time expires.</summary>
    internal async ValueTask<IReadOnlyList<SharedRead>> FetchAsync(
        ShareSession session, IReadOnlyList<(Uuid Topic, int Partition)> partitions, ShareFetchLimits limits, int waitMs,
        CancellationToken closed)
    {
        ShareFetchOperation fetch = new(this, session, partitions, limits);
        await fetch.RunAsync(waitMs, context.Timers, closed).WithoutHostPool();
        return fetch.Reads;
    }

    /// <summary>Finds the current leader replica for a read, and the group's delivery window for it.</summary>
    internal void Locate(ShareSession session, SharedRead read, ShareFetchOperation fetch)
    {
        read.Clear();
        SharePartitionKey key = new(session.GroupId, read.TopicId, read.Partition);
        ErrorCode error = context.Partitions.Find(read.TopicId, read.Partition, out Partition? replica);
        SharedPartition? shared = null;
        if (replica is not null)
        {
            PartitionView view = replica.View(-1, mustLead: true, read.Limit);
            error = view.Error;
            read.ReadableBytes = view.ReadableBytes;
            read.EndOffset = view.EndOffset;
            if (error == ErrorCode.None) shared = Window(key, replica, view.LeaderEpoch, session.Settings);
        }

        if (shared is null && Find(key) is { } stale) Forget(stale);
        if (!ReferenceEquals(read.Replica, replica)) read.Replica?.Unpark(read);
        if (!ReferenceEquals(read.Shared, shared))
        {
            read.Shared?.Leave(fetch);
            shared?.Join(fetch);
        }

        read.Replica = replica;
        read.Shared = shared;
        read.Error = error;
    }

    /// <summary>Removes a stale window; the next fetch loads a new one.</summary>
    internal void Forget(SharedPartition partition)
    {
        lock (_lock) Remove(partition);
    }

    /// <summary>Removes a window if it is idle and its group has no session.</summary>
    internal void RemoveIfIdle(SharedPartition partition)
    {
        lock (_lock)
        {
            if (_groups.TryGetValue(partition.Key.GroupId, out SharedGroup? group) && group.Sessions.Count == 0 && partition.IsIdle)
            {
                Remove(partition);
            }
        }
    }

    private SharedPartition? Find(SharePartitionKey key)
    {
        lock (_lock) return _groups.GetValueOrDefault(key.GroupId)?.Partitions.GetValueOrDefault((key.TopicId, key.Partition));
    }

    private SharedPartition Window(SharePartitionKey key, Partition replica, int leaderEpoch, ShareGroupSettings settings)
    {
        SharedPartition? shared;
        lock (_lock)
        {
            if (!_groups.TryGetValue(key.GroupId, out SharedGroup? group)) _groups.Add(key.GroupId, group = new SharedGroup());
            if (group.Partitions.TryGetValue((key.TopicId, key.Partition), out shared) && shared.IsOf(replica, leaderEpoch)) return shared;
            shared?.Close(ErrorCode.NotLeaderOrFollower);
            shared = new SharedPartition(key, new SharedLog(replica, leaderEpoch, settings, disk), this);
            group.Partitions[(key.TopicId, key.Partition)] = shared;
        }

        shared.LoadAsync().OnFailure(shared.Discard);
        return shared;
    }

    private void Remove(SharedPartition partition)
    {
        partition.Close(ErrorCode.NotLeaderOrFollower);
        (Uuid, int) name = (partition.Key.TopicId, partition.Key.Partition);
        if (!_groups.TryGetValue(partition.Key.GroupId, out SharedGroup? group)
            || !ReferenceEquals(group.Partitions.GetValueOrDefault(name), partition))
        {
            return;
        }

        group.Partitions.Remove(name);
        if (group.Partitions.Count == 0 && group.Sessions.Count == 0) _groups.Remove(partition.Key.GroupId);
    }
}
