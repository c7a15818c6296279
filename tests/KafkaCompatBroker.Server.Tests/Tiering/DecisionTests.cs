using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Catalog;
using KafkaCompatBroker.Tiering.Metadata;

namespace KafkaCompatBroker.Tiering.Tests;

public sealed class DecisionTests
{
    private static readonly TopicIdPartition Partition = new(new Uuid(1, 2), 3);

    private readonly RemoteCatalog _catalog = new() { NextOffset = 9, LastEpoch = 4 };

    private RemoteSegments Segments => _catalog.GetOrAdd(Partition, "topic");

    [Fact]
    public void A_late_record_does_not_bring_a_deleted_segment_back()
    {
        RemoteSegment segment = Add(0, 10, isCopied: false);

        Segments.Update(segment.Id, RemoteSegmentState.DeleteStarted);
        Segments.Update(segment.Id, RemoteSegmentState.CopyFinished);

        Assert.Empty(Segments.Covering(0));
    }

    [Fact]
    public void The_deletion_of_a_divergent_segment_excuses_no_segment_that_the_metadata_lacks()
    {
        Segments.Update(Add(10, 210).Id, RemoteSegmentState.DeleteStarted);

        ListedSegments listed = new(Segments, logStartOffset: 63, endOffset: 215);

        Assert.True(listed.Lack(new Uuid(7, 7), startOffset: 63, isComplete: true));
        Assert.False(listed.Lack(new Uuid(7, 7), startOffset: 20, isComplete: true));
    }

    [Fact]
    public void An_unfinished_copy_is_needed_if_it_fits_the_log_and_no_finished_copy_has_its_records()
    {
        ReplicaExtent replica = new(0, 20, new([new(0, 0)], 30));
        RemoteSegment unfinished = new() { Id = new Uuid(7, 7), StartOffset = 10, NextOffset = 20, Epochs = [new(0, 10)] };

        Assert.True(replica.Needs(Segments, unfinished));
        Assert.False(new ReplicaExtent(0, 20, new([new(0, 0), new(1, 10)], 30)).Needs(Segments, unfinished));
        Add(10, 20);
        Assert.False(replica.Needs(Segments, unfinished));
    }

    [Fact]
    public void An_epoch_that_spans_several_segments_is_derived_once()
    {
        Add(0, 10);
        Add(10, 20);

        Assert.Equal([new EpochStart(0, 0)], RemoteEpochs.Find(Segments, new(0, 20, new([new(2, 20)], 30)))!);
    }

    [Fact]
    public void Epochs_from_a_divergent_segment_contradict_the_log_and_lost_epochs_do_not()
    {
        Add(0, 20);
        ReplicaExtent diverged = new(0, 20, new([new(0, 0), new(2, 10)], 30));
        ReplicaExtent withLostEpochs = new(0, 20, new([new(2, 20)], 30));

        Assert.True(RemoteEpochs.Contradict(RemoteEpochs.Find(Segments, diverged)!, diverged));
        Assert.False(RemoteEpochs.Contradict(RemoteEpochs.Find(Segments, withLostEpochs)!, withLostEpochs));
    }

    [Fact]
    public void After_an_unclean_election_a_segment_is_read_only_as_far_as_it_agrees_with_the_log()
    {
        RemoteSegment old = Add(0, 10);
        Add(10, 20);
        ReplicaExtent replica = new(0, 0, new([new(0, 0), new(1, 6)], 30));

        Assert.Equal([new RemotePart(old, 6)], Segments.From(0, replica.Lineage));
        Assert.Equal(0, replica.CopiedEndOffset(Segments));
    }

    [Fact]
    public void Segments_that_do_not_fit_the_epochs_go_only_by_retention_and_the_start_does_not_pass_them()
    {
        RemoteSegment[] older = [Add(0, 10), Add(10, 20)];
        ReplicaExtent replica = new(0, 20, new([new(3, 0)], 30));

        Assert.Empty(new RemoteGarbage(BrokerId: 0, 3, At(100)).In(Segments, replica));
        Assert.Equal(0, replica.CorrectedStartOffset(Segments));
        Assert.Equal([older[0]], new RemoteGarbage(BrokerId: 0, 3, At(100, retentionMs: 85)).In(Segments, replica));
    }

    [Fact]
    public void Lost_epochs_are_taken_from_the_segments_that_lead_up_to_the_local_records()
    {
        Add(0, 10);
        Add(10, 20);
        Add(10, 20, epoch: 1);
        Add(10, 25, epoch: 2);
        Add(10, 20, epoch: 5);

        Assert.Equal([new(0, 0), new(1, 10)], RemoteEpochs.Find(Segments, new(0, 20, new([new(3, 20)], 30)))!);
    }

