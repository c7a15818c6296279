using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client;

/// <summary>Receives one record; returns false to stop after it.</summary>
public delegate bool RecordVisitor(TopicPartition partition, RecordBatchView batch, RecordView record);

/// <summary>How records are fetched. The defaults are those of Apache Kafka's consumer.</summary>
public sealed record FetcherSettings
{
    public bool CommittedOnly { get; init; }

    public int PartitionBytesMax { get; init; } = 1024 * 1024;

    public int BytesMax { get; init; } = 50 * 1024 * 1024;

    /// <summary>A leader holds a fetch until it has so many bytes, but no longer than <see cref="WaitMsMax"/>.</summary>
    public int BytesMin { get; init; } = 1;

    public int WaitMsMax { get; init; } = 500;

    public bool ChecksCrcs { get; init; } = true;

    /// <summary>Whether the broker may create a topic that is subscribed to.</summary>
    public bool MayCreateTopic { get; init; } = true;

    /// <summary>Whether a share consumer acquires no more than <see cref="AcquiredRecordsMax"/>, even if that splits a batch.</summary>
    public bool IsRecordLimitStrict { get; init; }

    /// <summary>The most records that a share consumer requests in one fetch.</summary>
    public int AcquiredRecordsMax { get; init; } = 500;

    /// <summary>The timestamp to reset to when there is no offset or it is out of range; null to fail.</summary>
    public long? ResetTo { get; init; } = PartitionOffsets.Latest;

    /// <summary>Whether a position before the start of the log moves to that start, whatever <see cref="ResetTo"/> is.</summary>
    public bool ResumesAtStart { get; init; }

    /// <summary>Records with a later timestamp are not delivered.</summary>
    public long? UntilTimestampMs { get; init; }

    /// <summary>Whether a partition ends before the first such record, so that no position is beyond a record that was left out.</summary>
    public bool EndsAtLaterRecord { get; init; }
}

/// <summary>Fetches partitions from their leaders, each from its current position. For one thread.</summary>
public sealed class RecordFetcher(ClusterClient client, FetcherSettings settings)
{
    /// <summary>The last version of Fetch that has the names of topics.</summary>
    public const short NamesHighest = 12;

    private readonly Dictionary<TopicPartition, CommittedOffset> _positions = [];
    private readonly HashSet<TopicPartition> _outOfRange = [];
    private readonly HashSet<TopicPartition> _answered = [];
    private readonly Dictionary<TopicPartition, long> _heldSinceMs = [];
    private readonly FetchRounds _rounds = new(client, settings);
    private long _throttledUntilMs;

    /// <summary>The offset after the last record that was delivered, by partition.</summary>
    public IReadOnlyDictionary<TopicPartition, CommittedOffset> Positions => _positions;

    /// <summary>Offsets at which partitions end for this reader. No later record is delivered or passed.</summary>
    public Dictionary<TopicPartition, long> Ends { get; } = [];

    /// <summary>The partitions in which offsets were passed that the log no longer has, as after compaction.</summary>
    public HashSet<TopicPartition> Gaps { get; } = [];

    /// <summary>The partitions whose next record an open transaction holds back, and since which tick count.</summary>
    public IReadOnlyDictionary<TopicPartition, long> HeldSinceMs => _heldSinceMs;

    /// <summary>The partitions for which a leader responded properly in the last poll.</summary>
    public IReadOnlySet<TopicPartition> Answered => _answered;

    /// <summary>Whether the last poll moved a position, if only past markers or aborted records.</summary>
    public bool HasAdvanced { get; private set; }

    /// <summary>Called with a partition and its former position when that was out of range, and has been reset.</summary>
    public Action<TopicPartition, long>? WasReset { get; init; }

    /// <summary>Whether a quota keeps a leader from reading the next request.</summary>
    public bool IsThrottled => Environment.TickCount64 < _throttledUntilMs;

    public FetchStatistics Statistics => _rounds.Statistics;

