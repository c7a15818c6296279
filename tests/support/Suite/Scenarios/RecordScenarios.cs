using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>Writing, reading and deleting records.</summary>
internal static class RecordScenarios
{
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Producing, Produce, ApiKey.Produce),
        .. Check.Versions(Feature.Consuming, Fetch, ApiKey.Fetch),
        .. Check.Versions(Feature.Consuming, ListOffsets, ApiKey.ListOffsets),
        .. Check.Versions(Feature.Consuming, EndOfEpoch, ApiKey.OffsetForLeaderEpoch),
        .. Check.Versions(Feature.Retention, DeleteRecords, ApiKey.DeleteRecords),
        .. Enum.GetValues<CompressionType>().Where(codec => codec != CompressionType.None).Select(codec =>
            new Check(Feature.Compression, $"{codec} is kept, and applied as a topic's codec", session => Compress(session, codec))),
        new(Feature.Producing, "a topic with LogAppendTime replaces timestamps", AppendTime),
        new(Feature.Producing, "a batch above max.message.bytes is refused", TooLarge),
        new(Feature.Consuming, "a fetch session returns only what is new", FetchSession),
        new(Feature.Consuming, "a batch above the fetch limits is returned whole", AboveLimit),
        new(Feature.Retention, "a compacted topic refuses a record without a key", Keyless),
        new(Feature.Retention, "compaction keeps the last record of a key", Compact),
        new(Feature.Retention, "retention.ms deletes old segments", Expire),
    ];

    private static void Produce(Session session)
    {
        Topic topic = Topic.Create(session);
        session.Equal(0, topic.Produce("a", "b").BaseOffset);
        var second = topic.Produce("c");
        session.Equal(2, second.BaseOffset);
        session.Equal(-1, second.LogAppendTimeMs);
        if (session.Version(ApiKey.Produce) >= 5) session.Equal(0, second.LogStartOffset);

        byte[] damaged = topic.Batch(new(), "damaged");
        damaged[^2]++;
        session.Refused(ErrorCode.CorruptMessage, () => topic.Produce(damaged));
        session.Same(["0:a", "1:b", "2:c"], topic.Read());
    }

    private static void Fetch(Session session)
    {
        short version = session.Version(ApiKey.Fetch);
        Topic topic = Topic.Filled(session);
        topic.Produce("d");
        var fetched = topic.Fetch(1);
        // The batch that holds the offset is returned whole.
        session.Same(["0:a", "1:b", "2:c", "3:d"], FetchedRecord.Texts(fetched.Records));
        session.Equal((4L, 4L), (fetched.HighWatermark, fetched.LastStableOffset));
        if (version >= 5) session.Equal(0, fetched.LogStartOffset);
        session.Same(["3:d"], topic.Read(3));
        session.Same([], topic.Read(4));
        session.Refused(ErrorCode.OffsetOutOfRange, () => topic.Fetch(9));
        if (version < 9) return;
        FetchRequest ahead = topic.FetchFrom(0);
        ahead.Topics[0].Partitions[0].CurrentLeaderEpoch = topic.LeaderEpoch + 1_000;
        session.Refused(ErrorCode.UnknownLeaderEpoch, () => topic.Fetch(ahead));
    }

    private static void ListOffsets(Session session)
    {
        short version = session.Version(ApiKey.ListOffsets);
        Topic topic = Topic.Filled(session);
        session.Equal(0, topic.Offset(Topic.Earliest).Offset);
        session.Equal(3, topic.Offset(Topic.Latest).Offset);
        var byTime = topic.Offset(topic.TimeMs + 1);
        session.Equal((1L, topic.TimeMs + 1), (byTime.Offset, byTime.Timestamp));
        session.Equal(-1, topic.Offset(topic.TimeMs + 3).Offset);
        if (version >= 4) session.Equal(topic.LeaderEpoch, byTime.LeaderEpoch);
        if (version >= 7) session.Equal(2, topic.Offset(MaxTimestamp).Offset);
        if (version >= 8) session.Equal(0, topic.Offset(EarliestLocal).Offset);
        if (version >= 9) session.Equal(-1, topic.Offset(LatestTiered).Offset);
    }

    private static void EndOfEpoch(Session session)
    {
        Topic topic = Topic.Filled(session);
        session.Equal((topic.LeaderEpoch, 3L), End(topic.LeaderEpoch));
        session.Equal((-1, -1L), End(topic.LeaderEpoch + 1_000));

        (int, long) End(int epoch)
        {
            var end = session.Call(
                new OffsetForLeaderEpochRequest
                {
                    ReplicaId = -1,
                    Topics = [new() { Topic = topic.Name, Partitions = [new() { LeaderEpoch = epoch }] }],
                },
                topic.Leader).Topics.Single().Partitions.Single();
            return (end.LeaderEpoch, end.EndOffset);
        }
    }

    private static void DeleteRecords(Session session)
    {
        Topic topic = Topic.Filled(session);
        session.Equal(2, DeleteBefore(2));
        session.Equal(2, topic.Offset(Topic.Earliest).Offset);
        session.Refused(ErrorCode.OffsetOutOfRange, () => topic.Fetch(1));
        session.Refused(ErrorCode.OffsetOutOfRange, () => DeleteBefore(9));
        session.Equal(3, DeleteBefore(Topic.Latest));

        long DeleteBefore(long offset) => session.Call(
            new DeleteRecordsRequest
            {
                TimeoutMs = Topic.TimeoutMs,
                Topics = [new() { Name = topic.Name, Partitions = [new() { Offset = offset }] }],
            },
            topic.Leader).Topics.Single().Partitions.Single().LowWatermark;
    }

    private static void Compress(Session session, CompressionType codec)
    {
        foreach (bool isByBroker in (bool[])[false, true])
        {
            Topic topic = Topic.Create(session, 1, ("compression.type", isByBroker ? $"{codec}".ToLowerInvariant() : "producer"));
            topic.Produce(topic.Batch(new() { Codec = isByBroker ? CompressionType.None : codec }, "a", "b"));
            session.Same(
                [("a", codec), ("b", codec)], FetchedRecord.In(topic.Fetch(0).Records).Select(record => (record.Value, record.Codec)));
        }
    }

    private static void AppendTime(Session session)
    {
        Topic topic = Topic.Create(session, 1, ("message.timestamp.type", "LogAppendTime"));
        long appendedMs = topic.Produce("a", "b").LogAppendTimeMs;
        session.True(appendedMs > 0);
        session.Same([appendedMs, appendedMs], FetchedRecord.In(topic.Fetch(0).Records).Select(record => record.TimestampMs));
    }

    private static void TooLarge(Session session)
    {
        Topic topic = Topic.Create(session, 1, ("max.message.bytes", "1000"));
        session.Refused(ErrorCode.MessageTooLarge, () => topic.Produce(new string('x', 1_000)));
        session.Equal(0, topic.Produce("small").BaseOffset);
    }

    private static void FetchSession(Session session)
    {
        Topic topic = Topic.Filled(session);
        FetchRequest first = topic.FetchFrom(3);
        first.SessionEpoch = 0;
        int id = session.Call(first, topic.Leader).SessionId;
        if (id == 0 && session.Target.Own is null) throw new CheckSkippedException("the broker did not grant a session");
        session.Equal(0, session.Call(new FetchRequest { SessionId = id, SessionEpoch = 1 }, topic.Leader).Responses.Length);
        topic.Produce("d");
        session.Same(["3:d"], FetchedRecord.Texts(topic.Fetch(new FetchRequest { SessionId = id, SessionEpoch = 2 }).Records));
        session.Refused(ErrorCode.InvalidFetchSessionEpoch, () => topic.Fetch(new FetchRequest { SessionId = id, SessionEpoch = 9 }));
        session.Call(new FetchRequest { SessionId = id, SessionEpoch = -1 }, topic.Leader);
    }

    private static void AboveLimit(Session session)
    {
        Topic topic = Topic.Filled(session);
        topic.Produce("d");
        FetchRequest request = topic.FetchFrom(0);
        request.MaxBytes = request.Topics[0].Partitions[0].PartitionMaxBytes = 1;
        session.Same(["0:a", "1:b", "2:c"], FetchedRecord.Texts(topic.Fetch(request).Records));
    }

    private static void Keyless(Session session)
    {
        Topic topic = Topic.Create(session, 1, ("cleanup.policy", "compact"));
        RecordBatchBuilder batch = new(new());
        batch.Append(topic.TimeMs, null, "value"u8.ToArray());
        session.Refused(ErrorCode.InvalidRecord, () => topic.Produce(batch.Build()));
        session.Equal(0, topic.Produce("with a key").BaseOffset);
    }

    private static void Compact(Session session)
    {
        // The cleaner of somebody's cluster may not come for a long time.
        _ = session.Own;
        Topic topic = Topic.Create(session, 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0"));
        topic.Produce("a", "b", "c");
        // The third timestamp of this batch is late enough to begin a new segment, which the cleaner leaves alone.
        topic.Produce("d", "e", "f", "g", "h");
        session.Until(() => session.Equal("2:c", topic.Read().First()));
    }

    private static void Expire(Session session)
    {
        _ = session.Own;
        Topic topic = Topic.Create(session, 1, ("retention.ms", "1000"));
        topic.Produce("a", "b", "c");
        session.Until(() => session.Equal(3, topic.Offset(Topic.Earliest).Offset));
    }
}