    [Fact]
    public void An_unfinished_copy_stays_if_it_is_the_only_one_of_records_that_are_no_longer_local()
    {
        Add(0, 10, isCopied: false);
        Add(10, 20);

        Assert.Empty(new RemoteGarbage(BrokerId: 0, 1, At(0)).In(Segments, Replica(localStart: 20)));
    }

    [Fact]
    public void An_unfinished_copy_stays_if_the_other_segment_with_its_records_agrees_with_the_log_only_in_part()
    {
        Add(0, 10);
        Add(0, 6, isCopied: false);

        Assert.Empty(new RemoteGarbage(BrokerId: 0, 1, At(0)).In(Segments, new(0, 0, new([new(0, 0), new(1, 6)], 30))));
    }

    [Fact]
    public void The_copied_end_stops_at_a_gap()
    {
        Add(0, 10);
        Add(5, 15);
        Add(20, 30);

        Assert.Equal(15, Replica(localStart: 8).CopiedEndOffset(Segments));
    }

    [Theory]
    [InlineData(-1, 250, 0)]
    [InlineData(-1, 150, 10)]
    [InlineData(-1, 0, 20)]
    [InlineData(85, -1, 10)]
    public void Retention_counts_overlapping_segments_once(long retentionMs, long retentionBytes, long logStart)
    {
        Add(0, 10);
        Add(0, 10);
        Add(10, 20);

        RemoteRetention retention = new(At(100, retentionMs), retentionBytes);

        Assert.Equal(logStart, retention.LogStartOffset(Segments, Replica(localStart: 20), uncopiedBytes: 50));
    }

    [Fact]
    public void An_unfinished_copy_is_deleted_only_when_others_have_its_records_and_its_broker_has_had_time()
    {
        RemoteSegment unfinished = Add(0, 10, isCopied: false);
        Assert.Empty(new RemoteGarbage(BrokerId: 0, 1, At(0)).In(Segments, Replica(0)));

        Add(0, 10);

        Assert.Equal([unfinished], new RemoteGarbage(BrokerId: 0, 1, At(0)).In(Segments, Replica(0)));
        Assert.Empty(new RemoteGarbage(BrokerId: 0, 1, At(0)) { Lost = [(9, 12)] }.In(Segments, Replica(0)));
        Assert.Empty(new RemoteGarbage(BrokerId: 1, 1, At(0)).In(Segments, Replica(0)));
        Assert.Equal([unfinished], new RemoteGarbage(BrokerId: 1, 1, At(RemoteGarbage.ForeignCopyMs)).In(Segments, Replica(0)));
    }

    [Fact]
    public void Another_broker_has_time_for_its_upload_also_below_the_log_start()
    {
        RemoteSegment unfinished = Add(0, 10, isCopied: false);
        ReplicaExtent replica = Replica(0) with { LogStartOffset = 10 };

        Assert.Empty(new RemoteGarbage(BrokerId: 1, 1, At(0)).In(Segments, replica));
        Assert.Equal([unfinished], new RemoteGarbage(BrokerId: 1, 1, At(RemoteGarbage.ForeignCopyMs)).In(Segments, replica));
    }

    [Theory]
    [InlineData(0, -1, true)]
    [InlineData(-1, -1, false)]
    [InlineData(60, -1, false)]
    [InlineData(50, -1, true)]
    [InlineData(60, 200, true)]
    [InlineData(60, 201, false)]
    public void Either_lag_makes_a_segment_due(long lagMs, long lagBytes, bool isDue) =>
        Assert.Equal(isDue, new UploadPlan(lagMs, lagBytes).IsDue(maxTimestampMs: 50, newerBytes: 200, wallClockMs: 100));