    /// <summary>The topics of a fetch request for these partitions and offsets.</summary>
    public static FetchRequest.FetchTopic[] Wanted(IEnumerable<TopicPartition> partitions, Func<TopicPartition, long> offset, int bytes) =>
        partitions.ByTopic((topic, numbers) => new FetchRequest.FetchTopic
        {
            Topic = topic,
            Partitions = numbers.ToArray(number => new FetchRequest.FetchPartition
            {
                Partition = number,
                FetchOffset = offset(new TopicPartition(topic, number)),
                PartitionMaxBytes = bytes,
            }),
        });

    /// <summary>Reads a partition from this offset on.</summary>
    public void Seek(TopicPartition partition, CommittedOffset position) => _positions[partition] = position;

    /// <summary>Seeks partitions to a timestamp, or to their end where no record is that recent.</summary>
    public void Seek(IEnumerable<TopicPartition> partitions, long time)
    {
        Dictionary<TopicPartition, long> offsets =
            PartitionOffsets.Find(client, partitions.ToDictionary(static partition => partition, _ => time), settings.CommittedOnly);
        foreach ((TopicPartition partition, long offset) in offsets.Where(static offset => offset.Value >= 0))
        {
            Seek(partition, new CommittedOffset(offset));
        }

        if (time >= 0) Seek(offsets.Keys.Where(partition => offsets[partition] < 0), PartitionOffsets.Latest);
    }

    /// <summary>The partitions whose leader is reachable now. The others must not delay them.</summary>
    public List<TopicPartition> Available(IReadOnlyCollection<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, int> leaders = client.Leaders("fetch", partitions.Select(static partition => partition.Topic));
        return
        [
            .. partitions.GroupBy(partition => leaders.GetValueOrDefault(partition, -1))
                .Where(own => own.Key >= 0 && client.BrokerIfReachable(own.Key) is not null).SelectMany(static own => own),
        ];
    }

    /// <summary>For a partition that has a position and an end: whether it has yet to be read to that end.</summary>
    public bool IsBeforeEnd(TopicPartition partition) => _positions[partition].Offset < Ends[partition];

    /// <summary>Lowers the end of a partition that has a position.</summary>
    public void EndAt(TopicPartition partition, long offset)
    {
        Ends[partition] = offset;
        if (!IsBeforeEnd(partition)) _heldSinceMs.Remove(partition);
    }

    public void Drop(TopicPartition partition)
    {
        _positions.Remove(partition);
        _heldSinceMs.Remove(partition);
    }

    /// <summary>Delivers the available records, or waits for the first. Returns the number of records.</summary>
    /// <exception cref="ServerErrorException">A partition cannot be read.</exception>
    public int Poll(int waitMs, RecordVisitor visit, IReadOnlyCollection<TopicPartition>? only = null) => client.Retry("fetch", () =>
    {
        HasAdvanced = false;
        _answered.Clear();
        if (_outOfRange.Count > 0) Reset(Available([.. _outOfRange.Where(_positions.ContainsKey)]));
        _outOfRange.Clear();
        int count = Fetch(only ?? _positions.Keys, waitMs, visit);
        _rounds.HadRecords = count > 0;
        return count;
    });

    private void Reset(List<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, long> former = partitions.ToDictionary(static each => each, each => _positions[each].Offset);
        Dictionary<TopicPartition, long> starts =
            settings.ResumesAtStart ? PartitionOffsets.Find(client, partitions, PartitionOffsets.Earliest) : [];
        List<TopicPartition> overtaken = [.. starts.Keys.Where(partition => former[partition] < starts[partition])];
        Seek(partitions.Except(overtaken), settings.ResetTo!.Value);
        foreach (TopicPartition partition in overtaken) Seek(partition, new CommittedOffset(starts[partition]));
        foreach ((TopicPartition partition, long offset) in former)
        {
            HasAdvanced |= _positions[partition].Offset != offset;
            WasReset?.Invoke(partition, offset);
        }
    }

