using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Partitions with flush.messages=1 on a disk whose syncs end when the test lets them.</summary>
public sealed class GroupCommitTests : IDisposable
{
    private const int Local = 1;
    private const int Other = 2;

    private readonly string _directory = Directory.CreateTempSubdirectory("group-commit-").FullName;
    private readonly SemaphoreSlim _mayEnd = new(0);
    private readonly TimerQueue _timers = new(TimeProvider.System);
    private readonly FaultyFileStore _disk;
    private readonly LogStore _logs;
    private int _syncsBegun;

    public GroupCommitTests()
    {
        _disk = new FaultyFileStore(_directory)
        {
            DuringFlush = () =>
            {
                Interlocked.Increment(ref _syncsBegun);
                _mayEnd.Wait();
            },
        };
        _logs = LogStore.Open(new LogStoreOptions { Directories = [_directory] }, TimeProvider.System, NullLogger.Instance, _ => _disk);
    }

    public void Dispose()
    {
        _mayEnd.Release(1_000);
        _timers.Dispose();
        _logs.Dispose();
        _mayEnd.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Appends_that_come_during_a_sync_share_the_next_one()
    {
        Partition partition = Open("t", Local, [Local]);
        Task<ErrorCode> first = Append(partition).Sync!;
        await UntilAsync(() => _syncsBegun == 1);
        Task<ErrorCode>[] later = [.. Enumerable.Range(0, 20).Select(_ => Append(partition).Sync!)];
        Assert.Equal(0, partition.HighWatermark);

        _mayEnd.Release();
        Assert.Equal(ErrorCode.None, await first);
        Assert.Equal(1, partition.HighWatermark);
        Assert.DoesNotContain(later, static sync => sync.IsCompleted);

        _mayEnd.Release();
        Assert.All(await Task.WhenAll(later), static error => Assert.Equal(ErrorCode.None, error));
        Assert.Equal((21, 21, 2), (partition.HighWatermark, partition.Log.RecoveryPoint, _syncsBegun));
    }

    [Fact]
    public async Task More_partitions_sync_concurrently_than_there_are_processors()
    {
        int count = Math.Min(Environment.ProcessorCount + 14, 64);
        foreach (int number in Enumerable.Range(0, count)) Append(Open($"t{number}", Local, [Local]));

        await UntilAsync(() => _syncsBegun == count);
    }

    [Fact]
    public async Task A_follower_fetches_while_the_leader_syncs_and_the_acknowledgement_waits_for_both()
    {
        Partition partition = Open("t", Local, [Local, Other]);
        Append(partition);
        (Task acknowledged, ProduceResponse.PartitionProduceResponse response) = Acknowledge(partition);

        Assert.Equal(1, partition.View(0, mustLead: true, ReadLimit.LogEnd, Other).EndOffset);
        partition.FollowerFetched(new(Other, Offset: 1, 0, 1), out long highWatermark);
        Assert.Equal(0, highWatermark);
        Assert.False(acknowledged.IsCompleted);

        _mayEnd.Release();
        await acknowledged;
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }

    [Fact]
    public async Task A_follower_does_not_fetch_or_commit_as_a_new_leader_before_its_sync()
    {
        Partition partition = Open("t", Other, [Local, Other]);
        LocalFollower copy = new(partition, Other, 0, new(new ByteRate(windows: 1, windowMs: 1_000), TimeProvider.System));
        Assert.Equal(ErrorCode.None, copy.Append(new() { Records = Batches.Of("a") }, Batches.TimestampMs, out _));
        Assert.True(copy.IsThrottled);
        partition.Assign(new(Local, 1, 1, [Local, Other], [Local]), 1, 0);
        Assert.Equal(0, partition.HighWatermark);

        _mayEnd.Release();
        await partition.Synced;
        Assert.Equal((false, 1), (copy.IsThrottled, partition.HighWatermark));
    }

    [Fact]
    public async Task A_sync_that_finds_the_disk_full_acknowledges_nothing_and_is_retried()
    {
        Partition partition = Open("t", Local, [Local]);
        PartitionView appended = Append(partition);
        (Task acknowledged, ProduceResponse.PartitionProduceResponse response) = Acknowledge(partition);
        await UntilAsync(() => _syncsBegun == 1);

        // The file of leader epochs is written after the segment is synced.
        _disk.IsFull = true;
        _mayEnd.Release(10);
        await acknowledged;
        Assert.Equal(ErrorCode.KafkaStorageError, await appended.Sync!);
        Assert.Equal((ErrorCode.KafkaStorageError, 0), (response.ErrorCode, partition.HighWatermark));

        _disk.IsFull = false;
        partition.MaybeShrinkIsr(0);
        await UntilAsync(() => partition.HighWatermark == 1);
    }

    private static PartitionView Append(Partition partition)
    {
        AppendOutcome outcome = partition.Append(Batches.Of("a"), -1, Batches.TimestampMs, allowsZstd: true, out PartitionView after);
        Assert.Equal(ErrorCode.None, outcome.Error);
        return after;
    }

    private (Task, ProduceResponse.PartitionProduceResponse) Acknowledge(Partition partition)
    {
        ProduceResponse.PartitionProduceResponse response = new();
        WaitingProduce pending = new(_timers);
        pending.Add(partition, leaderEpoch: 0, requiredOffset: 1, response);
        return (pending.WaitAsync(600_000).AsTask(), response);
    }

    private Partition Open(string topic, int leader, int[] replicas)
    {
        TopicPartition name = new(topic, 0);
        PartitionLog log = _logs.GetOrCreate(name, new Uuid(1, 1), LogConfig.Default with { FlushMessages = 1 });
        Partition partition = new(name, log.TopicId, Local, log);
        partition.Assign(new(leader, 0, 0, replicas, replicas), 1, 0);
        return partition;
    }
}
