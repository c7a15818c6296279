using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>The reader behind the commands: what a poll delivers, and where it leaves each partition.</summary>
public sealed class RecordFetcherTests : IAsyncLifetime, IDisposable
{
    private static readonly TopicPartition First = new("orders", 0);
    private static readonly TopicPartition Second = new("orders", 1);

    private CopiedCluster _cluster = null!;
    private ClusterClient _client = null!;

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync("node.id=0", "log.retention.ms=-1", "log.cleaner.backoff.ms=50");
        await _cluster.Node.CreateTopicAsync("orders", 2);
        _client = new(new ClientSettings([new("127.0.0.1", _cluster.Node.Port)]) { ClientId = "reader" });
    }

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData(1, 3, "1 2", -1)]
    [InlineData(0, 4, "0 1 2 3", 0)]
    [InlineData(3, 5, "3 4", -1)]
    [InlineData(4, 6, "4 5", 0)]
    public void It_delivers_from_the_position_to_the_end_also_within_a_batch(long start, long end, string offsets, int epoch)
    {
        Write(First, [1, 1, 1, 1]);
        Write(First, [1, 1]);
        RecordFetcher fetcher = At(start, new(), First);
        fetcher.Ends[First] = end;
        Assert.True(fetcher.IsBeforeEnd(First));

        Assert.Equal(offsets, Poll(fetcher));

        Assert.Equal((new(end, epoch), false, true), (fetcher.Positions[First], fetcher.IsBeforeEnd(First), fetcher.HasAdvanced));
        Assert.Equal(6 - end, fetcher.Statistics.LagRecords.Max);
        Assert.Equal(("", false), (Poll(fetcher), fetcher.HasAdvanced));
        Assert.Equal(new(end, epoch), fetcher.Positions[First]);
        Assert.Empty(fetcher.Gaps);
    }

    // An epoch would claim that the next record has it too.
    [Theory]
    [InlineData(1, -1)]
    [InlineData(2, 0)]
    public void A_visitor_that_stops_leaves_the_rest_and_the_other_partitions_unread(long last, int epoch)
    {
        Write(First, [1, 1, 1]);
        Write(Second, [1, 1, 1]);
        RecordFetcher fetcher = At(0, new(), First, Second);

        Assert.Equal(last + 1, fetcher.Poll(0, (_, _, record) => record.Offset < last));

        Assert.Equal([new(0), new(last + 1, epoch)], fetcher.Positions.Values.OrderBy(static position => position.Offset));
    }

    [Fact]
    public void A_poll_reads_only_the_chosen_partitions_and_those_with_a_position()
    {
        Write(First, [1]);
        Write(Second, [1, 1]);
        RecordFetcher fetcher = At(0, new(), First, Second);

        Assert.Equal("0", Poll(fetcher, [First]));
        Assert.Equal([First], fetcher.Answered);
        fetcher.Drop(First);
        Assert.Equal("0 1", Poll(fetcher));
        Assert.Equal([Second], fetcher.Answered);
        Assert.Equal([Second], fetcher.Available([new("orders", 2), Second]));
    }

    [Fact]
    public async Task The_progress_and_the_bytes_of_all_partitions_add_up()
    {
        await _cluster.Node.CreateTopicAsync("other", 2);
        TopicPartition[] partitions = [First, Second, new("other", 0), new("other", 1)];
        foreach (TopicPartition partition in partitions) Write(partition, [1]);
        (RecordFetcher one, RecordFetcher all) = (At(0, new(), First), At(0, new(), partitions));
        RecordFetcher beyond = At(9, new(), partitions);

        Assert.Equal(("0", "0 0 0 0", "", ""), (Poll(one), Poll(all), Poll(beyond), Poll(beyond)));

        Assert.Equal((true, true), (all.HasAdvanced, beyond.HasAdvanced));
        Assert.Equal(4, all.Statistics.Bytes.Sum / one.Statistics.Bytes.Sum);
    }

    [Fact]
    public void A_reader_that_stops_before_the_stable_offset_is_not_held_back()
    {
        Write(First, [1, 1]);
        RecordFetcher fetcher = At(0, new() { CommittedOnly = true }, First);

        Assert.Equal(1, fetcher.Poll(0, static (_, _, _) => false));

        Assert.Empty(fetcher.HeldSinceMs);
    }

    [Theory]
    [InlineData(false, "0 2 0 2", 3)]
    [InlineData(true, "0 0", 1)]
    public void A_later_record_is_left_out_or_ends_its_partition(bool ends, string offsets, long position)
    {
        Write(First, [10, 21, 20]);
        Write(Second, [10, 21, 20]);
        RecordFetcher fetcher = At(0, new() { UntilTimestampMs = 20, EndsAtLaterRecord = ends }, First, Second);

        Assert.Equal(offsets, Poll(fetcher));

        Assert.All(fetcher.Positions.Values, each => Assert.Equal(position, each.Offset));
        Assert.Equal(ends ? [1, 1] : [], fetcher.Ends.Values);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 0)]
    [InlineData(11, 1)]
    [InlineData(21, 2)]
    [InlineData(PartitionOffsets.Earliest, 0)]
    [InlineData(PartitionOffsets.Latest, 2)]
    public void A_time_means_the_first_record_that_is_as_recent_or_else_the_end(long time, long offset)
    {
        Write(First, [10, 20]);
        RecordFetcher fetcher = new(_client, new());

        fetcher.Seek([First, Second], time);

        Assert.Equal((offset, 0), (fetcher.Positions[First].Offset, fetcher.Positions[Second].Offset));
    }

    [Theory]
    [InlineData(1, false, 4)]
    [InlineData(1, true, 2)]
    [InlineData(9, true, 4)]
    public void A_position_outside_the_log_is_reset_once_and_reported(long position, bool resumesAtStart, long expected)
    {
        Write(First, [1, 1, 1, 1]);
        _client.Call(
            "deleteRecords", new DeleteRecordsRequest { Topics = [new() { Name = "orders", Partitions = [new() { Offset = 2 }] }] });
        List<(TopicPartition, long)> resets = [];
        RecordFetcher fetcher = new(_client, new() { ResumesAtStart = resumesAtStart })
        {
            WasReset = (partition, former) => resets.Add((partition, former)),
        };
        fetcher.Seek(First, new(position));

        Assert.Equal(("", false), (Poll(fetcher), fetcher.HasAdvanced));
        Assert.Equal([First], fetcher.Answered);
        Assert.Equal(0, fetcher.Statistics.LagRecords.Count);
        Assert.Equal(("", expected, true), (Poll(fetcher, []), fetcher.Positions[First].Offset, fetcher.HasAdvanced));
        Assert.Equal(expected == 2 ? "2 3" : "", Poll(fetcher));
        Assert.Equal([(First, position)], resets);
    }

    [Fact]
    public void Without_a_reset_policy_a_position_outside_the_log_fails()
    {
        RecordFetcher fetcher = At(1, new() { ResetTo = null }, First);

        Assert.Equal(ErrorCode.OffsetOutOfRange, Assert.Throws<ServerErrorException>(() => Poll(fetcher)).Code);
    }

    [Fact]
    public async Task An_aborted_transaction_is_passed_and_an_open_one_holds_the_reader_back()
    {
        // The second producer aborts the first one's transaction. After an old record, the marker would begin a new segment.
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Write(First, [nowMs], "shop");
        RecordSender open = Write(First, [nowMs], "shop");
        RecordFetcher committed = At(0, new() { CommittedOnly = true }, First);
        RecordFetcher all = At(0, new(), First);
        RecordFetcher ending = At(0, new() { CommittedOnly = true }, First);
        ending.Ends[First] = 2;

        Assert.Equal(("", true, 2), (Poll(committed), committed.HasAdvanced, committed.Positions[First].Offset));
        Assert.Equal(1, all.Poll(0, static (_, _, _) => false) + ending.Poll(0, static (_, _, _) => false));
        Assert.Equal("2", Poll(all));
        Assert.Empty(all.HeldSinceMs.Concat(ending.HeldSinceMs));
        long sinceMs = committed.HeldSinceMs[First];
        await UntilAsync(() => Environment.TickCount64 > sinceMs);
        Assert.Equal(("", sinceMs), (Poll(committed), committed.HeldSinceMs[First]));

        committed.Seek(First, new(0));
        Poll(committed);
        Assert.True(committed.HeldSinceMs[First] > sinceMs);
        committed.Drop(First);
        Assert.Empty(committed.HeldSinceMs);
        committed.Seek(First, new(2));
        Poll(committed);
        Assert.Single(committed.HeldSinceMs);

        open.Commit();
        await UntilAsync(() => Poll(committed) == "2");
        Assert.Empty(committed.HeldSinceMs);
    }

    [Theory]
    [InlineData("a a")]
    [InlineData("a|a")]
    public async Task An_offset_that_compaction_has_removed_is_a_gap(string batches)
    {
        TopicPartition table = new("table", 0);
        await _cluster.Node.CreateTopicAsync(
            "table", 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0.01"));
        RecordSender sender = new(_client, "table", new()) { Failed = static record => throw record.Error };
        foreach (string batch in batches.Split('|'))
        {
            foreach (string key in batch.Split(' ')) sender.Add(1, new[] { (byte)key[0] }, "v"u8.ToArray());
            sender.Flush();
        }

        // This begins a new segment, which the cleaner leaves alone and the first fetch does not reach.
        sender.Add(1000, "b"u8.ToArray(), "v"u8.ToArray());
        sender.Flush();
        await UntilAsync(() => Poll(At(0, new(), table)) != "0 1");
        RecordFetcher fetcher = At(0, new(), table);

        Assert.Equal("1", Poll(fetcher));
        Assert.Equal([table], fetcher.Gaps);
    }

    [Fact]
    public async Task A_quota_is_noticed_and_counted()
    {
        Write(First, [.. Enumerable.Repeat(1L, 500)]);
        RecordFetcher fetcher = At(0, new(), First);
        Poll(fetcher);
        Assert.Equal((false, 0), (fetcher.IsThrottled, fetcher.Statistics.ThrottleMs.Max));

        await _cluster.RunAsync("configs --alter --client reader --add-config consumer_byte_rate=10");
        await UntilAsync(() =>
        {
            fetcher.Seek(First, new(0));
            Poll(fetcher);
            return fetcher.Statistics.ThrottleMs.Max > 0;
        });

        Assert.True(fetcher.IsThrottled);
    }

    private static string Poll(RecordFetcher fetcher, TopicPartition[]? only = null)
    {
        List<long> offsets = [];
        int count = fetcher.Poll(
            0,
            (_, _, record) =>
            {
                offsets.Add(record.Offset);
                return true;
            },
            only);
        Assert.Equal(offsets.Count, count);
        return string.Join(' ', offsets);
    }

    private RecordFetcher At(long offset, FetcherSettings settings, params TopicPartition[] partitions)
    {
        RecordFetcher fetcher = new(_client, settings);
        foreach (TopicPartition partition in partitions) fetcher.Seek(partition, new(offset));
        return fetcher;
    }

    /// <summary>Writes one batch, with a record for each timestamp.</summary>
    private RecordSender Write(TopicPartition partition, long[] timestamps, string? transactionalId = null)
    {
        SenderSettings settings = new() { TransactionalId = transactionalId };
        RecordSender sender = new(_client, partition.Topic, settings) { Failed = static record => throw record.Error };
        foreach (long timestamp in timestamps) sender.Add(timestamp, null, "v"u8.ToArray(), chosen: partition.Partition);
        sender.Flush();
        return sender;
    }
}
