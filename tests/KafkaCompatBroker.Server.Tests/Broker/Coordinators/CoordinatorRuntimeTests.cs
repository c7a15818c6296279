using KafkaCompatBroker.Broker.Coordinators;
using KafkaCompatBroker.Broker.Coordinators.Transactions;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker.Broker.Tests.Coordinators;

public sealed class CoordinatorRuntimeTests : CoordinatorTests
{
    [Fact]
    public async Task There_is_no_coordinator_before_the_topic_exists()
    {
        Start();

        Assert.Equal(ErrorCode.NotCoordinator, (await FetchAsync("g")).Error);
        Assert.Null(Runtime!.PartitionOf("g"));
    }

    [Fact]
    public async Task Partition_of_another_broker_is_not_coordinated_here()
    {
        Images.Publish(Topic(), Partition(Other, epoch: 0));
        Start();

        Assert.Equal(ErrorCode.NotCoordinator, (await FetchAsync("g")).Error);
        Assert.Equal(0, Runtime!.PartitionOf("g"));
    }

    [Fact]
    public async Task Committed_state_is_visible_to_the_next_command()
    {
        await LeadAsync();

        Assert.Equal(5, await CommitAsync("g", 5));
        Assert.Equal(5, await OffsetAsync("g"));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    public async Task Reload_in_a_higher_epoch_gives_the_same_state(CompressionType codec)
    {
        Codec = codec;
        await LeadAsync();
        await CommitAsync("kept", 5);
        await CommitAsync("kept", 6);
        await CommitAsync("gone", 7);
        await SubmitAsync((shard, step, reply) => OffsetsShard.Delete(step, "gone", reply));

        Images.Publish(Partition(Local, epoch: 1));

        Assert.Equal(6, await OffsetAsync("kept"));
        Assert.Equal(-1, await OffsetAsync("gone"));
        Assert.Equal(2, Shards.Count);
    }

    [Fact]
    public async Task Transactional_records_apply_when_their_marker_commits_also_after_a_reload()
    {
        await LeadAsync();
        foreach ((string group, long producerId) in ((string, long)[])[("committed", 1), ("aborted", 2), ("open", 3)])
        {
            await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, group, 9, reply, producerId));
        }

        Assert.Equal(-1, await OffsetAsync("committed"));

        Assert.Equal(ErrorCode.None, await Runtime!.WriteMarkerAsync(0, new TransactionMarker(1, 0, 4, IsCommit: true)));
        Assert.Equal(ErrorCode.None, await Runtime.WriteMarkerAsync(0, new TransactionMarker(2, 0, 4, IsCommit: false)));
        Assert.Equal(9, await OffsetAsync("committed"));
        Images.Publish(Partition(Local, epoch: 1));

