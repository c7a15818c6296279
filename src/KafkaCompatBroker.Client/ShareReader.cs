using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>What a share consumer says of a record.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>There is no record at that offset.</summary>
    Gap = 0,
    Accept = 1,
    Release = 2,
    Reject = 3,

    /// <summary>It stays with this member, whose next poll gives it out again.</summary>
    Renew = 4,
}

/// <summary>Reads one topic as a member of a share group: <see cref="Poll"/>, then <see cref="Acknowledge"/>. For one thread.</summary>
public sealed class ShareReader(ClusterClient client, string group, string topic, FetcherSettings settings)
{
    private const int ClosingEpoch = -1;
    private const sbyte BatchOptimized = 0;
    private const sbyte RecordLimit = 1;
    private const short RecordLimitLowestVersion = 2;

    private readonly ShareMember _member = new(client, group);

    // A session ends with its connection.
    private readonly Dictionary<ServerConnection, Session> _sessions = [];
    private readonly FetchRounds _rounds = new(client, settings);

    /// <summary>How often the record that is being given out was delivered, this time included.</summary>
    public short DeliveryCount { get; private set; }

    /// <summary>What becomes of records that are given out; a visitor may set it for each.</summary>
    public AcknowledgeType Verdict { get; set; } = AcknowledgeType.Accept;

    public FetchStatistics Statistics => _rounds.Statistics;

    /// <summary>Gives out what this member could acquire, or waits for it; the number of records.</summary>
    public int Poll(int waitMs, RecordVisitor visit)
    {
        int count = 0;
        client.Attempt(() =>
        {
            // As with any consumer, asking for a topic may create it.
            if (_member.Epoch == 0) client.Metadata("metadata", [topic], settings.MayCreateTopic);
            _member.KeepUp([topic]);
            foreach (ServerConnection closed in _sessions.Keys.Where(static one => one.IsClosed).ToList()) _sessions.Remove(closed);
            bool wantsMore = true;
            foreach (Session session in _sessions.Values)
            {
                for (int left = session.Renewed.Count; left > 0; left--)
                    count += Visit(session, session.Renewed.Dequeue(), visit, ref wantsMore);
            }

            // A fetch would overwrite the bytes of what was renewed once more.
            if (count > 0) return;
            foreach ((ServerConnection leader, ShareFetchResponse answer) in
                _rounds.Ask<ShareFetchRequest, ShareFetchResponse>(_member.Assigned, waitMs, short.MaxValue, Question))
            {
                if (!_rounds.Passes(answer.ErrorCode, answer.ErrorMessage)) _sessions.Remove(leader);
                Statistics.ThrottleMs.Add(answer.ThrottleTimeMs);
                Statistics.Bytes.Add(answer.Responses.Sum(static read => read.Partitions.Sum(static data => (long)data.Records.Length)));
                foreach (ShareFetchResponse.PartitionData data in answer.Responses.SelectMany(static one => one.Partitions))
                {
                    if (_rounds.Passes(data.ErrorCode, data.ErrorMessage)) count += Visit(_sessions[leader], data, visit, ref wantsMore);
                }
            }
        });
        _rounds.HadRecords = count > 0;
        return count;
    }

    /// <summary>Tells the leaders the verdicts so far; the partitions for which that succeeded are missing in the result.</summary>
    public Dictionary<int, ErrorCode> Acknowledge() => Acknowledge(isLast: false);

    /// <summary>Ends sessions and membership. What has not been acknowledged goes to other members.</summary>
    public void Leave()
    {
        foreach (Session session in _sessions.Values) session.Acquired.Clear();
        Acknowledge(isLast: true);
        client.Attempt(_member.Leave);
    }

    private Dictionary<int, ErrorCode> Acknowledge(bool isLast)
    {
        Dictionary<int, ErrorCode> errors = [];
        foreach ((ServerConnection leader, Session session) in _sessions.Where(one => isLast || one.Value.Acquired.Count > 0))
        {
            ShareAcknowledgeRequest request = new()
            {
                GroupId = group,
                MemberId = _member.Id,
                ShareSessionEpoch = isLast ? ClosingEpoch : session.NextEpoch(),
                IsRenewAck = !isLast && session.Renewed.Count > 0,
                Topics = isLast ? [] : [new() { TopicId = _member.IdOf(topic), Partitions = [.. session.Acquired] }],
            };
            ShareAcknowledgeResponse answer = new() { ErrorCode = ErrorCode.NetworkException };
            if (!leader.IsClosed) client.Attempt(() => answer = leader.Call<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(request));
            foreach (int partition in session.Acquired.Select(static one => one.PartitionIndex))
            {
                ErrorCode error = answer.Responses.SelectMany(static one => one.Partitions)
                    .FirstOrDefault(one => one.PartitionIndex == partition)?.ErrorCode ?? answer.ErrorCode;
                if (error != ErrorCode.None) errors[partition] = error;
            }

            session.Acquired.Clear();
        }

        return errors;
    }

