using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>What a repair takes from other replicas, and when it gives up. Offsets 10 to 15 are damaged; a batch has two offsets.</summary>
public sealed class RepairTests
{
    private const int Epoch = 4;

    [Fact]
    public void Two_replicas_with_other_damage_together_deliver_the_range()
    {
        RangeRepair copy = Copy();
        byte[] damaged = Batch(12);
        damaged[^1] ^= 1;

        Assert.Equal([10], Take(copy, Batch(10), damaged, Batch(14)));
        Assert.Empty(Take(copy, damaged, Batch(14)));
        Assert.Equal((3, 12), (copy.Source, copy.Offset));
        Assert.Equal([12, 14], Take(copy, Batch(12), Batch(14), Batch(16)));
        Assert.True(copy.IsDone);
    }

    [Fact]
    public void A_gap_counts_as_a_copy_only_in_a_compacted_log()
    {
        RangeRepair compacted = Copy(isCompacted: true);
        Assert.Equal([12], Take(compacted, Batch(12), Batch(30)));
        Assert.True(compacted.IsDone);

        RangeRepair plain = Copy();
        Assert.Empty(Take(plain, Batch(12), Batch(14)));
        plain.Take(new() { ErrorCode = ErrorCode.CorruptMessage, LogStartOffset = 20 });
        Assert.Equal((null, 0), (plain.Source, plain.Unavailable.Count));
        Assert.Equal((10, 12), plain.GiveUp());
        Assert.Equal([12, 14], Take(plain, Batch(12), Batch(14)));
    }

