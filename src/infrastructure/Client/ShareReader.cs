using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>How a share consumer acknowledges a record.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>There is no record at that offset.</summary>
    Gap = 0,
    Accept = 1,
    Release = 2,
    Reject = 3,

    /// <summary>The acquisition lock is renewed, and this member's next poll delivers the record again.</summary>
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

    /// <summary>The delivery count of the record that is being delivered, this delivery included.</summary>
    public short DeliveryCount { get; private set; }

    /// <summary>How delivered records are acknowledged; a visitor may set it for each record.</summary>
    public AcknowledgeType Acknowledgement { get; set; } = AcknowledgeType.Accept;

    public FetchStatistics Statistics => _rounds.Statistics;

    /// <summary>Delivers the records that this member could acquire, or waits for some. Returns the number of records.</summary>
    public int Poll(int waitMs, RecordVisitor visit)
    {
        int count = 0;
        client.Attempt(() =>
        {
            // As with any consumer, a metadata request may create the topic.
            if (_member.Epoch == 0) client.Metadata("metadata", [topic], settings.MayCreateTopic);
            _member.Maintain([topic]);
            foreach (ServerConnection closed in _sessions.Keys.Where(static connection => connection.IsClosed).ToList())
            {
                _sessions.Remove(closed);
            }

            bool wantsMore = true;
            foreach (Session session in _sessions.Values)
            {
                for (int left = session.Renewed.Count; left > 0; left--)
                {
                    count += Visit(session, session.Renewed.Dequeue(), visit, ref wantsMore);
                }
            }

            // A fetch would overwrite the bytes of records that were renewed again.
            if (count > 0) return;
            foreach ((ServerConnection leader, ShareFetchResponse response) in
                _rounds.Send(_member.Assigned, waitMs, short.MaxValue, CreateRequest))
            {
                if (!_rounds.IsSuccess(response.ErrorCode, response.ErrorMessage)) _sessions.Remove(leader);
                Statistics.ThrottleMs.Add(response.ThrottleTimeMs);
                Statistics.Bytes.Add(response.Responses.Sum(static read => read.Partitions.Sum(static data => (long)data.Records.Length)));
                foreach (ShareFetchResponse.PartitionData data in response.Responses.SelectMany(static topic => topic.Partitions))
                {
                    if (_rounds.IsSuccess(data.ErrorCode, data.ErrorMessage)) count += Visit(_sessions[leader], data, visit, ref wantsMore);
                }
            }
        });
        _rounds.HadRecords = count > 0;
        return count;
    }

    /// <summary>Sends the pending acknowledgements to the leaders. Returns the errors by partition.</summary>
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
        foreach ((ServerConnection leader, Session session) in _sessions.Where(open => isLast || open.Value.Acquired.Count > 0))
        {
            ShareAcknowledgeRequest request = new()
            {
                GroupId = group,
                MemberId = _member.Id,
                ShareSessionEpoch = isLast ? ClosingEpoch : session.NextEpoch(),
                IsRenewAck = !isLast && session.Renewed.Count > 0,
                Topics = isLast ? [] : [new() { TopicId = _member.IdOf(topic), Partitions = [.. session.Acquired] }],
            };
            ShareAcknowledgeResponse response = new() { ErrorCode = ErrorCode.NetworkException };
            if (!leader.IsClosed) client.Attempt(() => response = leader.Call(request));
            foreach (int partition in session.Acquired.Select(static partition => partition.PartitionIndex))
            {
                ErrorCode error = response.Responses.SelectMany(static topic => topic.Partitions)
                    .FirstOrDefault(data => data.PartitionIndex == partition)?.ErrorCode ?? response.ErrorCode;
                if (error != ErrorCode.None) errors[partition] = error;
            }

            session.Acquired.Clear();
        }

        return errors;
    }

    private ShareFetchRequest CreateRequest(ServerConnection leader, IEnumerable<TopicPartition> partitions, int waitMs)
    {
        if (settings.IsRecordLimitStrict && leader.VersionOf(ApiKey.ShareFetch) < RecordLimitLowestVersion)
        {
            throw new ServerErrorException(ErrorCode.UnsupportedVersion, "The broker does not support share.acquire.mode=record_limit.");
        }

        if (!_sessions.TryGetValue(leader, out Session? session)) _sessions[leader] = session = new Session();
        int[] wanted = partitions.ToArray(static partition => partition.Partition);
        int[] forgotten = [.. session.Partitions.Except(wanted)];
        session.Partitions = wanted;
        Uuid id = _member.IdOf(topic);
        ShareFetchRequest.FetchPartition[] requested =
            wanted.ToArray(number => new ShareFetchRequest.FetchPartition { PartitionIndex = number });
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
            Topics = [new() { TopicId = id, Partitions = requested }],
            ForgottenTopicsData = forgotten.Length == 0 ? [] : [new() { TopicId = id, Partitions = forgotten }],
        };
    }

    private int Visit(Session session, ShareFetchResponse.PartitionData data, RecordVisitor visit, ref bool wantsMore)
    {
        ShareFetchResponse.AcquiredRecordsData[] ranges = data.AcquiredRecords;
        if (ranges.Length == 0 || !wantsMore) return 0;
        TopicPartition partition = new(topic, data.PartitionIndex);
        ShareAcknowledgements acknowledgements = new(ranges);
        List<ShareFetchResponse.AcquiredRecordsData> renewed = [];
        int count = 0;
        for (ReadOnlySpan<byte> rest = data.Records.Span; _rounds.TryTake(ref rest, partition, out RecordBatchView batch);)
        {
            if (batch.IsControl) continue;
            using RecordReader records = new(batch);
            while (wantsMore && records.MoveNext())
            {
                long offset = records.Current.Offset;
                if (acknowledgements.SkipTo(offset) is not { } range) continue;
                DeliveryCount = range.DeliveryCount;
                wantsMore = visit(partition, batch, records.Current);
                acknowledgements.Add(Acknowledgement);
                if (Acknowledgement == AcknowledgeType.Renew)
                {
                    renewed.Add(new() { FirstOffset = offset, LastOffset = offset, DeliveryCount = DeliveryCount });
                }

                count++;
            }
        }

        // Records that were not delivered are not acknowledged: the broker releases them when the session ends.
        if (wantsMore) acknowledgements.SkipTo(long.MaxValue);
        session.Acquired.Add(new() { PartitionIndex = data.PartitionIndex, AcknowledgementBatches = acknowledgements.ToArray() });
        if (renewed.Count > 0)
        {
            session.Renewed.Enqueue(new() { PartitionIndex = data.PartitionIndex, Records = data.Records, AcquiredRecords = [.. renewed] });
        }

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
