using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>Which records a tool reads.</summary>
internal sealed record SourceSettings
{
    /// <summary>The only topic; null where <see cref="Pattern"/> chooses.</summary>
    public string? Topic { get; init; }

    public TopicPattern? Pattern { get; init; }

    /// <summary>
    /// The only partition, and its first offset or, when negative, a time of <see cref="PartitionOffsets"/>. Without an offset, the reset
    /// policy applies.
    /// </summary>
    public (int Partition, long? Offset)? Only { get; init; }

    /// <summary>Null to read without a group.</summary>
    public MemberSettings? Member { get; init; }

    /// <summary>The auto-commit interval; the member also commits when partitions are revoked. Null disables auto-commit.</summary>
    public int? CommitEveryMs { get; init; }

    /// <summary>How long the final commit is retried while the group has no coordinator.</summary>
    public int? CloseTimeoutMs { get; init; }

    public bool MatchesInternalTopics { get; init; }

    public FetcherSettings Fetch { get; init; } = new();
}

/// <summary>
/// A consumer of topics, which retries while brokers are unavailable. Without a group it needs no coordinator and no rebalance is
/// awaited: it reads all partitions.
/// </summary>
internal sealed class RecordSource
{
    private const int MetadataRefreshMs = 5_000;
    private const int CloseTimeoutMs = 30_000;
    private const int AliveEveryMs = 100;
    private const int PollMsMax = 3_000;

    private readonly ToolContext _context;
    private readonly ClusterClient _client;
    private readonly SourceSettings _settings;
    private readonly RecordFetcher _fetcher;
    private List<TopicPartition> _partitions = [];
    private HashSet<TopicPartition>? _foundAtStart;
    private string[] _topics = [];
    private long _nextCommitMs;
    private long _nextRefreshMs;
    private long _pollEndMs;
    private bool _commits;
    private bool _hasUncommitted;

    public RecordSource(ToolContext context, ClusterClient client, SourceSettings settings)
    {
        _context = context;
        _client = client;
        _settings = settings;
        _fetcher = new RecordFetcher(client, settings.Fetch);
        if (settings.Member is not { } member) return;
        _commits = settings.CommitEveryMs is not null;
        Member = member.UsesConsumerProtocol ? new ConsumerMember(client, member) : new ClassicMember(client, member);
        Member.Revoking += partitions =>
        {
            if (_commits) CommitAll();
            foreach (TopicPartition partition in partitions) _fetcher.Drop(partition);
        };
    }

    public GroupMember? Member { get; }

    public FetchStatistics Statistics => _fetcher.Statistics;

    /// <summary>Whether the present poll takes long and should end, so that commits and rebalances get their turn.</summary>
    public bool WasHeldUp { get; private set; }

    /// <summary>Delivers records, or waits for the first. Returns the number of records.</summary>
    public int Poll(int waitMs, RecordVisitor visit)
    {
        int count = 0;
        _client.Attempt(() =>
        {
            if (Environment.TickCount64 >= _nextRefreshMs) RefreshMetadata();
            if (_topics.Length > 0) Member?.Maintain(_topics);
            if (_commits && Environment.TickCount64 >= _nextCommitMs) CommitAll();
            Begin([.. (Member?.Assigned ?? _partitions).Where(partition => !_fetcher.Positions.ContainsKey(partition))]);
            WasHeldUp = false;
            _pollEndMs = Environment.TickCount64 + PollMsMax;
            count = _fetcher.Poll(waitMs, visit);
        });
        _hasUncommitted |= count > 0;
        return count;
    }

    /// <summary>Runs work that may block, such as writing to a slow reader, and keeps sending heartbeats meanwhile.</summary>
    public void RunWithHeartbeats(Action work)
    {
        Task working = Task.Run(work);
        try
        {
            do _client.Attempt(() => Member!.HeartbeatIfDue(_topics));
            while (Task.WaitAny([working], AliveEveryMs) < 0);
        }
        catch (ServerErrorException)
        {
            // The next poll gets the same error again, after the work is done.
        }

        working.GetAwaiter().GetResult();
        WasHeldUp = Environment.TickCount64 >= _pollEndMs;
    }

