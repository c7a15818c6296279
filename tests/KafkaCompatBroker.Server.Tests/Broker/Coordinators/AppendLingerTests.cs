using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

/// <summary>What <c>group.coordinator.append.linger.ms</c> does: one batch for the records of several steps.</summary>
public sealed class AppendLingerTests : CoordinatorTests
{
    // Effectively infinite: the batch ends only if something flushes it early.
    private const int LongMs = 3_600_000;
    private const int Adaptive = -1;

    [Fact]
    public async Task Responses_and_later_reads_wait_until_the_batch_is_appended()
    {
        AppendLingerMs = LongMs;
        await LeadAsync();
        Task<long> first = CommitAsync("g", 1);
        Task<long> second = CommitAsync("g", 2);
        Task<long> read = OffsetAsync("g");
        Assert.False(first.IsCompleted || second.IsCompleted || read.IsCompleted);
        Assert.Equal(0, Log.LogEndOffset);

        await CommitOfTransactionAsync();

        Assert.Equal(new long[] { 1, 2, 2 }, await Task.WhenAll(first, second, read).WaitAsync(WaitTimeout));
        Assert.Equal([2, 1], RecordsOfBatches());
    }

    [Fact]
    public async Task A_record_that_a_repair_tool_writes_makes_the_shard_load_its_log_again()
    {
        (AppendLingerMs, OutlivesEpochs) = (LongMs, true);
        await LeadAsync();
        await CommitOfTransactionAsync();
        Task<ShardResult<Seen>> gathered = SubmitAsync((_, step, reply) => OffsetsShard.Delete(step, "gone", reply));
        RecordBatchBuilder foreign = new(new RecordBatchOptions());
        foreign.Append(1, new byte[] { 0, 1, 0, 1, (byte)'u', 0, 1, (byte)'t', 0, 0, 0, 0 }, null);
        Host.Find(TopicId, 0, out var partition);
        Assert.Equal(ErrorCode.None, partition!.Append(foreign.Build(), acks: 1, wallClockMs: 1, allowsZstd: true, out _).Error);

        await Runtime!.WriteMarkerAsync(0, new TransactionMarker(1, 0, 4, IsCommit: true));

        Assert.Equal(ErrorCode.NotCoordinator, (await gathered.WaitAsync(WaitTimeout)).Error);
        await UntilAsync(async () => (await FetchAsync("g")).Error == ErrorCode.None);
        Assert.Equal(2, Shards.Count);
    }

    [Fact]
    public async Task Batch_is_appended_when_its_linger_time_expires()
    {
        AppendLingerMs = 20;
        await LeadAsync();

        Assert.Equal(new long[] { 1, 2 }, await Task.WhenAll(CommitAsync("g", 1), CommitAsync("h", 2)).WaitAsync(WaitTimeout));
        Assert.Equal(2, Log.LogEndOffset);
    }

    [Fact]
    public async Task Commands_that_wait_in_the_mailbox_share_a_batch()
    {
        const int Count = 10;
        AppendLingerMs = Adaptive;
        await LeadAsync();
        using ManualResetEventSlim isFull = new();
        using ManualResetEventSlim isInside = new();
        Task<ShardResult<Seen>> held = Task.Run(() => SubmitAsync((shard, step, reply) =>
        {
            isInside.Set();
            isFull.Wait(WaitTimeout);
            shard.Fetch(step, "g", reply);
        }));
        Assert.True(isInside.Wait(WaitTimeout));

        Task<long>[] commits = [.. Enumerable.Range(1, Count).Select(offset => CommitAsync("g", offset))];
        isFull.Set();

        Assert.Equal(Enumerable.Range(1, Count).Select(offset => (long)offset), await Task.WhenAll(commits).WaitAsync(WaitTimeout));
        Assert.Equal(-1, (await held.WaitAsync(WaitTimeout)).Response!.Offset);
        Assert.Equal([Count], RecordsOfBatches());
        Assert.Equal(Count, await OffsetAsync("g"));
    }

