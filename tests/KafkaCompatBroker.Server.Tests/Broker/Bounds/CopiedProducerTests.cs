using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Partitions.Bounds;
using KafkaCompatBroker.Broker.Tests.Coordinators;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Coordinators;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Bounds;

/// <summary>Copied producers never take the room that other kinds are promised, or that a takeover needs.</summary>
public sealed class CopiedProducerTests : CoordinatorTests
{
    // Of the pool, which is half of the heap.
    private const long Percent = 2 * 4096;

    private static long WallClockMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void They_leave_the_room_that_is_reserved_for_a_takeover(bool isReservedFirst)
    {
        using Follower follower = new();
        if (isReservedFirst) Reserve(follower.Pool.Groups, 100);
        follower.Copy(99);
        if (!isReservedFirst) Reserve(follower.Pool.Groups, 100);

        Assert.InRange(follower.Pool.UsedBytes, 100 * Percent, follower.Pool.OverflowBytes);
    }

    [Fact]
    public async Task They_make_room_while_a_shard_of_unknown_size_loads()
    {
        await LeadAsync();
        for (int at = 0; at < 100; at++) await CommitAsync($"g{at}", at);
        Runtime!.Stop();
        using Follower follower = new();
        follower.Copy(99);
        long mostBytes = 0;
        OffsetsShard shard = new() { GroupBytes = Percent };
        shard.Applying += () => mostBytes = Math.Max(mostBytes, shard.EstimatedBytes + follower.Pool.Producers.UsedBytes);

        using CoordinatorRuntime<OffsetsShard> restarted = new(
            Options() with { Bound = follower.Pool.Groups, LoadBufferBytes = 1 }, (_, _) => shard, Host, Timers, TimeProvider.System,
            NullLogger.Instance);
        restarted.SubscribeTo(Images.Publisher);
        await UntilAsync(() => follower.Pool.Groups.UsedBytes > 0);
        Assert.Equal(100 * Percent, follower.Pool.Groups.CountedBytes);
        restarted.Stop();

        Assert.InRange(mostBytes, 100 * Percent, follower.Pool.OverflowBytes);
    }

    [Theory]
    [InlineData(110)]
    [InlineData(125)]
    [InlineData(128)]
    [InlineData(131)]
    [InlineData(133)]
    public void They_leave_each_other_kind_its_reserve(int copiedPercent)
    {
        using Follower follower = new();
        CoordinatorBound[] kinds = [follower.Pool.Groups, follower.Pool.TransactionalIds];
        foreach (CoordinatorBound kind in kinds) Reserve(kind, 0);
        follower.Copy(copiedPercent);
        Assert.Equal((0, 0), (follower.Pool.RefusedBits, follower.Pool.Producers.Memory.ForgottenCount));

        foreach (CoordinatorBound kind in kinds)
        {
            for (int percent = 1; percent <= 4; percent++)
            {
                Assert.True(kind.Admits(StateNeed.Newcomer), $"{kind.Kind} are refused before they have {percent} %");
                kind.TakeReport(Other, [percent * Percent], isReporting: true);
                follower.Logs.Tick(WallClockMs);
                Assert.InRange(follower.Pool.UsedBytes, 0, follower.Pool.OverflowBytes);
            }
        }
    }

    [Fact]
    public void None_is_dropped_for_the_mere_estimate_of_shards_whose_leaders_report_nothing()
    {
        using Follower follower = new();
        follower.Copy(50);
        follower.Pool.Groups.Assign(Local, [(Local, [Local, Other]), .. Enumerable.Repeat((Other, (int[])[Other, Local]), 3)]);
        follower.Pool.Groups.AddShard(0, 1, 40 * Percent);
        follower.Logs.Tick(WallClockMs);

        Assert.True(follower.Pool.UsedBytes > follower.Pool.OverflowBytes);
        Assert.Equal(0, follower.Pool.Producers.Memory.ForgottenCount);
    }

    private static void Reserve(CoordinatorBound kind, int percent)
    {
        kind.Assign(Local, [(Other, [Other, Local])]);
        kind.TakeReport(Other, [percent * Percent], isReporting: true);
    }

    private sealed class Follower : IDisposable
    {
        private readonly ScratchDirectory _home = new();

        public Follower()
        {
            Logs = LogStore.Open(new() { Directories = [_home.Path] }, TimeProvider.System, NullLogger.Instance);
            MemoryPlan plan = new(200 * Percent, processors: 2);
            Pool = new(new StateMemoryConfig(plan.StateBytes), Logs, TimeProvider.System, NullLogger.Instance, plan);
            Logs.Load(static _ => new LogConfig());
        }

        public LogStore Logs { get; }

        public StatePool Pool { get; }

        public void Copy(int percent)
        {
            PartitionLog log = Logs.GetOrCreate(new("orders", 0), TopicId, new LogConfig());
            for (int id = 0; id < percent * Percent / ProducerMemory.EntryBytes; id++)
            {
                RecordBatchBuilder builder = new(new() { ProducerId = id, ProducerEpoch = 0, BaseSequence = 0 });
                builder.Append(WallClockMs, null, new byte[1]);
                byte[] batch = builder.Build();
                RecordBatchEdit.SetBaseOffset(batch, id);
                RecordBatchEdit.SetPartitionLeaderEpoch(batch, 0);
                Assert.Equal(ErrorCode.None, log.AppendFromLeader(batch, WallClockMs).Error);
            }
        }

        public void Dispose()
        {
            Logs.Dispose();
            _home.Dispose();
        }
    }
}