    [Fact]
    public void A_checkpoint_is_used_only_if_it_is_whole_and_of_the_same_topic()
    {
        Add(0, 10);
        Add(10, 20, isCopied: false);
        Segments.Add(new RemoteSegment
        {
            Id = Uuid.One,
            StartOffset = 15,
            NextOffset = long.MaxValue,
            MaxTimestampMs = -1,
            StartedMs = 1L << 41,
            SizeBytes = int.MaxValue,
            BrokerId = -1,
            MayHaveAbortedTransactions = true,
            Epochs = [.. Enumerable.Range(0, 20).Select(static epoch => new EpochStart(epoch, 16 + epoch))],
        });
        byte[] bytes = CatalogCheckpoint.ToBytes(_catalog, Uuid.One);

        RemoteCatalog read = CatalogCheckpoint.Parse(bytes, Uuid.One)!;

        Assert.Equal((9, 4), (read.NextOffset, read.LastEpoch));
        Assert.Equal(Records(Segments), Records(read.Partitions[Partition]));
        Assert.Equal(100, read.Partitions[Partition].CopiedBytes);
        Assert.Null(CatalogCheckpoint.Parse(bytes, Uuid.Zero));
        Assert.Null(CatalogCheckpoint.Parse(bytes[..^1], Uuid.One));

        static IEnumerable<byte[]> Records(RemoteSegments segments) =>
            segments.All.Select(static segment => RemoteLogRecords.Write(segment.ToRecord("topic", Partition)));
    }

    [Fact]
    public void Loading_a_checkpoint_takes_less_than_200_bytes_for_each_segment()
    {
        const int Count = 10_000;
        for (long index = 0; index < Count; index++) Add(index * 1_000_000, (index + 1) * 1_000_000);
        byte[] bytes = CatalogCheckpoint.ToBytes(_catalog, Uuid.One);
        long before = GC.GetAllocatedBytesForCurrentThread();

        RemoteCatalog read = CatalogCheckpoint.Parse(bytes, Uuid.One)!;

        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - before + bytes.Length) / Count, 1, 200);
        Assert.Equal(Count, read.Partitions[Partition].CopiedCount);
    }

    [Fact]
    public void The_counts_of_deleted_topics_become_one_sum()
    {
        TieringCounts counts = new();
        foreach (string topic in (string[])["kept", "first", "second"])
        {
            counts.Add(topic, RemoteOperation.Copy, requests: 2, errors: 1, bytes: 100);
            counts.MergeDeleted(name => name == "kept");
        }

        Assert.Equal(
            [("", new RemoteTraffic(4, 2, 200)), ("kept", new RemoteTraffic(2, 1, 100))],
            counts.All.Select(count => (count.Key.Topic, count.Value)).OrderBy(count => count.Topic.Length));
    }

    [Fact]
    public void Segments_that_are_dated_in_the_future_stay_for_the_retention_after_that_was_noticed()
    {
        foreach (long start in (long[])[0, 10]) Add(start, start + 10).StartedMs = 100 * FutureSegment.ToleranceMs;

        Assert.Equal([(2, 0), (0, 0), (0, 20)], ((long[])[1_000, 1_050, 1_051]).Select(Check));

        (int Noticed, long LogStart) Check(long wallClockMs)
        {
            RemoteRetention retention = new(At(wallClockMs, retentionMs: 50), RetentionBytes: -1);
            return (retention.NoteFutureDates(Segments), retention.LogStartOffset(Segments, Replica(localStart: 20), uncopiedBytes: 0));
        }
    }

    [Fact]
    public void Transfers_wait_in_turn_and_a_changed_rate_applies_to_those_that_wait()
    {
        BytePace pace = new();
        double[] positions = [.. Enumerable.Range(0, 3).Select(_ => pace.Charge(300, bytesPerSecond: 1000, nowMs: 5000))];

        Assert.Equal([0, 300, 600], positions.Select(position => pace.WaitMs(1000, 5000, position)));
        Assert.Equal(400, pace.WaitMs(1000, nowMs: 5500));
        Assert.Equal(1000, pace.WaitMs(bytesPerSecond: 1, 5500));
        Assert.Equal(4, pace.WaitMs(bytesPerSecond: 100_000, 5500));

        // Idle time earns no credit.
        pace.Charge(300, 1000, nowMs: 60_000);
        Assert.Equal(300, pace.WaitMs(1000, 60_000));
    }

    private static AgeLimit At(long wallClockMs, long retentionMs = -1) =>
        AgeLimit.Of(LogConfig.Default with { RetentionMs = retentionMs }, ExpiryTime.At(wallClockMs));

    private static ReplicaExtent Replica(long localStart) => new(0, localStart, new([new(0, 0)], 100));

    private RemoteSegment Add(long start, long next, bool isCopied = true, int epoch = 0)
    {
        RemoteSegment segment = new()
        {
            Id = new Uuid(7, (ulong)Segments.All.Count),
            StartOffset = start,
            NextOffset = next,
            MaxTimestampMs = next,
            SizeBytes = 100,
            Epochs = [new(epoch, start)],
        };
        Segments.Add(segment);
        if (isCopied) Segments.Update(segment.Id, RemoteSegmentState.CopyFinished);
        return segment;
    }
}
