using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class LocalFollowerTests : IDisposable
{
    private const int Local = 1;
    private const int Leader = 2;
    private const long WallClockMs = Batches.TimestampMs;

    private readonly string _directory = Directory.CreateTempSubdirectory("follower-").FullName;
    private readonly LogStore _logs;
    private readonly Partition _partition;
    private readonly ReplicationThrottle _throttle = new(new ByteRate(windows: 1, windowMs: 3_600_000), TimeProvider.System);
    private int _partitionEpoch;
    private bool _isDiskFull;

    public LocalFollowerTests()
    {
        _logs = LogStore.Open(
            new LogStoreOptions { Directories = [_directory], IsDiskFull = () => _isDiskFull }, TimeProvider.System, NullLogger.Instance);
        TopicPartition name = new("t", 0);
        _partition = new(name, new Uuid(1, 1), Local, _logs.GetOrCreate(name, new Uuid(1, 1), LogConfig.Default));
    }

    public void Dispose()
    {
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void Leaders_batches_are_kept_as_they_are()
    {
        LocalFollower copy = Follow(epoch: 3);
        byte[] batches = [.. Batch(0, 2, "a", "b"), .. Batch(2, 3, "c")];

        Assert.Equal(ErrorCode.None, Append(copy, batches, highWatermark: 2));

        Assert.Equal(new FollowerPosition(0, 3, 3), copy.Position);
        Assert.Equal(2, _partition.HighWatermark);
        Assert.Equal([new(2, 0), new(3, 2)], _partition.Log.Epochs);
        LogSlice slice = _partition.Log.Read(0, 10_000, 3, atLeastOneBatch: true);
        Assert.Equal(batches, slice.Memory.ToArray());
        slice.Lease.Dispose();
    }

    [Fact]
    public void A_follower_that_is_left_behind_sends_consumers_to_the_leader()
    {
        LocalFollower copy = Follow(epoch: 0);
        Assert.Equal(ErrorCode.None, Read(FetchParameters.ConsumerId));

        _isDiskFull = true;
        Assert.Equal(ErrorCode.KafkaStorageError, Append(copy, Batch(0, 0, "a")));
        Assert.Equal(ErrorCode.None, Read(FetchParameters.ConsumerId));

        // The leader commits without this follower, so it has removed it from the ISR.
        Assert.Equal(ErrorCode.KafkaStorageError, Append(copy, Batch(0, 0, "a"), highWatermark: 1));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Read(FetchParameters.ConsumerId));
        Assert.Equal(ErrorCode.None, Read(FetchParameters.DebuggingConsumerId));

        _isDiskFull = false;
        Assert.Equal(ErrorCode.None, Append(copy, Batch(0, 0, "a")));
        Assert.Equal(ErrorCode.None, Read(FetchParameters.ConsumerId));

        _partition.Assign(new(Leader, 0, ++_partitionEpoch, [Local, Leader], [Leader]), minInSyncReplicas: 1, WallClockMs);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Read(FetchParameters.ConsumerId));
        Assert.Equal(ErrorCode.None, Read(FetchParameters.DebuggingConsumerId));

        ErrorCode Read(int replicaId)
        {
            FetchedPartition asked = new(new(_partition.TopicId, "t", 0)) { CurrentLeaderEpoch = -1, LastFetchedEpoch = -1 };
            FetchRead read = new() { Partition = _partition, Requested = asked };
            PartitionReader.Read(ref read, new(replicaId, ReadLimit.HighWatermark, MustLead: false, 1, 1_000, 0), default, false);
            return read.Error;
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(5, false)]
    [InlineData(5, true)]
    public void A_follower_that_is_left_behind_names_a_live_leader_to_a_consumer_with_a_rack(long offset, bool isWithdrawn)
    {
        _partition.Assign(new(Leader, 0, ++_partitionEpoch, [Local, Leader], isWithdrawn ? [Local, Leader] : [Leader]), 1, WallClockMs);
        _partition.IsWithdrawn = isWithdrawn;

        // The leader may send the consumer straight back, so the hint must not end the wait.
        Assert.Equal((ErrorCode.None, Leader, false), Read(static _ => "far"));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1, true), Read(static broker => broker == Leader ? null : "near"));

        (ErrorCode Error, int Preferred, bool EndsWait) Read(Func<int, string?> rackOf)
        {
            FetchedPartition asked = new(new(_partition.TopicId, "t", 0))
            { FetchOffset = offset, CurrentLeaderEpoch = -1, LastFetchedEpoch = -1 };
            FetchParameters parameters = new(FetchParameters.ConsumerId, ReadLimit.HighWatermark, MustLead: false, 1, 1_000, 0)
            { Nearby = new("near", rackOf) };
            FetchRead read = new() { Partition = _partition, Requested = asked };
            read.Clear();
            PartitionReader.Read(ref read, parameters, default, false);
            return (read.Error, read.PreferredReplica, read.EndsWait(parameters));
        }
    }

    [Fact]
    public void Retired_copy_leaves_the_replica_to_the_next_one()
    {
        LocalFollower old = Follow(epoch: 0);
        Append(old, Batch(0, 0, "a"), highWatermark: 1);

        LocalFollower next = old.CloneForNewFetcher();
        old.Retire();
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Append(old, Batch(1, 0, "b"), highWatermark: 2));
        Assert.Equal(1, next.Position.LogEndOffset);
        Assert.Equal(ErrorCode.None, Append(next, Batch(1, 0, "b"), highWatermark: 2));
    }

    [Fact]
    public void A_new_fetcher_drops_the_response_that_a_write_of_the_previous_one_has_overtaken()
    {
        LocalFollower old = Follow(epoch: 0);
        LocalFollower next = old.CloneForNewFetcher();
        OutgoingFetches fetches = new(new(Local, 1, 1_000, 1_000, 500, 1_000));
        fetches.Follow(next);
        fetches.Next(brokerEpoch: 1, WallClockMs);
        Append(old, Batch(0, 0, "a"));

        Assert.Equal(ErrorCode.FencedLeaderEpoch, Append(next, Batch(0, 0, "a")));

        Assert.Equal(1, fetches.Next(brokerEpoch: 1, WallClockMs)!.Topics[0].Partitions[0].FetchOffset);
        Assert.Equal(ErrorCode.None, Append(next, Batch(1, 0, "b")));
    }

    [Fact]
    public void Throttled_copy_is_held_back_while_it_lags()
    {
        LocalFollower copy = Follow(epoch: 0);
        _partition.Assign(new(Leader, 0, ++_partitionEpoch, [Local, Leader], [Leader]), 1, 0);
        _throttle.BytesPerSecondMax = 0;
        Append(copy, Batch(0, 0, "a"), highWatermark: 2);
        Assert.False(copy.IsThrottled);

        _partition.Throttled = ThrottledRoles.Follower;
        Assert.False(copy.IsThrottled);
        Append(copy, Batch(1, 0, "b"), highWatermark: 3);
        Assert.True(copy.IsThrottled);
        Append(copy, Batch(2, 0, "c"), highWatermark: 3);
        Assert.False(copy.IsThrottled);
    }

    [Fact]
    public void A_copy_in_the_ISR_is_not_throttled_in_a_new_epoch()
    {
        _partition.Throttled = ThrottledRoles.Follower;
        _throttle.BytesPerSecondMax = 0;
        _throttle.Count(1);

        Assert.False(Follow(epoch: 1).IsThrottled);
    }

    [Fact]
    public void High_watermark_is_capped_at_the_log_end_and_the_log_start_at_the_high_watermark()
    {
        LocalFollower copy = Follow(epoch: 0);

        Append(copy, Batch(0, 0, "a", "b"), highWatermark: 90, logStartOffset: 1);

        Assert.Equal((2, 1), (_partition.HighWatermark, _partition.Log.LogStartOffset));
    }

    [Fact]
    public void Corrupt_batches_are_not_kept()
    {
        LocalFollower copy = Follow(epoch: 0);
        byte[] batch = Batch(0, 0, "a");
        batch[^1] ^= 1;

        Assert.Equal(ErrorCode.CorruptMessage, Append(copy, batch));
        Assert.Equal(ErrorCode.CorruptMessage, Append(copy, Batch(0, 0, "a")[..20]));
        Assert.Equal(0, copy.Position.LogEndOffset);
    }

    [Fact]
    public void Appends_are_fenced_after_the_metadata_has_a_newer_leader_epoch()
    {
        LocalFollower old = Follow(epoch: 0);
        LocalFollower next = Follow(epoch: 1);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Append(old, Batch(0, 0, "a")));
        Assert.Equal(ErrorCode.None, Append(next, Batch(0, 1, "a")));

        Assign(Local, epoch: 2);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, Append(next, Batch(1, 1, "b")));
        Assert.Equal(ErrorCode.FencedLeaderEpoch, next.TruncateTo(0, 0, WallClockMs));

        LocalFollower last = Follow(epoch: 3);
        _partition.Abandon(ErrorCode.UnknownTopicOrPartition);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, last.TruncateToLeaderRange(0, 0, WallClockMs));
        Assert.Equal(1, _partition.Log.LogEndOffset);
    }

    [Fact]
    public void Records_that_the_new_leader_lacks_are_truncated()
    {
        LocalFollower copy = Follow(epoch: 4);
        Append(copy, [.. Batch(0, 1, "a"), .. Batch(1, 1, "b"), .. Batch(2, 4, "c")], highWatermark: 3);

        // The leader's largest epoch up to 4 is 3, which the copy does not know.
        Assert.Equal(ErrorCode.None, copy.TruncateTo(3, 10, WallClockMs));
        Assert.Equal(new FollowerPosition(0, 2, 1), copy.Position);
        Assert.Equal(ErrorCode.None, copy.TruncateTo(1, 1, WallClockMs));
        Assert.Equal(new FollowerPosition(0, 1, 1), copy.Position);
        Assert.Equal(1, _partition.HighWatermark);
    }

    [Fact]
    public void Epoch_that_was_led_without_an_append_is_forgotten()
    {
        Append(Follow(epoch: 1), Batch(0, 1, "a"));
        Assign(Local, epoch: 5);
        LocalFollower copy = Follow(epoch: 6);
        Assert.Equal(new FollowerPosition(0, 1, 5), copy.Position);

        Assert.Equal(ErrorCode.None, copy.TruncateTo(1, 1, WallClockMs));

        Assert.Equal(new FollowerPosition(0, 1, 1), copy.Position);
        Assert.Equal(ErrorCode.OffsetOutOfRange, copy.TruncateTo(1, 1, WallClockMs));
    }

    [Fact]
    public async Task Follower_log_that_ends_before_the_leaders_start_offset_restarts_there()
    {
        LocalFollower copy = Follow(epoch: 0);
        Append(copy, Batch(0, 0, "a"));

        Assert.Equal(ErrorCode.None, copy.TruncateToLeaderRange(leaderStartOffset: 11, leaderEndOffset: 20, WallClockMs));
        Assert.Equal(new FollowerPosition(11, 11, -1), copy.Position);

        // DeleteRecords left the leader's log to start inside of a batch.
        Assert.Equal(ErrorCode.None, Append(copy, Batch(10, 0, "a", "b", "c"), highWatermark: 13, logStartOffset: 11));
        await _partition.Log.RecordLogStartAsync();
        Assert.Equal(new FollowerPosition(11, 13, 0), copy.Position);
        Assert.Equal(11, _partition.View(-1, mustLead: false, ReadLimit.HighWatermark).LogStartOffset);
    }

    [Fact]
    public void Whatever_a_follower_and_its_leader_have_lost_it_reaches_the_end_and_gives_up_no_record()
    {
        const int End = 30;
        LocalFollower copy = Follow(epoch: 0);
        for (int seed = 0; seed < 100; seed++)
        {
            Random random = new(seed);
            _partition.Log.TruncateTo(0, WallClockMs);
            Piece[] own = [.. WithLosses(End, random).Take(random.Next(1, 8))], leaders = [.. WithLosses(End, random)];
            foreach (Piece piece in own) Assert.Equal(ErrorCode.None, Append(copy, piece.Bytes));

            for (int fetches = 0; fetches < 2 * End && copy.Position.LogEndOffset < End; fetches++)
            {
                Assert.Equal(ErrorCode.None, Append(copy, leaders.First(piece => piece.Next > copy.Position.LogEndOffset).Bytes));
            }

            Assert.Equal(End, copy.Position.LogEndOffset);
            Assert.All(
                own.Concat(leaders.Where(piece => piece.Next > own[^1].Next)).Where(static piece => !piece.IsLost),
                piece => Assert.False(_partition.Log.HasLost(piece.Next - 1, piece.Next), $"Seed {seed} lacks offset {piece.Next - 1}."));
        }
    }

    [Fact]
    public void A_batch_that_overlaps_records_of_the_follower_is_refused()
    {
        LocalFollower copy = Follow(epoch: 0);
        Append(copy, [.. LostBatch.Build(0, 0, 0), .. Batch(1, 0, "own")]);

        Assert.Equal((ErrorCode.OffsetOutOfRange, 2), (Append(copy, Batch(0, 0, "a", "b", "c")), copy.Position.LogEndOffset));
    }

    [Fact]
    public void A_batch_of_an_epoch_that_no_leader_has_had_is_fetched_again()
    {
        LocalFollower copy = Follow(epoch: 2);
        _partition.Log.AppendFromLeader((byte[])[.. Batch(0, 0, "a"), .. Batch(1, 256, "b")], WallClockMs);

        Assert.Equal(ErrorCode.None, copy.TruncateToLeaderRange(leaderStartOffset: 0, leaderEndOffset: 5, WallClockMs));

        Assert.Equal(new FollowerPosition(0, 1, 0), copy.Position);
    }

    [Fact]
    public void Follower_tracks_the_transactions_of_the_leader()
    {
        LocalFollower copy = Follow(epoch: 0);
        byte[] records = Batches.Transactional("a", "b");
        Append(copy, At(records, 0, 0), highWatermark: 2);
        Assert.Equal((2, 0), (_partition.HighWatermark, _partition.Log.LastStableOffset));

        Append(copy, At(ControlRecords.EndTransactionMarker(
            commit: false, producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, WallClockMs), 2,
            0), highWatermark: 3);

        Assert.Equal(3, _partition.Log.LastStableOffset);
        Assert.Equal(1, Assert.Single(_partition.Log.AbortedTransactions(0, 3)).ProducerId);
    }

    private static byte[] Batch(long baseOffset, int epoch, params string[] values) => At(Batches.Of(values), baseOffset, epoch);

    // The records came in batches of three. A placeholder may end anywhere, and then the rest of that batch is lost too.
    private static IEnumerable<Piece> WithLosses(long end, Random random)
    {
        for (long first = 0, next; first < end; first = next)
        {
            bool isLost = first % 3 > 0 || random.Next(2) == 0;
            next = isLost ? Math.Min(first + random.Next(1, 6), end) : first + 3;
            yield return new(isLost ? LostBatch.Build(first, next - 1, 0) : Batch(first, 0, "a", "b", "c"), next, isLost);
        }
    }

    private static byte[] At(byte[] batch, long baseOffset, int epoch)
    {
        RecordBatchEdit.SetBaseOffset(batch, baseOffset);
        RecordBatchEdit.SetPartitionLeaderEpoch(batch, epoch);
        return batch;
    }

    private static ErrorCode Append(LocalFollower copy, byte[] batches, long highWatermark = 0, long logStartOffset = 0) => copy.Append(
        new() { Records = batches, HighWatermark = highWatermark, LogStartOffset = logStartOffset }, WallClockMs, out _);

    private void Assign(int leader, int epoch) =>
        _partition.Assign(new(leader, epoch, ++_partitionEpoch, [Local, Leader], [Local, Leader]), 1, 0);

    private LocalFollower Follow(int epoch)
    {
        Assign(Leader, epoch);
        return new(_partition, Leader, epoch, _throttle);
    }

    private sealed record Piece(byte[] Bytes, long Next, bool IsLost);
}
