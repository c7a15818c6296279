using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Records;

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

    // Transactions that end sooner are the ordinary course of a topic, and not worth a message.
    private const int LongTransactionMs = 2_000;

    private readonly ToolContext _context;
    private readonly ClusterClient _client;
    private readonly SourceSettings _settings;
    private readonly RecordFetcher _fetcher;
    private readonly ReadToEnd? _toEnd;
    private readonly LastRecords? _last;
    private List<TopicPartition> _partitions = [];
    private HashSet<TopicPartition>? _foundAtStart;
    private string[] _topics = [];
    private long _nextCommitMs;
    private long _nextRefreshMs;
    private long _pollEndMs;
    private bool _hasPollFailed;
    private bool _hasReportedTransaction;
    private bool _isMissing;
    private bool _commits;
    private bool _hasUncommitted;

    public RecordSource(ToolContext context, ClusterClient client, SourceSettings settings)
    {
        _context = context;
        _client = client;
        _settings = settings;
        _fetcher = new RecordFetcher(client, settings.Fetch) { WasReset = context.IsOwnCommand ? ReportReset : null };
        if (settings.StopsAtEnd) _toEnd = new(client, _fetcher, settings);
        if (settings.Last is { } last) _last = new(_fetcher, last);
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

    /// <summary>With <see cref="SourceSettings.StopsAtEnd"/>: whether every partition of this reader has been read to its end.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether the last poll moved on in a partition, if only past markers or aborted records.</summary>
    public bool HasAdvanced { get; private set; }

    /// <summary>Whether records were delivered after the last commit that succeeded, although the member commits.</summary>
    public bool HasUncommitted => _hasUncommitted && Member is not null && _settings.CommitEveryMs is not null;

    private IReadOnlyList<TopicPartition> Own => Member?.Assigned ?? _partitions;

    /// <inheritdoc cref="ReadToEnd.MayPassEnd"/>
    public bool MayPassEnd(TopicPartition partition) => _toEnd?.MayPassEnd(partition) == true;

    /// <summary>Delivers records, or waits for the first. Returns the number of records.</summary>
    public int Poll(int waitMs, RecordVisitor visit)
    {
        int count = 0;
        HasAdvanced = false;
        long beganMs = Environment.TickCount64;
        _hasPollFailed = !_client.Attempt(() =>
        {
            if (Environment.TickCount64 >= _nextRefreshMs) RefreshMetadata();
            _toEnd?.FindEnds(_foundAtStart ?? []);
            if (_topics.Length > 0) Member?.Maintain(_topics);
            if (_commits && Environment.TickCount64 >= _nextCommitMs) CommitAll();
            Begin([.. Own.Where(IsReadyToBegin)]);
            WasHeldUp = false;
            _pollEndMs = Environment.TickCount64 + PollMsMax;
            List<TopicPartition>? unfinished = _toEnd is null ? null : [.. _fetcher.Positions.Keys.Where(_fetcher.IsBeforeEnd)];
            count = _fetcher.Poll(waitMs, _last?.Filter(visit) ?? visit, unfinished);
            HasAdvanced = _fetcher.HasAdvanced;
            _toEnd?.SkipLaterTransactions();
            _last?.Continue();
            HasEnded = _toEnd is not null && _partitions.Count > 0 && !Own.Any(_toEnd.IsUnfinished) && Member?.HasFullAssignment() != false;
        });
        if (HasEnded && Own.Count == 0)
        {
            _context.Log("WARN", "The group has assigned no partition to this member. Others have them, or one that has died recently.");
        }

        _hasUncommitted |= count > 0;
        if (_context.IsOwnCommand && !_hasReportedTransaction && OpenTransaction(LongTransactionMs) is { } transaction)
        {
            _hasReportedTransaction = true;
            _context.Log("WARN", transaction);
        }

        return _toEnd?.HasStalled(beganMs, HasEnded || HasAdvanced) == true
            ? throw new ToolFailure($"The end was not reached within default.api.timeout.ms. {Obstacle()}") : count;
    }

    /// <summary>Why there may be more records, although the last poll brought none. Null if the silence is their end.</summary>
    public string? Obstacle()
    {
        if (_fetcher.IsThrottled) return "A quota such as consumer_byte_rate holds this client back.";

        // A member that is still waiting for its group to rebalance has asked no leader yet.
        bool isJoining = _client.HasReachedCluster && Member is not null && Own.Count == 0 && _client.ShouldAbort?.Invoke() == true;
        if (_hasPollFailed && !isJoining && _client.Outage is { } outage) return $"The cluster cannot be reached: {outage}";
        List<TopicPartition> unfinished = [.. Own.Where(partition => _toEnd?.IsUnfinished(partition) != false)];
        if (unfinished.FindAll(partition => _hasPollFailed || !_fetcher.Answered.Contains(partition)) is [_, ..] silent)
        {
            return $"These partitions have no leader that responds: {string.Join(", ", silent)}.";
        }

        if (OpenTransaction(forMs: 0) is { } transaction) return transaction;
        if (_toEnd is null) return null;
        return unfinished.Count > 0 ? $"These partitions are unfinished: {string.Join(", ", unfinished)}."
            : Member is null ? "The topic has no partitions yet." : "The group has not assigned its partitions.";
    }

    /// <summary>Takes back the last delivered record of a partition, so that it is not committed. Not during a poll.</summary>
    public void Unread(TopicPartition partition, long offset) => _fetcher.Seek(partition, new CommittedOffset(offset));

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
        _context.HasLeftWorkUndone |= !_context.LogFailure("Offsets could not be committed", () =>
        {
            while (_commits && _hasUncommitted && !_client.ShouldAbort())
            {
                _commits = !_client.Attempt(() => Send(_fetcher.Positions.ToDictionary()));
            }

            if (_commits && _hasUncommitted) throw new TimeoutException(_client.Outage ?? "The group has no coordinator.");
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

    private string? OpenTransaction(int forMs) =>
        _fetcher.HeldSinceMs.Where(each => Environment.TickCount64 - each.Value >= forMs).Select(static each => each.Key).ToList()
            is [_, ..] held
            ? $"An open transaction holds back the records of {string.Join(", ", held)}. --isolation-level read_uncommitted reads them now."
            : null;

    private bool IsReadyToBegin(TopicPartition partition) =>
        !_fetcher.Positions.ContainsKey(partition) && _toEnd?.HasEnd(partition) != false;

    private Dictionary<TopicPartition, long> Find(List<TopicPartition> partitions, long time) =>
        PartitionOffsets.Find(_client, partitions.ToDictionary(static partition => partition, _ => time), _settings.Fetch.CommittedOnly);

    private void Begin(List<TopicPartition> unplaced)
    {
        List<TopicPartition> fresh = _fetcher.Available(unplaced);
        if (fresh.Count == 0) return;
        if (_settings.Only is (_, long first))
        {
            bool wasAwaited = _context.IsOwnCommand && !_foundAtStart!.Contains(fresh[0]);
            if (_toEnd?.IsBeyondLog(fresh[0], first) == true) _context.Log("WARN", $"Offset {first} is beyond the end of {fresh[0]}.");
            if (first < 0) _fetcher.Seek(fresh, wasAwaited ? PartitionOffsets.Earliest : first);
            else _fetcher.Seek(fresh[0], new CommittedOffset(first));
            return;
        }

        if (_settings.Member is { } member)
        {
            Dictionary<TopicPartition, CommittedOffset> committed = GroupOffsets.Committed(_client, member.Group);
            foreach (TopicPartition partition in fresh.Where(committed.ContainsKey))
            {
                if (_toEnd?.IsBeyondLog(partition, committed[partition].Offset) != true) continue;
                ReportReset(partition, committed[partition].Offset);
                committed.Remove(partition);
            }

            foreach (TopicPartition partition in fresh.Where(committed.ContainsKey)) _fetcher.Seek(partition, committed[partition]);
            fresh.RemoveAll(committed.ContainsKey);
            if (fresh.Count == 0) return;
        }

        if (_last is not null)
        {
            _fetcher.Seek(fresh.Except(_foundAtStart!), PartitionOffsets.Earliest);
            BeginBeforeEnd([.. fresh.Intersect(_foundAtStart!)], _last);
            return;
        }

        long time = _settings.SinceTimestampMs ?? _settings.Fetch.ResetTo
            ?? throw new ToolFailure($"Undefined offset with no reset policy for partitions: [{string.Join(", ", fresh)}]");

        // A partition that is created while the consumer runs is read from its beginning.
        _fetcher.Seek(fresh.Except(_foundAtStart!), PartitionOffsets.Earliest);
        _fetcher.Seek(fresh.Intersect(_foundAtStart!), time);
    }

    private void ReportReset(TopicPartition partition, long offset)
    {
        string next = _fetcher.Positions.TryGetValue(partition, out CommittedOffset position)
            ? $"Reading continues at offset {position.Offset}." : "auto.offset.reset applies.";
        _context.Log("WARN", $"{partition} has no offset {offset}, because records were deleted or truncated. {next}");
    }

    private void BeginBeforeEnd(List<TopicPartition> partitions, LastRecords last)
    {
        Dictionary<TopicPartition, long> ends = _settings.StopsAtEnd ? _fetcher.Ends : Find(partitions, PartitionOffsets.Latest);
        foreach ((TopicPartition partition, long start) in Find(partitions, PartitionOffsets.Earliest))
        {
            last.Begin(partition, start, ends[partition]);
        }
    }

    private void RefreshMetadata()
    {
        string[]? named = _settings.Topic is null ? null : [_settings.Topic];
        List<TopicPartition> found = [];
        bool exists = false;
        bool mayCreate = _settings.Fetch.MayCreateTopic;
        foreach (MetadataResponse.MetadataResponseTopic topic in _client.Metadata("metadata", named, mayCreate).Topics)
        {
            if (named is null && (!_settings.Pattern!.Matches(topic.Name!) || (topic.IsInternal && !_settings.MatchesInternalTopics)))
            {
                continue;
            }

            if (topic.ErrorCode != ErrorCode.None && !topic.ErrorCode.IsRetriable()) throw KafkaErrors.OfTopic(topic);
            exists |= topic.ErrorCode != ErrorCode.UnknownTopicOrPartition;
            found.AddRange(PartitionLists.Of(topic.Name!, topic.Partitions.Select(static partition => partition.PartitionIndex)));
        }

        if (_context.IsOwnCommand) ReportMissing(exists, found.Count);
        _partitions = [.. found.Where(partition => partition.Partition == (_settings.Only?.Partition ?? partition.Partition)).InOrder()];
        _topics = [.. _partitions.Select(static partition => partition.Topic).Distinct()];
        if (_partitions.Count > 0 || !_settings.StopsAtEnd) _foundAtStart ??= [.. _partitions];
        _nextRefreshMs = Environment.TickCount64 + (_partitions.Count > 0 ? MetadataRefreshMs : _client.Settings.RetryBackoffMs);
    }

    private void ReportMissing(bool exists, int partitionCount)
    {
        if (partitionCount > 0 && _settings.Only?.Partition is { } wanted && wanted >= partitionCount)
        {
            throw new ToolFailure($"Topic {_settings.Topic} has no partition {wanted}. Its last partition is {partitionCount - 1}.");
        }

        string missing = _settings.Topic is { } topic ? $"Topic {topic} does not exist." : "No topic matches --include.";
        if (!exists && _settings.StopsAtEnd) throw new ToolFailure($"{missing} kafka-broker topics --list shows the topics.");
        if (!exists && !_isMissing) _context.Log("WARN", $"{missing} Waiting until it is created.");
        _isMissing = !exists;
    }
}
