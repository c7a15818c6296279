using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

public sealed class PartitionTests : IDisposable
{
    private const int Local = 1;
    private const int Follower = 2;

    private readonly string _directory = Directory.CreateTempSubdirectory("partition-").FullName;
    private readonly LogStore _logs;
    private readonly TimerQueue _timers = new(TimeProvider.System);

    public PartitionTests() =>
        _logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance);

    public void Dispose()
    {
        _timers.Dispose();
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void A_tiered_leader_follows_its_log_also_when_its_restore_fails_halfway()
    {
        Partition partition = Open([Local], [Local]);
        partition.Assign(new(Local, 1, 1, [Local], [Local]), minInSyncReplicas: 1, wallClockMs: 0);
        partition.Configure(partition.Log.Config with { Tiering = new() }, minInSyncReplicas: 1);
        partition.Log.TruncateFullyAndStartAt(5, wallClockMs: 0);
        partition.View(-1, mustLead: true, ReadLimit.HighWatermark);
        Assert.Throws<DiskFullException>(() => partition.RemoteEnd.Resume(partition.RemoteEnd.Role.LeaderEpoch, log =>
        {
            log.TruncateFullyAndStartAt(0, wallClockMs: 0);
            partition.MaybeShrinkIsr(wallClockMs: 0);
            throw new DiskFullException("snapshot");
        }));
        partition.MaybeShrinkIsr(wallClockMs: 0);
        Assert.Equal((0, true), (partition.HighWatermark, partition.RemoteEnd.Role.AwaitsRemoteEnd));
    }

    [Fact]
    public void A_read_leaves_a_follower_alone_while_its_log_is_emptied()
    {
        Partition partition = Open([Follower, Local], [Follower]);
        partition.Assign(new(Follower, 1, 1, [Follower, Local], [Follower]), minInSyncReplicas: 1, wallClockMs: 0);

        partition.ChangeAsFollower(1, static (log, replica) =>
        {
            log.TruncateFullyAndStartAt(5, wallClockMs: 0);
            PartitionView during = replica.View(-1, mustLead: false, ReadLimit.HighWatermark);
            Assert.Equal((0, 0, 0), (during.LogStartOffset, during.HighWatermark, during.LogEndOffset));
            replica.Assign(new(Follower, 1, 2, [Follower, Local], [Follower]), minInSyncReplicas: 1, wallClockMs: 0);
            return ErrorCode.None;
        }, partition, leader: null);

        PartitionView after = partition.View(-1, mustLead: false, ReadLimit.HighWatermark);
        Assert.Equal((5, 5, 5), (after.LogStartOffset, after.HighWatermark, after.LogEndOffset));
    }

    [Fact]
    public async Task A_lower_minimum_waits_with_the_assignment_that_a_slow_write_delays()
    {
        int[] replicas = [Follower, Local, 3];
        Partition partition = Open(replicas, replicas, minInSyncReplicas: 3);
        partition.Assign(new(Follower, 1, 1, replicas, replicas), minInSyncReplicas: 3, wallClockMs: 0);
        partition.Log.Disk.IsSlow = true;

        partition.ChangeAsFollower(1, (log, replica) =>
        {
            Thread metadata = new(() => replica.Assign(new(3, 2, 2, replicas, replicas), minInSyncReplicas: 2, wallClockMs: 0));
            metadata.Start();
            metadata.Join();
            replica.Configure(log.Config, minInSyncReplicas: 1);
            Assert.Equal(3, replica.Report().InSyncMin);
            return ErrorCode.None;
        }, partition, leader: null);

        await partition.Assigned;
        Assert.Equal(1, partition.Report().InSyncMin);
    }

    [Fact]
    public void A_follower_reports_the_start_to_which_its_own_retention_has_moved()
    {
        Partition partition = Open([Local, Follower], [Local]);
        Append(partition, Batches.Of("a", "b", "c"), 1, out _);
        partition.Assign(new(Follower, 1, 1, [Local, Follower], [Local, Follower]), minInSyncReplicas: 1, wallClockMs: 0);

        partition.Log.AdvanceLogStartOffset(2);

        Assert.Equal(2, partition.View(-1, mustLead: false, ReadLimit.HighWatermark).LogStartOffset);
    }

    [Fact]
    public void Append_allocates_next_to_nothing()
    {
        const int Appends = 2000;
        const int BytesMax = 64;
        Partition partition = Open([Local], [Local]);
        byte[] batch = Batches.Of(new string('x', 1000));
        for (int i = 0; i < 500; i++) partition.Append(batch, -1, Batches.TimestampMs, allowsZstd: true, out _);

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < Appends; i++) partition.Append(batch, -1, Batches.TimestampMs, allowsZstd: true, out _);
        long each = (GC.GetAllocatedBytesForCurrentThread() - before) / Appends;

        Assert.True(each <= BytesMax, $"{each} bytes an append");
    }

    [Fact]
    public async Task Produce_waits_for_the_follower()
    {
        Partition partition = Open([Local, Follower], [Local, Follower]);
        Assert.Equal(ErrorCode.None, Append(partition, Batches.Of("a", "b"), -1, out PartitionView after).Error);
        Assert.Equal(0, after.HighWatermark);
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(_timers);
        pending.Add(partition, after.LeaderEpoch, 2, response);
        Task waiting = pending.WaitAsync(60_000).AsTask();
        Assert.False(waiting.IsCompleted);

        Assert.Equal(ErrorCode.None, partition.FollowerFetched(new(Follower, 2, 0, 1), out _));
        await waiting;

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.Equal(2, partition.HighWatermark);
        Assert.Equal(0, _timers.Count);
    }

    [Fact]
    public async Task Produce_times_out_without_the_follower()
    {
        Partition partition = Open([Local, Follower], [Local, Follower]);
        Append(partition, Batches.Of("a"), -1, out PartitionView after);
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(_timers);
        pending.Add(partition, after.LeaderEpoch, 1, response);

        await pending.WaitAsync(1);

        Assert.Equal(ErrorCode.RequestTimedOut, response.ErrorCode);
    }

    [Fact]
    public async Task Produce_ends_when_the_leader_changes()
    {
        Partition partition = Open([Local, Follower], [Local, Follower]);
        Append(partition, Batches.Of("a"), -1, out PartitionView after);
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(_timers);
        pending.Add(partition, after.LeaderEpoch, 1, response);
        Task waiting = pending.WaitAsync(60_000).AsTask();

        partition.Assign(new(Follower, 1, 1, [Local, Follower], [Local, Follower]), 1, 0);
        await waiting;

        Assert.Equal(ErrorCode.NotLeaderOrFollower, response.ErrorCode);
    }

    [Theory]
    [InlineData(1, ErrorCode.None)]
    [InlineData(2, ErrorCode.NotLeaderOrFollower)]
    public async Task Produce_outlasts_a_new_epoch_unless_another_broker_may_have_led(int leaderEpoch, ErrorCode expected)
    {
        Partition partition = Open([Local, Follower, 3], [Local, Follower, 3]);
        Append(partition, Batches.Of("a"), -1, out PartitionView after);
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(_timers);
        pending.Add(partition, after.LeaderEpoch, 1, response);
        Task waiting = pending.WaitAsync(60_000).AsTask();

        partition.Assign(new(Local, leaderEpoch, leaderEpoch, [Local, Follower], [Local, Follower]), 1, 0);
        Assert.Equal(expected != ErrorCode.None, waiting.IsCompleted);
        partition.FollowerFetched(new(Follower, 1, 0, 1), out _);
        await waiting;

        Assert.Equal(expected, response.ErrorCode);
    }

    [Theory]
    [InlineData(ErrorCode.UnknownTopicOrPartition)]
    [InlineData(ErrorCode.NotLeaderOrFollower)]
    public void Produce_does_not_begin_to_wait_for_a_commit_that_cannot_come(ErrorCode end)
    {
        Partition partition = Open([Local, Follower], [Local, Follower]);
        Append(partition, Batches.Of("committed"), -1, out _);
        Append(partition, Batches.Of("not committed"), -1, out _);
        partition.FollowerFetched(new(Follower, 1, 0, 1), out _);

        if (end == ErrorCode.UnknownTopicOrPartition) partition.Abandon(end);
        else partition.EndLeadership(leaderEpoch: 0);

        Assert.Equal([ErrorCode.None, end], [OutcomeAtOnce(requiredOffset: 1), OutcomeAtOnce(requiredOffset: 2)]);

        ErrorCode? OutcomeAtOnce(long requiredOffset)
        {
            ProduceResponse.PartitionProduceResponse response = new();
            WaitingProduce pending = new(_timers);
            pending.Add(partition, leaderEpoch: 0, requiredOffset, response);
            return pending.WaitAsync(60_000).AsTask().IsCompleted ? response.ErrorCode : null;
        }
    }

    [Fact]
    public async Task Produce_to_several_partitions_waits_for_all_of_them()
    {
        Partition first = Open([Local, Follower], [Local, Follower], "first");
        Partition second = Open([Local, Follower], [Local, Follower], "second");
        WaitingProduce pending = new(_timers);
        foreach (Partition partition in (Partition[])[first, second])
        {
            Append(partition, Batches.Of("a"), -1, out PartitionView after);
            pending.Add(partition, after.LeaderEpoch, 1, new ProduceResponse.PartitionProduceResponse());
        }

        Task waiting = pending.WaitAsync(60_000).AsTask();
        first.FollowerFetched(new(Follower, 1, 0, 1), out _);
        Assert.False(waiting.IsCompleted);
        second.FollowerFetched(new(Follower, 1, 0, 1), out _);

        await waiting;
    }

    [Fact]
    public void A_follower_is_not_throttled_once_the_high_watermark_waits_for_it()
    {
        const long NowMs = Batches.TimestampMs;
        Partition partition = Open([Local, Follower], [Local]);
        partition.Throttled = ThrottledRoles.Leader;
        ReplicationThrottle throttle = new(new ByteRate(windows: 1, windowMs: 3_600_000), TimeProvider.System) { BytesPerSecondMax = 0 };
        throttle.Count(1);

        Append(partition, Batches.Of("a"), -1, out _);
        Assert.Equal(0, BytesFetchedAt(0));

        // The follower now has all that the leader had at its previous fetch.
        Append(partition, Batches.Of("b"), -1, out _);
        Assert.NotEqual(0, BytesFetchedAt(1));

        int BytesFetchedAt(long offset)
        {
            FetchedPartition requested = new(default) { FetchOffset = offset };
            FetchRead read = new() { Partition = partition, Requested = requested };
            FetchParameters parameters = new(Follower, ReadLimit.LogEnd, true, 1, 1 << 20, NowMs) { Throttle = throttle, MayBlock = true };
            PartitionReader.Read(ref read, parameters, new(1 << 20, NeedsBatch: true), notesProgress: true);
            read.Lease?.Dispose();
            return read.Records.Length;
        }
    }

    [Fact]
    public void A_step_of_the_wall_clock_takes_no_follower_out_of_the_ISR()
    {
        LeaderContext context = LeaderContext.Standalone with { LagTimeMaxMs = 3_600_000, Propose = static (_, _) => Assert.Fail() };
        Partition partition = Open([Local, Follower], [Local, Follower], context: context);
        Append(partition, Batches.Of("a"), 1, out _);

        partition.MaybeShrinkIsr(wallClockMs: 86_400_000);
    }

    [Fact]
    public void A_throttle_opens_again_after_the_wall_clock_was_set_back()
    {
        Metadata.BrokerSessionTests.SteppedTime time = new();
        ReplicationThrottle throttle = new(new ByteRate(windows: 11, windowMs: 1_000), time) { BytesPerSecondMax = 1 };
        throttle.Count(2);
        Assert.True(throttle.IsExceeded);

        time.Step(TimeSpan.FromDays(-1));
        time.Pass(TimeSpan.FromSeconds(2));

        Assert.False(throttle.IsExceeded);
    }

    [Fact]
    public void Acks_all_is_refused_below_min_ISR()
    {
        Partition partition = Open([Local, Follower], [Local], minInSyncReplicas: 2);

        Assert.Equal(ErrorCode.NotEnoughReplicas, Append(partition, Batches.Of("a"), -1, out _).Error);
        Assert.Equal(ErrorCode.None, Append(partition, Batches.Of("a"), 1, out _).Error);
        Assert.Equal(0, partition.HighWatermark);
    }

    [Fact]
    public void Readers_see_records_up_to_their_limit()
    {
        Partition partition = Open([Local, Follower], [Local, Follower]);
        Append(partition, Batches.Of("a", "b"), 1, out _);

        Assert.Equal(0, partition.View(-1, mustLead: true, ReadLimit.HighWatermark).EndOffset);
        Assert.Equal(2, partition.View(-1, mustLead: true, ReadLimit.LogEnd).EndOffset);
    }

    private static AppendOutcome Append(Partition partition, byte[] batch, short acks, out PartitionView after) =>
        partition.Append(batch, acks, Batches.TimestampMs, allowsZstd: true, out after);

    private Partition Open(int[] replicas, int[] isr, string topic = "t", int minInSyncReplicas = 1, LeaderContext? context = null)
    {
        TopicPartition name = new(topic, 0);
        PartitionLog log = _logs.GetOrCreate(name, new Uuid(1, (ulong)topic.GetHashCode(StringComparison.Ordinal)), LogConfig.Default);
        Partition partition = new(name, log.TopicId, Local, log, context);
        partition.Assign(new(Local, 0, 0, replicas, isr), minInSyncReplicas, 0);
        return partition;
    }
}