    /// <summary>Why the commit failed, or null.</summary>
    public string? Commit(Dictionary<TopicPartition, CommittedOffset> offsets)
    {
        try
        {
            Send(offsets);
            return null;
        }
        catch (Exception problem) when (problem is ServerErrorException or TimeoutException)
        {
            if (problem is TimeoutException) _client.CloseConnections();
            return problem.Message;
        }
    }

    /// <summary>Leaves the group cleanly.</summary>
    /// <param name="isAllHandled">False when delivered records may not have been printed; nothing more is committed then.</param>
    public void Leave(bool isAllHandled = true)
    {
        _commits &= isAllHandled;
        long deadline = Environment.TickCount64 + (_settings.CloseTimeoutMs ?? CloseTimeoutMs);
        _client.ShouldAbort = () => Environment.TickCount64 >= deadline;
        if (Member is null) return;

        // Without this commit the next run would show the same records again, so it waits for a new coordinator.
        _context.LogFailure("Offsets could not be committed", () =>
        {
            while (_commits && _hasUncommitted && !_client.ShouldAbort())
            {
                _commits = !_client.Attempt(() => Send(_fetcher.Positions.ToDictionary()));
            }
        });

        // The first try may only find out that a connection has ended.
        if (!_client.Attempt(Member.Leave)) _client.Attempt(Member.Leave);
    }

    private void Send(Dictionary<TopicPartition, CommittedOffset> offsets)
    {
        GroupOffsets.Commit(_client, _settings.Member!.Group, offsets, Member, _settings.Member.InstanceId);
        _hasUncommitted = false;
    }

    private void CommitAll()
    {
        _nextCommitMs = Environment.TickCount64 + _settings.CommitEveryMs!.Value;
        if (Commit(_fetcher.Positions.ToDictionary()) is { } problem) _context.Log("WARN", $"Offsets could not be committed: {problem}");
    }

    private void Begin(List<TopicPartition> unplaced)
    {
        List<TopicPartition> fresh = _fetcher.Available(unplaced);
        if (fresh.Count == 0) return;
        if (_settings.Only is (_, long first))
        {
            if (first < 0) _fetcher.Seek(fresh, first);
            else _fetcher.Seek(fresh[0], new CommittedOffset(first));
            return;
        }

        if (_settings.Member is { } member)
        {
            Dictionary<TopicPartition, CommittedOffset> committed = GroupOffsets.Committed(_client, member.Group);
            foreach (TopicPartition partition in fresh.Where(committed.ContainsKey)) _fetcher.Seek(partition, committed[partition]);
            fresh.RemoveAll(committed.ContainsKey);
            if (fresh.Count == 0) return;
        }

        long time = _settings.Fetch.ResetTo
            ?? throw new ToolFailure($"Undefined offset with no reset policy for partitions: [{string.Join(", ", fresh)}]");

        // A partition that is created while the consumer runs is read from its beginning.
        _fetcher.Seek(fresh.Except(_foundAtStart!), PartitionOffsets.Earliest);
        _fetcher.Seek(fresh.Intersect(_foundAtStart!), time);
    }

    private void RefreshMetadata()
    {
        string[]? named = _settings.Topic is null ? null : [_settings.Topic];
        List<TopicPartition> found = [];
        bool mayCreate = _settings.Fetch.MayCreateTopic;
        foreach (MetadataResponse.MetadataResponseTopic topic in _client.Metadata("metadata", named, mayCreate).Topics)
        {
            if (named is null && (!_settings.Pattern!.Matches(topic.Name!) || (topic.IsInternal && !_settings.MatchesInternalTopics)))
            {
                continue;
            }

            if (topic.ErrorCode != ErrorCode.None && !topic.ErrorCode.IsRetriable()) throw KafkaErrors.OfTopic(topic);
            found.AddRange(PartitionLists.Of(topic.Name!, topic.Partitions.Select(static partition => partition.PartitionIndex)));
        }

        _partitions = [.. found.Where(partition => partition.Partition == (_settings.Only?.Partition ?? partition.Partition)).InOrder()];
        _topics = [.. _partitions.Select(static partition => partition.Topic).Distinct()];
        _foundAtStart ??= [.. _partitions];
        _nextRefreshMs = Environment.TickCount64 + (_partitions.Count > 0 ? MetadataRefreshMs : _client.Settings.RetryBackoffMs);
    }
}
