using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>A leader with one append that is blocked on the disk.</summary>
public sealed class HangingAppendTests : IDisposable
{
    private const int Local = 1;
    private const int Other = 2;

    private static readonly TimeSpan HangLimit = TimeSpan.FromSeconds(60);

    private readonly string _directory = Directory.CreateTempSubdirectory("hanging-").FullName;
    private readonly TaskCompletionSource _hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ManualResetEventSlim _diskIsBack = new();
    private readonly LogStore _logs;
    private readonly Partition _partition;

    public HangingAppendTests()
    {
        _logs = LogStore.Open(
            new LogStoreOptions { Directories = [_directory], IsDiskFull = Hang }, TimeProvider.System, NullLogger.Instance);
        TopicPartition name = new("t", 0);
        _partition = new(name, new Uuid(1, 1), Local, _logs.GetOrCreate(name, new Uuid(1, 1), LogConfig.Default));
        Assign(Local, epoch: 0);
    }

    public void Dispose()
    {
        _diskIsBack.Set();
        _logs.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Only_other_writes_wait_for_a_blocked_append()
    {
        Task<AppendOutcome> append = await StartAppendAsync();

        await Task.Run(() =>
        {
            Assert.Equal(0, _partition.View(0, mustLead: true, ReadLimit.LogEnd).EndOffset);
            Assert.True(_partition.Report().IsLeader);
            Assert.Equal(ErrorCode.None, _partition.FollowerFetched(new(Other, 0, 0, 1), out _));
            Assert.Empty(_partition.Log.Producers.Active());
            _partition.MaybeShrinkIsr(0);
            _partition.Configure(LogConfig.Default, 1);
            _partition.Assign(new(Local, 0, PartitionEpoch: 7, [Local, Other], [Local]), 1, 0);
        }).WaitAsync(HangLimit);

        Assert.False(append.IsCompleted);
    }

    [Fact]
    public async Task A_new_leader_epoch_starts_after_the_blocked_append()
    {
        Task<AppendOutcome> append = await StartAppendAsync();

        await Task.Run(() => Assign(Local, epoch: 1)).WaitAsync(HangLimit);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.View(-1, mustLead: true, ReadLimit.LogEnd).Error);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await Task.Run(Append).WaitAsync(HangLimit)).Error);

        _diskIsBack.Set();
        await Task.WhenAll(append, _partition.Assigned);
        Assert.Equal([new EpochStart(0, 0), new EpochStart(1, 1)], _partition.Log.Epochs);
        Assert.Equal(1, Append().BaseOffset);
    }

    [Fact]
    public async Task A_new_follower_fetches_only_after_the_blocked_append_has_ended()
    {
        Task<AppendOutcome> append = await StartAppendAsync();

        await Task.Run(() => Assign(Other, epoch: 1)).WaitAsync(HangLimit);
        LocalFollower copy = new(_partition, Other, 1, new(new ByteRate(windows: 1, windowMs: 1_000), TimeProvider.System));
        Assert.True(copy.IsThrottled);

        _diskIsBack.Set();
        await Task.WhenAll(append, _partition.Assigned);
        Assert.False(copy.IsThrottled);
        Assert.Equal(new FollowerPosition(0, 1, 0), copy.Position);
    }

    private bool Hang()
    {
        _hangs.TrySetResult();
        _diskIsBack.Wait();
        return false;
    }

    private async Task<Task<AppendOutcome>> StartAppendAsync()
    {
        Task<AppendOutcome> append = Task.Run(Append);
        await _hangs.Task;
        _partition.Log.Disk.IsSlow = true;
        return append;
    }

    private AppendOutcome Append() => _partition.Append(Batches.Of("a"), -1, Batches.TimestampMs, allowsZstd: true, out _);

    private void Assign(int leader, int epoch) => _partition.Assign(new(leader, epoch, epoch, [Local, Other], [Local, Other]), 1, 0);
}
