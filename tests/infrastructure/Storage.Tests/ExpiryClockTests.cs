using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Compaction;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class ExpiryClockTests
{
    private const long Hour = 3_600_000;

    private static readonly long[] Steps = [1, 1_000, 60_000, Hour - 1, Hour, 30 * 24 * Hour];

    [Fact]
    public void It_shows_the_earliest_and_the_latest_time_that_the_wall_clock_has_implied_in_the_last_hour()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            Random random = new(seed);
            SteppedTime time = new();
            ExpiryClock clock = new(time, NullLogger.Instance);
            List<(long NowMs, long OffsetMs)> readings = [(time.NowMs, time.OffsetMs)];
            for (int count = 0; count < 100; count++)
            {
                time.NowMs += random.GetItems(Steps, 1)[0] / random.Next(1, 4);
                if (random.Next(3) == 0) time.OffsetMs += random.GetItems(Steps, 1)[0] * random.Next(-1, 2);
                readings.Add((time.NowMs, time.OffsetMs));

                // A reading counts until the next one, so the last one before the hour counts too.
                int first = Math.Max(0, readings.FindLastIndex(reading => reading.NowMs <= time.NowMs - Hour));
                long[] impliedMs = [.. readings.Skip(first).Select(reading => time.NowMs + reading.OffsetMs)];
                ExpiryTime expected = new(time.WallClockMs, impliedMs.Min(), impliedMs.Max(), time.NowMs);
                Assert.Equal((seed, count, expected), (seed, count, clock.Read(time.WallClockMs)));
            }
        }
    }

    [Fact]
    public void Work_that_began_during_a_jump_is_not_misled_after_it_has_ended()
    {
        SteppedTime time = new();
        ExpiryClock clock = new(time, NullLogger.Instance);

        ExpiryTime now = clock.Read(time.WallClockMs + Steps[^1]);

        Assert.Equal((time.WallClockMs, time.WallClockMs + Steps[^1]), (now.For(Hour), now.For(Hour - 1)));
    }

    [Theory]
    [InlineData(61_000, "forward by 61 s")]
    [InlineData(-Hour, "back by 3600 s")]
    [InlineData(60_000, null)]
    public void A_jump_of_more_than_a_minute_is_logged_once(long jumpMs, string? words)
    {
        SteppedTime time = new();
        using LineLog log = new();
        ExpiryClock clock = new(time, log);

        time.OffsetMs += jumpMs;
        clock.Read(time.WallClockMs);
        time.NowMs += Hour;
        clock.Read(time.WallClockMs);

        if (words is null) Assert.Empty(log.Lines);
        else Assert.Contains(words, Assert.Single(log.Lines));
    }

    [Fact]
    public void A_requested_compaction_names_the_jump_that_the_cleaner_waits_for()
    {
        SteppedTime time = new();
        using TestDirectory directory = new();
        using LogStore store = LogStore.Open(
            new() { Directories = [directory.Path] }, time, NullLogger.Instance, TestFileStores.Open,
            clock: new(time, NullLogger.Instance));
        LogConfig config = TestLog.Config() with { IsCompacted = true, MinCompactionLagMs = 2 * Hour };
        store.Load(_ => config);
        PartitionLog log = store.GetOrCreate(TestLog.Partition, TestLog.TopicId, config);
        log.Append(Keyed.At(time.WallClockMs, "key", "value"), new AppendContext(0, AppendOrigin.Client, time.WallClockMs));
        log.UpdateHighWatermark(log.LogEndOffset);
        Assert.Equal(time.WallClockMs + (2 * Hour), store.CompactSoon(log, 1).RetryAtMs);

        time.OffsetMs += 10 * Hour;
        CompactionRequest waiting = CleanAndAsk();

        Assert.Contains("the clock has jumped forward", waiting.Obstacle);
        Assert.Equal(time.WallClockMs + Hour, waiting.RetryAtMs);
        time.NowMs += Hour;
        Assert.Null(store.CompactSoon(log, 1).Obstacle);
        Assert.True(CleanAndAsk().IsDone);

        CompactionRequest CleanAndAsk()
        {
            for (int round = 0; round < 3; round++) store.CleanNext(new CleanerOptions(), time.WallClockMs);
            return store.CompactSoon(log, 1);
        }
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long NowMs { get; set; }

        public long OffsetMs { get; set; } = TestLog.WallClockMs;

        public long WallClockMs => NowMs + OffsetMs;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => NowMs;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(WallClockMs);
    }
}
