using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage.Disks;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.ProducerState;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Two log directories, and a clock that moves only with the ticks and the syncs of segments.</summary>
public sealed class SoleReplicaSyncsTests : TimeProvider, IDisposable
{
    private readonly TestDirectory _first = new(), _second = new();
    private readonly Queue<Action> _posted = new();
    private readonly List<string> _synced = [];
    private readonly LogStore _store;
    private long _nowMs;
    private long _syncMs = 1;
    private Action? _duringSync;

    public SoleReplicaSyncsTests() => _store = LogStore.Open(
        new LogStoreOptions { Directories = [_first.Path, _second.Path], SyncsSoleReplicas = true }, this, NullLogger.Instance,
        path => new FaultyFileStore(path) { BeforeSync = NoteSync }, _ => new QueueLane(_posted));

    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => _nowMs;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(TestLog.WallClockMs);

    public void Dispose()
    {
        _store.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public void Records_are_durable_a_second_later_and_an_idle_log_is_left_alone()
    {
        PartitionLog log = Create("orders");
        for (int second = 1; second <= 5; second++)
        {
            Append(log);
            Assert.Equal(second - 1, log.RecoveryPoint);
            Tick();
            Assert.Equal(second, log.RecoveryPoint);
        }

        _nowMs += 60_000;
        _store.Tick(TestLog.WallClockMs);
        Assert.Empty(_posted);
    }

    [Fact]
    public void Other_replicas_and_flush_settings_keep_a_log_out_of_the_passes()
    {
        PartitionLog replicated = Create("replicated");
        replicated.IsSoleReplica = false;
        Append(replicated);
        Append(Create("by-time", config: TestLog.Config() with { FlushMs = 60_000 }));
        Append(Create("by-count", config: TestLog.Config() with { FlushMessages = 1_000 }));
        Tick();
        Assert.Empty(_synced);

        replicated.IsSoleReplica = true;
        Tick();
        Assert.Equal(["replicated"], _synced);
    }

    [Fact]
    public void The_logs_of_coordinators_follow_the_topics_of_all_directories()
    {
        Append(Create(TopicName.GroupMetadata));
        Append(Create(TopicName.TransactionState, directory: 1));
        Append(Create("orders"));
        Append(Create("payments", directory: 1));
        Tick();

        Assert.Equal(["orders", "payments", TopicName.GroupMetadata, TopicName.TransactionState], _synced);
    }

    [Fact]
    public void A_topic_with_a_flush_setting_is_synced_only_before_commits_and_holds_none_back()
    {
        LogConfig loose = TestLog.Config() with { FlushMessages = 1_000 };
        Array.ForEach([Create("loose", config: loose), Create(TopicName.TransactionState, config: loose)], Append);
        Tick();
        Assert.Empty(_synced);

        Append(Create(TopicName.GroupMetadata));
        Tick();
        Assert.Equal(["loose", TopicName.GroupMetadata], _synced);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_are_synced_again_only_if_a_commit_has_arrived_during_the_pass(bool commits)
    {
        PartitionLog orders = Create("orders"), offsets = Create(TopicName.GroupMetadata);
        Array.ForEach([orders, offsets], Append);
        _duringSync = () => Array.ForEach<PartitionLog>(commits ? [orders, offsets] : [orders], Append);
        Tick();

        Assert.Equal(commits ? (2, 2) : (1, 1), (orders.RecoveryPoint, offsets.RecoveryPoint));
    }

    [Fact]
    public void A_record_that_arrives_during_a_sync_is_in_the_next_pass()
    {
        PartitionLog log = Create("orders");
        Append(log);
        _duringSync = () => Append(log);
        Tick();
        Assert.Equal((1, 2), (log.RecoveryPoint, log.LogEndOffset));

        Tick();
        Assert.Equal(2, log.RecoveryPoint);
    }

    [Theory]
    [InlineData(3, 5)]
    [InlineData(20, 5)]
    [InlineData(1, 400)]
    [InlineData(20, 100)]
    public void The_syncs_take_a_fiftieth_of_the_time_and_reach_every_log(int count, int syncMs)
    {
        PartitionLog[] logs = [.. Enumerable.Range(0, count).Select(number => Create($"topic{number}"))];
        _syncMs = syncMs;
        for (int second = 0; second < 130; second++)
        {
            Array.ForEach(logs, Append);
            (int earlier, long beganMs) = (_synced.Count, _nowMs + 1_000);
            Tick();

            // A pass begins only when all earlier ones have been paid for, with the ten seconds saved at the start.
            if (_synced.Count > earlier) Assert.InRange(earlier * syncMs * 50, 0, beganMs + 10_000);
        }

        Assert.InRange(_synced.Count * syncMs, _nowMs / 100, ((_nowMs + 10_000) / 50) + 600);
        Assert.All(logs, static log => Assert.True(log.RecoveryPoint > 0));
    }

    [Fact]
    public void One_slow_sync_does_not_widen_the_window()
    {
        PartitionLog log = Create("orders");
        foreach (int syncMs in (int[])[1, 150, 1, 1])
        {
            _syncMs = syncMs;
            Append(log);
            Tick();
            Assert.Equal(log.LogEndOffset, log.RecoveryPoint);
        }
    }

    [Theory]
    [InlineData(15, 15)]
    [InlineData(17, 0)]
    public void A_pass_waits_until_the_logs_grow_by_at_most_16_MB_a_second(int megabytes, int synced)
    {
        PartitionLog log = Create("orders");
        byte[] batch = Batches.Of(new string('x', 1_000_000));
        for (int count = 0; count < megabytes; count++) log.Append(batch, new AppendContext(0, AppendOrigin.Client, TestLog.WallClockMs));
        Tick();
        Assert.Equal(synced, log.RecoveryPoint);

        Tick();
        Assert.Equal(megabytes, log.RecoveryPoint);
    }

    [Fact]
    public void A_pass_that_ends_before_the_last_topic_leaves_the_commits_alone()
    {
        _syncMs = 400;
        Array.ForEach([TopicName.GroupMetadata, "a", "b", "c"], topic => Append(Create(topic)));
        Tick();
        Assert.Equal(["a", "b"], _synced);

        Tick(afterMs: 60_000);
        Assert.Equal(["a", "b", "c", TopicName.GroupMetadata], _synced);
    }

    [Fact]
    public void On_a_full_disk_every_segment_and_its_name_are_still_synced_before_the_commits()
    {
        PartitionLog orders = Create("orders", config: TestLog.Config() with { SegmentBytes = 100 });
        Array.ForEach([orders, orders, orders, Create(TopicName.GroupMetadata, directory: 1)], Append);
        var disk = (FaultyFileStore)_store.Directories[0].Store;
        List<string> beforeCommits = [];
        disk.IsFull = true;
        disk.BeforeSync = path => beforeCommits.AddRange(_synced.Count == 0 ? [path] : []);
        Tick();

        string[] segments = Directory.GetFiles(orders.DirectoryPath, "*.log");
        Assert.Equal(3, segments.Length);
        Assert.Empty(segments.Append(orders.DirectoryPath).Except(beforeCommits));
        Assert.Equal([TopicName.GroupMetadata], _synced);
        Assert.Equal((0, false), (orders.RecoveryPoint, orders.IsOffline));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_directory_that_hangs_holds_back_the_passes_until_it_has_failed(bool fails)
    {
        PartitionLog hanging = Create("hanging");
        Array.ForEach([hanging, Create("healthy", directory: 1), Create(TopicName.GroupMetadata, directory: 1)], Append);
        string[] whileItHangs = [];
        _duringSync = () =>
        {
            if (fails) hanging.Environment.Fence("flush", new IOException("The disk does not respond."));
            Tick(afterMs: 150_000);
            whileItHangs = [.. _synced];
        };
        Tick();
        Tick(afterMs: 150_000);

        string[] all = ["hanging", "healthy", TopicName.GroupMetadata];
        Assert.Equal(fails ? all : ["hanging"], whileItHangs);
        Assert.Equal(all, _synced);
    }

    private static void Append(PartitionLog log) =>
        Assert.Equal(ErrorCode.None, log.Append(Batches.Of("a"), new AppendContext(0, AppendOrigin.Client, TestLog.WallClockMs)).Error);

    private PartitionLog Create(string topic, int directory = 0, LogConfig? config = null)
    {
        PartitionLog log = _store.GetOrCreate(new(topic, 0), TestLog.TopicId, config ?? TestLog.Config(), _store.Directories[directory]);
        log.IsSoleReplica = true;
        return log;
    }

    private void Tick(long afterMs = 1_000)
    {
        _nowMs += afterMs;
        _store.Tick(TestLog.WallClockMs);
        while (_posted.TryDequeue(out Action? work)) work();
    }

    private void NoteSync(string path)
    {
        if (!path.EndsWith(SegmentName.LogSuffix, StringComparison.Ordinal)) return;
        _synced.Add(Path.GetFileName(Path.GetDirectoryName(path))![..^"-0".Length]);
        _nowMs += _syncMs;
        Interlocked.Exchange(ref _duringSync, null)?.Invoke();
    }

    private sealed class QueueLane(Queue<Action> posted) : IStorageLane
    {
        public void Post(Action work) => posted.Enqueue(work);

        public void Start(Action work) => work();
    }
}