    [Theory]
    [InlineData(ErrorCode.CorruptMessage, 12, 12)]
    [InlineData(ErrorCode.CorruptMessage, -1, 11)]
    [InlineData(ErrorCode.OffsetOutOfRange, 14, 14)]
    [InlineData(ErrorCode.OffsetOutOfRange, -1, 11)]
    [InlineData(ErrorCode.OffsetOutOfRange, long.MaxValue, 16)]
    public void Only_offsets_that_every_replica_is_known_to_lack_are_given_up(ErrorCode error, long toldOffset, long expectedEnd)
    {
        RangeRepair copy = Copy();
        copy.Take(new() { ErrorCode = ErrorCode.CorruptMessage, LogStartOffset = 30 });
        copy.Take(new() { ErrorCode = error, LogStartOffset = toldOffset });
        Assert.Equal((10, expectedEnd), copy.GiveUp());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Batches_behind_one_that_a_replica_serves_damaged_are_not_given_up(bool isCompacted)
    {
        RangeRepair copy = Copy(isCompacted);
        byte[] damaged = Batch(10);
        damaged[^1] ^= 1;
        Assert.Empty(Take(copy, damaged, Batch(12)));
        Assert.Empty(Take(copy, LostBatch.Build(10, 15, Epoch)));
        Assert.Equal((10, 12), copy.GiveUp());
    }

    [Fact]
    public void A_replica_that_has_compacted_further_is_the_last_choice_and_no_proof()
    {
        CompactedSources copies = new(2 * Batch(10).Length);
        void Note(int brokerId, params long[] baseOffsets)
        {
            RangeRepair trial = Copy(isCompacted: true);
            Take(trial, [.. baseOffsets.Select(offset => Batch(offset)), Batch(30)]);
            copies.Note(brokerId, trial);
        }

        Note(2, 14);
        Assert.Equal((true, false), (copies.AreAllSmaller, copies.HasEqual));
        Note(3, 10, 12, 14);
        Assert.Equal((false, false), (copies.AreAllSmaller, copies.HasEqual));
        Note(4, 10, 14);
        Assert.True(copies.HasEqual);
        Assert.Equal([4, 3, 2, 1], copies.Order([1, 2, 3, 4]));
    }

    [Theory]
    [InlineData(-1, 30_000)]
    [InlineData(3_000, 3_000)]
    [InlineData(600_000, 30_000)]
    public void An_unreadable_sector_counts_as_damage_after_a_while(long timeoutMs, long expectedMs)
    {
        RepairSchedule schedule = new(startedMs: 0, timeoutMs);
        Assert.False(schedule.IsUnreadableForGood(1_000));
        Assert.False(schedule.IsUnreadableForGood(999 + expectedMs));
        Assert.True(schedule.IsUnreadableForGood(1_000 + expectedMs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Offsets_that_one_replica_has_lost_are_fetched_from_the_next(bool isCompacted)
    {
        RangeRepair copy = Copy(isCompacted);
        Assert.Empty(Take(copy, LostBatch.Build(10, 15, Epoch), Batch(16)));
        Assert.Equal([10, 12, 14], Take(copy, Batch(10), Batch(12), Batch(14)));
    }

    [Fact]
    public void Offsets_that_both_replicas_have_lost_do_not_stop_a_copy()
    {
        RangeRepair copy = new(10, 16, new(0, 100, IsCompacted: true, static _ => Epoch) { HasLost = static (_, next) => next <= 14 }, [2]);

        Assert.Equal([10, 12], Take(copy, LostBatch.Build(10, 11, Epoch), Batch(12), LostBatch.Build(14, 15, Epoch)));
    }

    [Fact]
    public void Uncommitted_batches_of_another_leader_epoch_are_no_copy()
    {
        RangeRepair copy = Copy();
        Assert.Empty(copy.Take(new() { HighWatermark = 10, Records = Batch(10, new() { PartitionLeaderEpoch = Epoch - 1 }) }));
        Assert.Single(copy.Take(new() { HighWatermark = 10, Records = Batch(10) }));
    }

    [Fact]
    public void Records_of_aborted_transactions_are_not_brought_back_into_a_compacted_log()
    {
        RecordBatchOptions transactional = new() { PartitionLeaderEpoch = Epoch, ProducerId = 7, IsTransactional = true };
        byte[] marker = ControlRecords.EndTransactionMarker(commit: false, 7, 0, 0, 1_000);
        RecordBatchEdit.SetBaseOffset(marker, 12);
        List<ReadOnlyMemory<byte>> taken = Copy(isCompacted: true).Take(new()
        {
            HighWatermark = 100,
            AbortedTransactions = [new() { ProducerId = 7, FirstOffset = 10 }],
            Records = (byte[])[.. Batch(10, transactional), .. marker, .. Batch(14, transactional)],
        });
        Assert.Equal([12, 14], taken.Select(BaseOffset));
    }

    [Fact]
    public void A_replica_that_does_not_respond_may_have_a_copy_and_one_that_is_behind_has_none()
    {
        RangeRepair copy = Copy();
        copy.Take(new() { ErrorCode = ErrorCode.NetworkException });
        copy.Take(new() { HighWatermark = 10 });
        Assert.Null(copy.Source);
        Assert.Equal([(2, ErrorCode.NetworkException)], copy.Unavailable);
    }

    [Fact]
    public void Offsets_are_given_up_only_when_all_replicas_have_lacked_them_for_a_while_or_on_timeout()
    {
        RepairSchedule schedule = new(startedMs: 0, timeoutMs: -1);
        Assert.True(schedule.MayGiveUp(otherReplicas: 0, unavailable: 0, nowMs: 0));
        Assert.False(schedule.MayGiveUp(2, unavailable: 0, 0));
        Assert.False(schedule.MayGiveUp(2, unavailable: 1, 1_000_000_000));
        Assert.False(schedule.MayGiveUp(2, unavailable: 0, 1_000_001_000));
        Assert.True(schedule.MayGiveUp(2, unavailable: 0, 1_000_004_000));

        RepairSchedule limited = new(startedMs: 0, timeoutMs: 60_000);
        Assert.False(limited.MayGiveUp(2, unavailable: 1, 59_999));
        Assert.True(limited.MayGiveUp(2, unavailable: 1, 60_000));
    }

    [Fact]
    public void After_a_long_wait_a_repair_goes_on_when_a_replica_returns_and_confirms_a_lack_without_backing_off()
    {
        RepairSchedule schedule = new(startedMs: 0, timeoutMs: -1);
        Assert.Equal(RepairAction.Repair, schedule.Decide(null, othersInSync: 1, 1, nowMs: 0));
        for (int attempt = 0; attempt < 10; attempt++) schedule.BackOff(nowMs: 0);
        Assert.Equal(RepairAction.Wait, schedule.Decide(null, othersInSync: 1, 1, nowMs: 100));

        Assert.Equal(RepairAction.Repair, schedule.Decide(null, othersInSync: 2, 1, nowMs: 100));
        Assert.False(schedule.MayGiveUp(otherReplicas: 2, unavailable: 0, nowMs: 100));
        for (int attempt = 0; attempt < 10; attempt++) schedule.BackOff(nowMs: 100);
        Assert.Equal(RepairAction.Repair, schedule.Decide(null, othersInSync: 2, 1, nowMs: 3_100));
    }

    [Fact]
    public void A_leader_gives_up_leadership_once_and_only_if_producers_can_continue()
    {
        RepairSchedule schedule = new(startedMs: 0, timeoutMs: -1);
        Assert.Equal(RepairAction.Repair, schedule.Decide(ledEpoch: 1, othersInSync: 1, inSyncRequired: 2, nowMs: 0));
        Assert.Equal(RepairAction.HandOver, schedule.Decide(ledEpoch: 1, 2, 2, 10_000));
        Assert.Equal(RepairAction.Repair, schedule.Decide(ledEpoch: null, 2, 2, 10_100));
        schedule.BackOff(10_100);
        Assert.Equal(RepairAction.Wait, schedule.Decide(ledEpoch: null, 2, 2, 10_200));
        Assert.Equal(RepairAction.Wait, schedule.Decide(ledEpoch: 3, 2, 2, 10_300));
        Assert.Equal(RepairAction.Repair, schedule.Decide(ledEpoch: 1, 2, 2, 20_000));
    }

    private static RangeRepair Copy(bool isCompacted = false)
        => new(10, 16, new(LogStartOffset: 0, HighWatermark: 100, isCompacted, _ => Epoch), sources: [2, 3]);

    private static long[] Take(RangeRepair copy, params byte[][] batches)
        => [.. copy.Take(new() { HighWatermark = 100, Records = batches.SelectMany(batch => batch).ToArray() }).Select(BaseOffset)];

    private static long BaseOffset(ReadOnlyMemory<byte> batch) => System.Buffers.Binary.BinaryPrimitives.ReadInt64BigEndian(batch.Span);

    private static byte[] Batch(long baseOffset, RecordBatchOptions? options = null)
    {
        RecordBatchBuilder builder = new((options ?? new() { PartitionLeaderEpoch = Epoch }) with { BaseOffset = baseOffset });
        builder.Append(1_000, null, [1]);
        builder.Append(1_000, null, [2]);
        return builder.Build();
    }
}
