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
    private long? _stalledAtMs;
    private bool _isMissing;
    private bool _commits;
    private bool _hasUncommitted;

    public RecordSource(ToolContext context, ClusterClient client, SourceSettings settings)
    {
        _context = context;
        _client = client;
        _settings = settings;
        _fetcher = new RecordFetcher(client, settings.Fetch) { Resetting = settings.ReportsMissing ? ReportReset : null };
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

    /// <summary>Whether records were delivered after the last commit that succeeded, although the member commits.</summary>
    public bool HasUncommitted => _hasUncommitted && Member is not null && _settings.CommitEveryMs is not null;

    private IReadOnlyList<TopicPartition> Own => Member?.Assigned ?? _partitions;

    /// <summary>Delivers records, or waits for the first. Returns the number of records.</summary>
    public int Poll(int waitMs, RecordVisitor visit)
    {
        int count = 0;
        bool hasAdvanced = false;
        long beganMs = Environment.TickCount64;
        _client.Attempt(() =>
        {
            if (Environment.TickCount64 >= _nextRefreshMs) RefreshMetadata();
            if (_settings.StopsAtEnd) FindEnds();
            if (_topics.Length > 0) Member?.Maintain(_topics);
            if (_commits && Environment.TickCount64 >= _nextCommitMs) CommitAll();
            Begin([.. Own.Where(IsReadyToBegin)]);
            WasHeldUp = false;
            _pollEndMs = Environment.TickCount64 + PollMsMax;
            if (!_settings.StopsAtEnd)
            {
                count = _fetcher.Poll(waitMs, visit);
                return;
            }

            Dictionary<TopicPartition, CommittedOffset> before = _fetcher.Positions.Where(each => IsUnfinished(each.Key)).ToDictionary();
            count = _fetcher.Poll(waitMs, visit, before.Keys);
            hasAdvanced = before.Any(each => _fetcher.Positions[each.Key] != each.Value);
            HasEnded = _partitions.Count > 0 && !Own.Any(IsUnfinished) && Member?.HasFullAssignment() != false;
        });
        if (HasEnded && Own.Count == 0)
        {
            _context.Log("WARN", "The group has assigned no partition to this member. Others have them, or one that has died recently.");
        }

        _hasUncommitted |= count > 0;
        _stalledAtMs = !_settings.StopsAtEnd || HasEnded || hasAdvanced ? null : _stalledAtMs ?? beganMs;
        return Environment.TickCount64 - _stalledAtMs >= _client.Settings.ApiTimeoutMs
            ? throw new ToolFailure($"The end was not reached within default.api.timeout.ms. {Obstacle()}") : count;
    }

    /// <summary>Why the end has not been reached.</summary>
    public string Obstacle() => _client.Outage is { } outage ? $"The cluster cannot be reached: {outage}"
        : Own.Where(IsUnfinished).ToList() is [_, ..] unfinished ? $"These partitions are unfinished: {string.Join(", ", unfinished)}."
        : Member is null ? "The topic has no partitions yet." : "The group has not assigned its partitions.";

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
        _context.LogFailure("Offsets could not be committed", () =>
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

    private bool IsReadyToBegin(TopicPartition partition) =>
        !_fetcher.Positions.ContainsKey(partition) && (!_settings.StopsAtEnd || _fetcher.Ends.ContainsKey(partition));

    // A partition that is created later had no records at the start.
    private bool IsUnfinished(TopicPartition partition) => _foundAtStart!.Contains(partition)
        && !(_fetcher.Positions.TryGetValue(partition, out CommittedOffset position) && position.Offset >= _fetcher.Ends[partition]);

    /// <summary>Also of the partitions of other members, which a rebalance may bring.</summary>
    private void FindEnds()
    {
        List<TopicPartition> unknown = [.. _foundAtStart?.Where(partition => !_fetcher.Ends.ContainsKey(partition)) ?? []];
        foreach ((TopicPartition partition, long end) in Find(_fetcher.Available(unknown), PartitionOffsets.Latest))
        {
            _fetcher.Ends[partition] = end;
        }
    }

    private Dictionary<TopicPartition, long> Find(List<TopicPartition> partitions, long time) =>
        PartitionOffsets.Find(_client, partitions.ToDictionary(static partition => partition, _ => time), _settings.Fetch.CommittedOnly);

    private void Begin(List<TopicPartition> unplaced)
    {
        List<TopicPartition> fresh = _fetcher.Available(unplaced);
        if (fresh.Count == 0) return;
        if (_settings.Only is (_, long first))
        {
            bool wasAwaited = _settings.ReportsMissing && !_foundAtStart!.Contains(fresh[0]);
            if (IsBeyondEnd(fresh[0], first)) _context.Log("WARN", $"Offset {first} is beyond the end of {fresh[0]}.");
            if (first < 0) _fetcher.Seek(fresh, wasAwaited ? PartitionOffsets.Earliest : first);
            else _fetcher.Seek(fresh[0], new CommittedOffset(first));
            return;
        }

        if (_settings.Member is { } member)
        {
            Dictionary<TopicPartition, CommittedOffset> committed = GroupOffsets.Committed(_client, member.Group);
            foreach (TopicPartition partition in fresh.Where(committed.ContainsKey))
            {
                if (!IsBeyondEnd(partition, committed[partition].Offset)) continue;
                ReportReset(partition, committed[partition].Offset);
                committed.Remove(partition);
            }

            foreach (TopicPartition partition in fresh.Where(committed.ContainsKey)) _fetcher.Seek(partition, committed[partition]);
            fresh.RemoveAll(committed.ContainsKey);
            if (fresh.Count == 0) return;
        }

        if (_settings.Last is { } last)
        {
            _fetcher.Seek(fresh.Except(_foundAtStart!), PartitionOffsets.Earliest);
            BeginBeforeEnd([.. fresh.Intersect(_foundAtStart!)], last);
            return;
        }

        long time = _settings.Fetch.ResetTo
            ?? throw new ToolFailure($"Undefined offset with no reset policy for partitions: [{string.Join(", ", fresh)}]");

        // A partition that is created while the consumer runs is read from its beginning.
        _fetcher.Seek(fresh.Except(_foundAtStart!), PartitionOffsets.Earliest);
        _fetcher.Seek(fresh.Intersect(_foundAtStart!), time);
    }

    // A reader that stops at its end sends no fetch from beyond it, so no broker would say that the log has been truncated. The log
    // may have grown since the start, and another member may have read past the last stable offset.
    private bool IsBeyondEnd(TopicPartition partition, long offset) => _settings.StopsAtEnd && offset > _fetcher.Ends[partition]
        && offset > PartitionOffsets.Find(_client, [partition], PartitionOffsets.Latest)[partition];

    private void ReportReset(TopicPartition partition, long offset) => _context.Log(
        "WARN", $"{partition} has no offset {offset}, because records were deleted or truncated. auto.offset.reset applies.");

    private void BeginBeforeEnd(List<TopicPartition> partitions, long offsets)
    {
        Dictionary<TopicPartition, long> ends = _settings.StopsAtEnd ? _fetcher.Ends : Find(partitions, PartitionOffsets.Latest);
        foreach ((TopicPartition partition, long start) in Find(partitions, PartitionOffsets.Earliest))
        {
            _fetcher.Seek(partition, new CommittedOffset(Math.Max(start, ends[partition] - offsets)));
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

        if (_settings.ReportsMissing) ReportMissing(exists, found.Count);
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