    private ShareFetchRequest Question(ServerConnection leader, IEnumerable<TopicPartition> partitions, int waitMs)
    {
        if (settings.IsRecordLimitStrict && leader.VersionOf(ApiKey.ShareFetch) < RecordLimitLowestVersion)
        {
            throw new ServerErrorException(ErrorCode.UnsupportedVersion, "The broker does not support share.acquire.mode=record_limit.");
        }

        if (!_sessions.TryGetValue(leader, out Session? session)) _sessions[leader] = session = new Session();
        int[] wanted = [.. partitions.Select(static one => one.Partition)];
        int[] forgotten = [.. session.Partitions.Except(wanted)];
        session.Partitions = wanted;
        Uuid id = _member.IdOf(topic);
        ShareFetchRequest.FetchPartition[] asked = [.. wanted.Select(one => new ShareFetchRequest.FetchPartition { PartitionIndex = one })];
        return new ShareFetchRequest
        {
            GroupId = group,
            MemberId = _member.Id,
            ShareSessionEpoch = session.NextEpoch(),
            MaxWaitMs = waitMs,
            MinBytes = settings.BytesMin,
            MaxBytes = settings.BytesMax,
            MaxRecords = settings.AcquiredRecordsMax,
            BatchSize = settings.AcquiredRecordsMax,
            ShareAcquireMode = settings.IsRecordLimitStrict ? RecordLimit : BatchOptimized,
            Topics = [new() { TopicId = id, Partitions = asked }],
            ForgottenTopicsData = forgotten.Length == 0 ? [] : [new() { TopicId = id, Partitions = forgotten }],
        };
    }

    private int Visit(Session session, ShareFetchResponse.PartitionData data, RecordVisitor visit, ref bool wantsMore)
    {
        ShareFetchResponse.AcquiredRecordsData[] ranges = data.AcquiredRecords;
        if (ranges.Length == 0 || !wantsMore) return 0;
        TopicPartition partition = new(topic, data.PartitionIndex);
        ShareVerdicts verdicts = new(ranges);
        List<ShareFetchResponse.AcquiredRecordsData> renewed = [];
        int count = 0;
        for (ReadOnlySpan<byte> rest = data.Records.Span; _rounds.TryTake(ref rest, partition, out RecordBatchView batch);)
        {
            if (batch.IsControl) continue;
            using RecordReader records = new(batch);
            while (wantsMore && records.MoveNext())
            {
                long offset = records.Current.Offset;
                if (verdicts.SkipTo(offset) is not { } range) continue;
                DeliveryCount = range.DeliveryCount;
                wantsMore = visit(partition, batch, records.Current);
                verdicts.Add(Verdict);
                if (Verdict == AcknowledgeType.Renew)
                    renewed.Add(new() { FirstOffset = offset, LastOffset = offset, DeliveryCount = DeliveryCount });
                count++;
            }
        }

        // What was not wanted gets no verdict: it is released when the session ends.
        if (wantsMore) verdicts.SkipTo(long.MaxValue);
        session.Acquired.Add(new() { PartitionIndex = data.PartitionIndex, AcknowledgementBatches = verdicts.ToArray() });
        if (renewed.Count > 0)
            session.Renewed.Enqueue(new() { PartitionIndex = data.PartitionIndex, Records = data.Records, AcquiredRecords = [.. renewed] });
        return count;
    }

    private sealed class Session
    {
        private int _epoch = -1;

        public int[] Partitions { get; set; } = [];

        public List<ShareAcknowledgeRequest.AcknowledgePartition> Acquired { get; } = [];

        public Queue<ShareFetchResponse.PartitionData> Renewed { get; } = [];

        public int NextEpoch() => _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
    }
}
