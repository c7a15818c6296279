using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class ProducerEvictionTests : IDisposable
{
    private const int EntriesMax = 100;
    private const long OldMs = 3_600_000;
    private const long ExpiredMs = 48 * OldMs;

    private readonly TestDirectory _home = TestDirectory.InMemory();
    private readonly FakeTimeProvider _time = new();
    private LogStore _store;
    private int _otherEntries;

    public ProducerEvictionTests() => _store = Open();

    private long WallClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    private PartitionLog Log => _store.GetOrCreate(new("topic", 0), TestLog.TopicId, new LogConfig());

    public void Dispose()
    {
        _store.Dispose();
        _home.Dispose();
    }

    [Fact]
    public void A_restart_keeps_all_producers_that_a_leader_has_admitted_whatever_their_timestamps()
    {
        Copy(0, 150, OldMs);
        _store.Dispose();
        _store = Open();
        Pass(minutes: 1);
        Assert.Equal(150, Known().Length);
    }

    [Fact]
    public void Verifications_that_lead_to_no_append_do_not_pile_up()
    {
        VerificationGuard?[] guards = [.. Enumerable.Range(0, 1_000).Select(Begin)];
        Assert.Same(guards[^1], Begin(999));
        Assert.NotSame(guards[0], Begin(0));

        VerificationGuard? Begin(int id) => Log.Producers.BeginVerification(id, 0, 0, startsAtZero: false, WallClockMs + id);
    }

    [Fact]
    public void The_longest_idle_are_forgotten_only_when_memory_is_short_and_not_within_a_transaction()
    {
        Copy(0, 1, isTransactional: true);
        Copy(1, 30);
        Pass(minutes: 120);
        Copy(30, 60);
        Pass(minutes: 20);
        Assert.Equal(60, _store.Producers.Count);

        Copy(60, 90);
        Pass(minutes: 1);

        Assert.Equal([0, .. Enumerable.Range(30, 60)], Known());
        Assert.Equal((61, 29), (_store.Producers.Count, _store.Producers.ForgottenCount));
    }

    [Fact]
    public void Idle_producers_make_room_for_other_kinds_of_state()
    {
        Copy(0, 10);
        Pass(minutes: 1);
        Pass(minutes: 20);
        Assert.Equal(10, Known().Length);

        _otherEntries = 70;
        Pass(minutes: 1);
        Assert.Empty(Known());
    }

    [Fact]
    public void A_follower_keeps_producers_for_fifteen_minutes_whatever_their_number_and_timestamps()
    {
        Copy(0, 300, OldMs);
        Pass(minutes: 15);
        Assert.Equal(300, Known().Length);

        Pass(minutes: 1);
        Assert.Empty(Known());
    }

    [Fact]
    public void Recent_producers_go_only_when_the_node_could_not_hold_them_and_the_newest_stay()
    {
        _otherEntries = 700;
        Copy(0, 300);
        Assert.Equal(300, Known().Length);

        Copy(300, 1_000);

        Assert.InRange(Known().Length, 64, 128);
        Assert.Equal(Enumerable.Range(936, 64), Known()[^64..]);
        Assert.All(Enumerable.Range(0, 1_000), id => Assert.NotEqual(Log.Producers.Knows(id), Log.Producers.MayHaveDropped(id)));
        Pass(16);
        Assert.False(Log.Producers.MayHaveDropped(0));
    }

    [Fact]
    public void The_retry_of_a_dropped_producer_waits_and_is_recognized_after_a_restart_with_more_memory()
    {
        Copy(0, 800);
        _otherEntries = 700;
        _store.ForgetIdleProducers();
        byte[] retry = Batches.Produced(7, 0, 0, timestampMs: WallClockMs);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Log.Append(retry, new(0, AppendOrigin.Client, WallClockMs)).Error);

        _otherEntries = 0;
        _store.Close(clean: true);
        _store = Open();

        Assert.Equal((7, 800), (Log.Append(retry, new(0, AppendOrigin.Client, WallClockMs)).BaseOffset, Log.LogEndOffset));
    }

    [Fact]
    public void A_takeover_drops_producers_of_the_largest_log_only()
    {
        PartitionLog small = _store.GetOrCreate(new("topic", 1), TestLog.TopicId, new LogConfig());
        for (int id = 0; id < 40; id++)
        {
            small.AppendFromLeader(Batches.Assigned(Batches.Produced(5_000 + id, 0, 0, timestampMs: WallClockMs), id, 0), WallClockMs);
        }

        Copy(0, 800);

        _otherEntries = 700;
        _store.ForgetIdleProducers();

        Assert.Equal(Enumerable.Range(750, 50), Known());
        Assert.Equal(40, small.Producers.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replay_or_a_catch_up_drops_old_producers_but_none_that_wrote_after_a_recent_one(bool isReplay)
    {
        if (!isReplay) Log.Producers.CatchUpTo(1_000);
        Copy(0, 800, OldMs);
        Copy(800, 801);
        Copy(801, 1_000, OldMs);
        if (isReplay)
        {
            _store.Dispose();
            _store = Open();
        }

        Assert.Equal(Enumerable.Range(800, 200), Known());
    }

    [Fact]
    public void The_last_producers_of_a_log_are_not_judged_by_their_timestamps()
    {
        Log.Producers.CatchUpTo(176);
        Copy(0, 176, OldMs);
        Pass(minutes: 1);

        Assert.Equal(Enumerable.Range(176 - IdleProducers.NewestKept, IdleProducers.NewestKept), Known());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Replayed_or_copied_producers_expire_at_once_when_memory_is_short(bool isReplay)
    {
        if (!isReplay) Log.Producers.CatchUpTo(1_000);
        Copy(0, 1, ExpiredMs, isTransactional: true);
        Copy(1, 100, ExpiredMs);
        Copy(100, 160, OldMs);
        if (isReplay)
        {
            _store.Dispose();
            _store = Open();
        }

        Pass(minutes: 0);

        Assert.Equal([0, .. Enumerable.Range(96, 64)], Known());
        Assert.Equal(0, _store.Producers.ForgottenCount);
    }

    [Fact]
    public void Copied_producers_expire_no_sooner_than_their_log_says_and_not_while_there_is_room()
    {
        Log.Producers.CatchUpTo(1_000);
        Copy(0, 70, ExpiredMs);
        Pass(minutes: 1);
        Assert.Equal(70, Known().Length);

        Log.Config = new LogConfig { ProducerExpirationMs = 2 * ExpiredMs };
        _otherEntries = 90;
        Pass(minutes: 1);
        Assert.Equal(70, Known().Length);
    }

    [Fact]
    public void A_fast_catch_up_does_not_wait_for_the_next_round()
    {
        Log.Producers.CatchUpTo(1_000);
        Copy(0, 80, ExpiredMs);
        Pass(minutes: 0);
        Copy(80, 170, ExpiredMs);
        Pass(minutes: 0);

        Assert.InRange(Known().Length, IdleProducers.NewestKept, EntriesMax * 3 / 4);
    }

    [Theory]
    [InlineData("they were not copied late")]
    [InlineData("one with a right clock wrote before them")]
    [InlineData("one that was not copied late wrote before them")]
    [InlineData("they take turns with the last producers")]
    public void Producers_with_expired_timestamps_stay_if_they_are_known_to_be_active(string evidence)
    {
        if (evidence == "one that was not copied late wrote before them") Copy(0, 1, ExpiredMs);
        if (evidence != "they were not copied late") Log.Producers.CatchUpTo(1_000);
        if (evidence == "one with a right clock wrote before them") Copy(0, 1);
        Copy((int)Log.LogEndOffset, 150, ExpiredMs);
        if (evidence == "they take turns with the last producers") WriteInTurns(150);

        Pass(minutes: 1);

        Assert.Equal(150, Known().Length);
    }

    [Fact]
    public void A_log_with_few_producers_keeps_them_if_expiry_in_another_makes_room()
    {
        PartitionLog small = _store.GetOrCreate(new("topic", 1), TestLog.TopicId, new LogConfig());
        small.Producers.CatchUpTo(1_000);
        for (int id = 0; id < 30; id++)
        {
            small.AppendFromLeader(
                Batches.Assigned(Batches.Produced(5_000 + id, 0, 0, timestampMs: WallClockMs - ExpiredMs), id, 0), WallClockMs);
        }

        Log.Producers.CatchUpTo(1_000);
        Copy(0, 130, ExpiredMs);
        Pass(minutes: 1);

        Assert.Equal((30, 32), (small.Producers.Count, Known().Length));
    }

    [Fact]
    public void Producers_stop_counting_when_they_are_truncated_or_expire_or_their_log_is_closed()
    {
        Copy(0, 50);
        Pass(minutes: 1);
        Log.TruncateTo(20, WallClockMs);
        Assert.Equal(20, _store.Producers.Count);

        Pass(minutes: 25 * 60);
        Copy(20, 25);
        Assert.Equal(5, _store.Producers.Count);

        Log.Dispose();
        Assert.Equal((0, 0), (_store.Producers.Count, _store.Producers.ForgottenCount));
    }

    private int[] Known()
    {
        int[] known = [.. Enumerable.Range(0, 1_000).Where(id => Log.Producers.Knows(id))];
        Assert.Equal(known, Enumerable.Range(0, 1_000).Where(id => _store.Producers.Knows(id)));
        return known;
    }

    // Each producer writes one record, at the offset of its id.
    private void Copy(int first, int end, long ageMs = 0, bool isTransactional = false)
    {
        for (int id = first; id < end; id++)
        {
            byte[] batch = Batches.Produced(id, 0, 0, transactional: isTransactional, timestampMs: WallClockMs - ageMs);
            Assert.Equal(ErrorCode.None, Log.AppendFromLeader(Batches.Assigned(batch, id, 0), WallClockMs).Error);
        }
    }

    private void WriteInTurns(int producers)
    {
        for (int turn = 0; turn < 2 * producers; turn++)
        {
            byte[] batch = Batches.Produced(turn % producers, 0, 1 + (turn / producers), timestampMs: WallClockMs - ExpiredMs);
            Assert.Equal(ErrorCode.None, Log.AppendFromLeader(Batches.Assigned(batch, Log.LogEndOffset, 0), WallClockMs).Error);
        }
    }

    private void Pass(int minutes)
    {
        _time.Advance(TimeSpan.FromMinutes(minutes));
        _store.Tick(WallClockMs);
    }

    private LogStore Open()
    {
        LogStore store = LogStore.Open(new() { Directories = [_home.Path] }, _time, NullLogger.Instance);
        store.Producers.Pool = new Pool(() => store.Producers.Count + _otherEntries);
        store.Load(static _ => new LogConfig());
        return store;
    }

    private sealed class Pool(Func<long> countEntries) : IStatePool
    {
        public long Bytes => EntriesMax * ProducerMemory.EntryBytes;

        public long UsedBytes => countEntries() * ProducerMemory.EntryBytes;

        public long NeededBytes => UsedBytes;

        public long CeilingBytes => Bytes / 4 * 7;

        public long OverflowBytes => 10 * Bytes;
    }
}