    [Fact]
    public async Task Single_command_is_appended_at_once()
    {
        AppendLingerMs = Adaptive;
        await LeadAsync();

        Task<long> commit = CommitAsync("g", 1);

        Assert.True(commit.IsCompleted);
        Assert.Equal(1, await commit);
        Assert.Equal([1], RecordsOfBatches());
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public async Task Reload_gives_the_same_state(CompressionType codec)
    {
        AppendLingerMs = LongMs;
        Codec = codec;
        await LeadAsync();
        Task<long> kept = CommitAsync("kept", 5);
        Task<long> replaced = CommitAsync("kept", 6);
        Task<ShardResult<Seen>> gone = SubmitAsync((_, step, reply) => OffsetsShard.Delete(step, "gone", reply));
        await CommitOfTransactionAsync();
        await Task.WhenAll(kept, replaced, gone).WaitAsync(WaitTimeout);

        Images.Publish(Partition(Local, epoch: 1));

        Assert.Equal(6, await OffsetAsync("kept"));
        Assert.Equal(-1, await OffsetAsync("gone"));
        Assert.Equal([3, 1], RecordsOfBatches());
    }

    [Fact]
    public async Task Marker_is_appended_after_the_records_of_earlier_commands()
    {
        AppendLingerMs = LongMs;
        await LeadAsync();
        await CommitOfTransactionAsync();
        Task<long> commit = CommitAsync("g", 5);

        Assert.Equal(ErrorCode.None, await Runtime!.WriteMarkerAsync(0, new TransactionMarker(1, 0, 4, IsCommit: true)));

        Assert.Equal(5, await commit.WaitAsync(WaitTimeout));
        Assert.Equal([1, 1, 1], RecordsOfBatches());
    }

    [Fact]
    public async Task Full_batch_is_appended_and_another_one_begun()
    {
        AppendLingerMs = LongMs;
        Images.Publish(Topic(), Partition(Local, epoch: 0), Config("max.message.bytes", "5000"));
        await LeadAsync();
        Task<long>[] commits = [.. Enumerable.Range(0, 4).Select(number => CommitAsync(new string((char)('a' + number), 2_000), number))];

        Assert.Equal(new long[] { 0, 1 }, await Task.WhenAll(commits[..2]).WaitAsync(WaitTimeout));
        Assert.False(commits[2].IsCompleted || commits[3].IsCompleted);
        Assert.Equal(
            ErrorCode.UnknownServerError,
            (await SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, new string('n', 6_000), 5, reply))).Error);
        Assert.Equal(new long[] { 2, 3 }, await Task.WhenAll(commits[2..]).WaitAsync(WaitTimeout));
        Assert.Equal([2, 2], RecordsOfBatches());
    }

    [Fact]
    public async Task All_steps_of_a_batch_that_the_log_refuses_are_rolled_back()
    {
        AppendLingerMs = LongMs;
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other), MinInSync(2));
        await LeadAsync();
        Task<ShardResult<Seen>> commit = SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "g", 5, reply));
        Task<ShardResult<Seen>> read = FetchAsync("g");
        Images.Publish(Partition(Local, epoch: 0, partitionEpoch: 1, isr: [Local], Local, Other));

        Assert.NotEqual(
            ErrorCode.None, (await SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "g", 9, reply, producerId: 1))).Error);

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await commit.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await read.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(-1, await OffsetAsync("g"));
        Assert.Equal(2, Shards.Count);
        Assert.Empty(RecordsOfBatches());
    }

    [Fact]
    public async Task Nothing_is_batched_below_min_ISR()
    {
        AppendLingerMs = LongMs;
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other), MinInSync(2));
        await LeadAsync();
        Images.Publish(Partition(Local, epoch: 0, partitionEpoch: 1, isr: [Local], Local, Other));

        Assert.Equal(
            ErrorCode.CoordinatorNotAvailable, (await SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "g", 5, reply))).Error);
        Assert.Equal(-1, await OffsetAsync("g"));
        Assert.Single(Shards);
    }

    [Fact]
    public async Task Loss_of_leadership_fails_the_requests_in_the_open_batch()
    {
        AppendLingerMs = LongMs;
        await LeadAsync();
        Task<ShardResult<Seen>> commit = SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "g", 5, reply));

        Images.Publish(Partition(Other, epoch: 1, Local, Other));

        Assert.Equal(ErrorCode.NotCoordinator, (await commit.WaitAsync(WaitTimeout)).Error);
        Assert.Empty(RecordsOfBatches());
        Assert.Equal(0, Timers.Count);
    }

    private PartitionLog Log => Host.Find(TopicId, 0, out Partition? partition) == ErrorCode.None
        ? partition!.Log : throw new InvalidOperationException();

    private async Task CommitOfTransactionAsync() =>
        Assert.Equal(
            ErrorCode.None,
            (await SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "open", 9, reply, producerId: 1)).WaitAsync(WaitTimeout))
                .Error);

    private int[] RecordsOfBatches()
    {
        List<int> counts = [];
        LogSlice slice = Log.Read(0, 1_000_000, long.MaxValue, atLeastOneBatch: true);
        ReadOnlySpan<byte> rest = slice.Memory.Span;
        while (RecordBatchView.TryRead(rest, out RecordBatchView batch) == RecordBatchStatus.Ok)
        {
            counts.Add(batch.RecordCount);
            rest = rest[batch.SizeInBytes..];
        }

        slice.Lease.Dispose();
        return [.. counts];
    }
}