    private int Fetch(IReadOnlyCollection<TopicPartition> partitions, int waitMs, RecordVisitor visit)
    {
        int count = 0;
        foreach ((_, FetchResponse response) in _rounds.Send(partitions, waitMs, NamesHighest, CreateRequest))
        {
            if (!_rounds.IsSuccess(response.ErrorCode)) continue;
            Statistics.ThrottleMs.Add(response.ThrottleTimeMs);
            _throttledUntilMs = Math.Max(_throttledUntilMs, Environment.TickCount64 + response.ThrottleTimeMs);
            Statistics.Bytes.Add(response.Responses.Sum(static topic => topic.Partitions.Sum(static data => data.Records?.Length ?? 0L)));
            foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
            {
                foreach (FetchResponse.PartitionData data in topic.Partitions)
                {
                    TopicPartition partition = new(topic.Topic, data.PartitionIndex);
                    if (data.ErrorCode == ErrorCode.OffsetOutOfRange && settings.ResetTo is not null) _outOfRange.Add(partition);
                    if (!_outOfRange.Contains(partition) && !_rounds.IsSuccess(data.ErrorCode)) continue;
                    _answered.Add(partition);
                    if (_outOfRange.Contains(partition)) continue;
                    long before = _positions[partition].Offset;
                    bool wantsMore = Visit(partition, data, visit, ref count);
                    NoteProgress(partition, data, before);
                    Statistics.LagRecords.Add(Math.Max(0, data.HighWatermark - _positions[partition].Offset));
                    if (!wantsMore) return count;
                }
            }
        }

        return count;
    }

    private void NoteProgress(TopicPartition partition, FetchResponse.PartitionData data, long before)
    {
        long position = _positions[partition].Offset;
        HasAdvanced |= position != before;
        bool isHeld = settings.CommittedOnly && position >= data.LastStableOffset
            && position < Math.Min(data.HighWatermark, Ends.GetValueOrDefault(partition, long.MaxValue));
        if (!isHeld) _heldSinceMs.Remove(partition);
        else if (position != before || !_heldSinceMs.ContainsKey(partition)) _heldSinceMs[partition] = Environment.TickCount64;
    }

    private FetchRequest CreateRequest(ServerConnection leader, IEnumerable<TopicPartition> partitions, int waitMs) => new()
    {
        MaxWaitMs = waitMs,
        MinBytes = settings.BytesMin,
        MaxBytes = settings.BytesMax,
        IsolationLevel = settings.CommittedOnly ? (sbyte)1 : (sbyte)0,
        Topics = Wanted(partitions, partition => _positions[partition].Offset, settings.PartitionBytesMax),
    };

    private bool Visit(TopicPartition partition, FetchResponse.PartitionData data, RecordVisitor visit, ref int count)
    {
        ReadOnlySpan<byte> rest = data.Records.GetValueOrDefault().Span;
        AbortedRecords aborted = new(settings.CommittedOnly ? data.AbortedTransactions ?? [] : []);
        long first = _positions[partition].Offset;
        long end = Ends.GetValueOrDefault(partition, long.MaxValue);
        while (_positions[partition].Offset < end && _rounds.TryTake(ref rest, partition, out RecordBatchView batch))
        {
            if (batch.BaseOffset > _positions[partition].Offset || batch.RecordCount <= batch.LastOffsetDelta) Gaps.Add(partition);
            if (aborted.Admit(batch))
            {
                using RecordReader records = new(batch);
                while (records.MoveNext())
                {
                    RecordView record = records.Current;
                    if (record.Offset < first || record.Offset >= end) continue;
                    if (record.TimestampMs > settings.UntilTimestampMs)
                    {
                        if (!settings.EndsAtLaterRecord) continue;
                        _positions[partition] = new(Ends[partition] = record.Offset);
                        return true;
                    }

                    count++;
                    if (visit(partition, batch, record)) continue;
                    int epoch = record.Offset == batch.LastOffset ? batch.PartitionLeaderEpoch : -1;
                    _positions[partition] = new CommittedOffset(record.Offset + 1, epoch);
                    return false;
                }
            }

            _positions[partition] = batch.NextOffset > end ? new(end) : new(Math.Max(first, batch.NextOffset), batch.PartitionLeaderEpoch);
        }

        return true;
    }
}