        Assert.Equal(9, await OffsetAsync("committed"));
        Assert.Equal(-1, await OffsetAsync("aborted"));
        Assert.Equal(-1, await OffsetAsync("open"));
        Assert.Equal(ErrorCode.None, await Runtime.WriteMarkerAsync(0, new TransactionMarker(3, 0, 4, IsCommit: true)));
        Assert.Equal(9, await OffsetAsync("open"));
    }

    [Fact]
    public async Task Marker_of_an_older_coordinator_is_fenced()
    {
        await LeadAsync();
        await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, "g", 9, reply, producerId: 1));
        await Runtime!.WriteMarkerAsync(0, new TransactionMarker(1, 0, 4, IsCommit: true));

        Assert.Equal(
            ErrorCode.TransactionCoordinatorFenced, await Runtime.WriteMarkerAsync(0, new TransactionMarker(1, 0, 3, IsCommit: true)));
    }

    [Fact]
    public async Task Unknown_records_of_a_newer_broker_are_skipped()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0));
        RecordBatchBuilder builder = new(new RecordBatchOptions());
        builder.Append(1, [127, 0, 1], [0, 0]);
        builder.Append(1, CoordinatorRecords.WriteKey(CoordinatorLog.Group, new OffsetCommitKey { Group = "g", Topic = "t" }),
            CoordinatorRecords.WriteValue(new OffsetCommitValue { Offset = 3, Metadata = "" }, 3));
        Host.Find(TopicId, 0, out Partition? partition);
        Assert.Equal(ErrorCode.None, partition!.AppendOfCoordinator(builder.Build(), 0, Batches.TimestampMs, out _).Error);

        await LeadAsync();

        Assert.Equal(3, await OffsetAsync("g"));
    }

    [Fact]
    public async Task Responses_and_later_reads_wait_for_the_followers()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        await LeadAsync();
        Task<long> commit = CommitAsync("g", 5);
        Task<long> fetch = OffsetAsync("g");
        Assert.False(commit.IsCompleted);
        Assert.False(fetch.IsCompleted);

        Host.Find(TopicId, 0, out Partition? partition);
        partition!.FollowerFetched(new(Other, 1, 0, 1), out _);

        Assert.Equal(5, await commit.WaitAsync(WaitTimeout));
        Assert.Equal(5, await fetch.WaitAsync(WaitTimeout));
    }

    [Fact]
    public async Task Queries_are_served_from_committed_state_while_the_followers_lag()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        await LeadAsync();
        Host.Find(TopicId, 0, out Partition? partition);
        Task<long> first = CommitAsync("g", 5);
        partition!.FollowerFetched(new(Other, 1, 0, 1), out _);
        Assert.Equal(5, await first.WaitAsync(WaitTimeout));
        Task<long> second = CommitAsync("g", 6);

        Assert.Equal(5, await ReadAsync());
        Assert.False(second.IsCompleted);
        partition.FollowerFetched(new(Other, 2, 0, 1), out _);

        Assert.Equal(6, await second.WaitAsync(WaitTimeout));
        Assert.Equal(6, await ReadAsync());

        async Task<long> ReadAsync() => (await Runtime!.ReadAsync<Seen>("g", static (shard, step, reply) =>
            shard.Fetch(step, "g", reply)).WaitAsync(WaitTimeout)).Response!.Offset;
    }

    [Fact]
    public async Task Queries_that_wait_together_share_a_replay_although_the_high_watermark_moves()
    {
        const int Queries = 5;
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        await LeadAsync();
        Host.Find(TopicId, 0, out Partition? partition);
        for (int offset = 0; offset < Queries; offset++) _ = CommitAsync("g", offset);
        await UntilAsync(() => partition!.Log.LogEndOffset == Queries);
        using ManualResetEventSlim areWaiting = new();
        int replays = 0;
        int fetched = 0;
        CommittedReads<OffsetsShard> reads = new(
            new(Options(), (_, _) => Replay(), Timers, TimeProvider.System, Loads: null!, NullLogger.Instance, new(TimeProvider.System)),
            partition!, 0, 0);

        Task[] queries = [.. Enumerable.Range(0, Queries).Select(_ => reads.ReadAsync<Seen>((_, _, _) => Fetch(), Images.Publisher.Image))];
        areWaiting.Set();
        await Task.WhenAll(queries).WaitAsync(WaitTimeout);

        Assert.Equal(1, replays);

        void Fetch() => partition!.FollowerFetched(new(Other, ++fetched, 0, 1), out _);

        OffsetsShard Replay()
        {
            areWaiting.Wait();
            replays++;
            return new();
        }
    }

    [Fact]
    public async Task Commit_timeout_fails_the_request()
    {
        CommitTimeoutMs = 1;
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        await LeadAsync();

        Assert.Equal(
            ErrorCode.CoordinatorNotAvailable, (await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, "g", 5, reply))).Error);
    }

    [Fact]
    public async Task Nothing_is_applied_when_too_few_replicas_are_in_sync()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other), MinInSync(2));
        await LeadAsync();
        Images.Publish(Partition(Local, epoch: 0, partitionEpoch: 1, isr: [Local], Local, Other));

        Assert.Equal(
            ErrorCode.CoordinatorNotAvailable, (await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, "g", 5, reply))).Error);
        Assert.Equal(-1, await OffsetAsync("g"));
    }

    [Fact]
    public async Task Loss_of_leadership_fails_all_pending_requests()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        await LeadAsync();
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));
        Task<ShardResult<Seen>> forgotten = SubmitAsync((_, _, _) => { });
        Task<ShardResult<Seen>> uncommitted = SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, "g", 5, reply));
        Assert.False(kept.IsCompleted || forgotten.IsCompleted || uncommitted.IsCompleted);

        Images.Publish(Partition(Other, epoch: 1, Local, Other));

        Assert.Equal(-2, (await kept.WaitAsync(WaitTimeout)).Response!.Offset);
        Assert.Equal(ErrorCode.NotCoordinator, (await forgotten.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(ErrorCode.NotCoordinator, (await uncommitted.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(ErrorCode.NotCoordinator, (await FetchAsync("g")).Error);
        Assert.Equal(0, Timers.Count);
    }

    [Fact]
    public async Task Deleted_topic_fails_all_pending_requests_and_can_be_recreated()
    {
        await LeadAsync();
        await CommitAsync("g", 5);
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));

        Images.Publish(new RemoveTopicRecord { TopicId = TopicId });
        Assert.Equal(-2, (await kept.WaitAsync(WaitTimeout)).Response!.Offset);
        Assert.Equal(ErrorCode.NotCoordinator, (await FetchAsync("g")).Error);

        Uuid next = new(8, 8);
        Images.Publish(Topic(next), Partition(Local, epoch: 0, partitionEpoch: 0, isr: [Local], [Local], next));
        Assert.Equal(-1, await OffsetAsync("g"));
    }

    [Fact]
    public async Task Shard_ticks_at_its_deadline()
    {
        await LeadAsync();
        await SubmitAsync((shard, step, reply) => shard.TickAt(step, step.NowMs + 1, reply));

        await UntilAsync(() => Shards[0].Ticks > 0);
        Assert.Equal(0, Timers.Count);
    }

    [Fact]
    public async Task Oversized_batch_of_a_request_is_refused_but_that_of_a_tick_is_split()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0), Config("max.message.bytes", "5000"));
        await LeadAsync();
        string longName = new('n', 6_000);
        Assert.Equal(
            ErrorCode.UnknownServerError, (await SubmitAsync((shard, step, reply) => OffsetsShard.Commit(step, longName, 5, reply))).Error);
        Assert.Equal(-1, await OffsetAsync(longName));
        Assert.Contains(Lines, static line => line.Text.Contains("Raise max.message.bytes", StringComparison.Ordinal));

        Shards[0].RecordsOfTick = 100;
        await SubmitAsync((shard, step, reply) => shard.TickAt(step, step.NowMs + 1, reply));

        string last = new string('t', 100) + "-99";
        await UntilAsync(async () => await OffsetAsync(last) == 99);
    }

    [Fact]
    public async Task Shard_that_fails_to_apply_what_is_in_the_log_is_loaded_again()
    {
        await LeadAsync();
        await CommitAsync("g", 5);
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));
        Shards[0].FailingGroup = "h";

        Assert.Equal(
            ErrorCode.UnknownServerError, (await SubmitAsync((_, step, reply) => OffsetsShard.Commit(step, "h", 6, reply))).Error);

        Assert.Equal(ErrorCode.NotCoordinator, (await kept.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(5, await OffsetAsync("g"));
        Assert.Equal(6, await OffsetAsync("h"));
        Assert.Equal(2, Shards.Count);
    }

    [Fact]
    public async Task Failing_command_does_not_affect_other_commands()
    {
        await LeadAsync();
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));
        Task<ShardResult<Seen>> failed = SubmitAsync((_, step, reply) =>
        {
            OffsetsShard.Commit(step, "g", 9, reply);
            throw new InvalidOperationException("broken");
        });

        Assert.Equal(ErrorCode.UnknownServerError, (await failed.WaitAsync(WaitTimeout)).Error);
        Assert.Equal(-1, await OffsetAsync("g"));
        Assert.Equal(5, await CommitAsync("g", 5));
        Assert.False(kept.IsCompleted);
        Assert.Single(Shards);
    }

    [Fact]
    public async Task Tick_whose_records_are_refused_is_retried()
    {
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other), MinInSync(2));
        await LeadAsync();
        Images.Publish(Partition(Local, epoch: 0, partitionEpoch: 1, isr: [Local], Local, Other));
        Shards[0].RecordsOfTick = 1;
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));
        await SubmitAsync((shard, step, reply) => shard.TickAt(step, step.NowMs + 1, reply));
        await UntilAsync(() => Shards[0].Ticks > 0);

        Images.Publish(MinInSync(1));

        string written = new string('t', 100) + "-0";
        await UntilAsync(async () => await OffsetAsync(written) == 0);
        Assert.False(kept.IsCompleted);
        Assert.Single(Shards);
    }

    [Fact]
    public async Task Shard_stays_loaded_when_this_broker_leads_in_a_new_epoch()
    {
        OutlivesEpochs = true;
        Images.Publish(Topic(), Partition(Local, epoch: 0, Local, Other));
        // A request arrives after the partition has seen the new metadata and before the coordinator has.
        Task<long>? between = null;
        Images.Publisher.Subscribe(static _ => { }, (_, _, _) => between ??= Runtime is null ? null : CommitAsync("h", 6));
        await LeadAsync();
        Task<ShardResult<Seen>> kept = SubmitAsync((shard, _, reply) => shard.Keep(reply));
        Task<long> commit = CommitAsync("g", 5);

        Images.Publish(Partition(Local, epoch: 1, Local, Other));
        Task<long> after = CommitAsync("i", 7);
        Host.Find(TopicId, 0, out Partition? partition);
        await UntilAsync(() => partition!.Log.LogEndOffset == 3);
        partition!.FollowerFetched(new(Other, 3, 0, 1), out _);

        Assert.Equal(new long[] { 5, 6, 7 }, await Task.WhenAll(commit, between!, after).WaitAsync(WaitTimeout));
        Assert.False(kept.IsCompleted);
        Assert.Single(Shards);
    }
    [Fact]
    public async Task Commands_from_many_threads_run_one_by_one()
    {
        const int Writers = 8;
        const int Each = 500;
        await LeadAsync();
        int inside = 0;
        int overlaps = 0;

        await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            for (int i = 1; i <= Each; i++)
            {
                await SubmitAsync((shard, step, reply) =>
                {
                    overlaps += Interlocked.Exchange(ref inside, 1);
                    OffsetsShard.Commit(step, $"g{writer}", i, reply);
                    Volatile.Write(ref inside, 0);
                });
            }
        })));

        Assert.Equal(0, overlaps);
        for (int writer = 0; writer < Writers; writer++) Assert.Equal(Each, await OffsetAsync($"g{writer}"));
    }
}
