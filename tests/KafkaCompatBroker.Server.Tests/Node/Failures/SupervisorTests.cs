using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node.Tests.Failures;

public sealed class SupervisorTests
{
    [Theory]
    [InlineData("thread")]
    [InlineData("timer")]
    [InlineData("worker")]
    [InlineData("task")]
    [InlineData("repeated work")]
    public async Task A_failure_stops_its_own_node_and_no_other(string kind)
    {
        await using TestBroker node = await TestBroker.StartAsync(), other = await TestBroker.StartAsync();
        InjectedFailure failure = new(kind);
        await node.Server.Supervisor.Enter(() => Workers.Run(Start));
        Assert.Same(failure, await node.Server.Failure.WaitAsync(TimeSpan.FromMinutes(1)));
        await UntilAsync(() => node.Server.IsStopped);
        await other.CreateTopicAsync("t");
        Assert.False(other.Server.Failure.IsCompleted);

        void Throw() => throw failure;

        void Start()
        {
            if (kind == "thread") Supervisor.Current.NewThread(kind, Throw).StartDetached();
            if (kind == "timer") Supervisor.Current.StartTimer(Workers.Time, Throw, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            if (kind == "worker") Workers.Queue(_ => Throw(), kind);
            if (kind == "task") Workers.Run(Throw).StopNodeOnFailure();
            if (kind == "repeated work") new RepeatedWork(static () => true, _ => throw failure, Workers.Time).Start();
        }
    }

    [Fact]
    public async Task A_method_that_has_no_memory_to_store_its_exception_stops_its_node_and_not_the_process()
    {
        await using TestBroker node = await TestBroker.StartAsync();
        InjectedFailure failure = new("continuation");
        await node.Server.Supervisor.Enter(() => Workers.Run(() =>
        {
            TaskCompletionSource awaited = new();
            awaited.Task.WithoutHostPool().UnsafeOnCompleted(() => throw failure);
            awaited.SetResult();
        }));

        Assert.Same(failure, await node.Server.Failure.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_batch_that_always_throws_in_validation_fails_alone()
    {
        await using TestBroker node = await TestBroker.StartAsync();
        await node.CreateTopicAsync("t");
        ThrowAt(node, "validation of a batch");
        for (int attempt = 0; attempt < 5; attempt++) Assert.Null(await TryProduceAsync(node, Batches.Of("refused")));
        node.Server.Supervisor.Injector = null;
        Assert.Equal(0, await TryProduceAsync(node, Batches.Of("taken")));
        Assert.False(node.Server.Failure.IsCompleted);
    }

    [Fact]
    public async Task Nothing_is_acknowledged_behind_a_batch_whose_append_was_interrupted()
    {
        await using TestBroker node = await TestBroker.StartAsync();
        await node.CreateTopicAsync("t");
        ThrowAt(node, "producer state");
        byte[] interrupted = Batches.Idempotent(7, 0, 0, "interrupted");
        Assert.Null(await TryProduceAsync(node, interrupted));
        Assert.Null(await TryProduceAsync(node, Batches.Of("behind")));
        Assert.IsType<InjectedFailure>(node.Server.Supervisor.Failure);

        await node.RestartAsync();
        Assert.Equal(1, await UntilAsync(() => TryProduceAsync(node, Batches.Of("behind")), static offset => offset is not null));
    }

    [Fact]
    public async Task A_deletion_of_records_that_only_the_log_has_seen_stops_the_node()
    {
        await using TestBroker node = await TestBroker.StartAsync();
        await node.CreateTopicAsync("t");
        Assert.Equal(0, await TryProduceAsync(node, Batches.Of("deleted")));
        ThrowAt(node, "start of a leader's log");
        using TestClient client = await node.ConnectAsync();

        DeleteRecordsRequest request = new() { Topics = [new() { Name = "t", Partitions = [new() { Offset = 1 }] }] };
        await Task.WhenAny(client.CallAsync(request, 1));

        Assert.IsType<InjectedFailure>(node.Server.Supervisor.Failure);
    }

    [Fact]
    public async Task A_failed_load_of_a_shard_is_retried_and_the_doctor_names_it_meanwhile()
    {
        await using TestBroker node = await TestBroker.StartAsync(
            new Dictionary<string, string> { ["offsets.topic.num.partitions"] = "1", ["offsets.topic.replication.factor"] = "1" });
        ThrowAt(node, "load of a shard");
        using TestClient client = await node.ConnectAsync();
        await client.CallAsync(new FindCoordinatorRequest { Key = "g" }, 2);
        await UntilAsync(IsNamedAsync);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, await FetchOffsetsAsync());

        node.Server.Supervisor.Injector = null;
        await UntilAsync(FetchOffsetsAsync, static error => error == ErrorCode.None);
        Assert.False(await IsNamedAsync());

        async Task<bool> IsNamedAsync() => (await client.CallAsync(new DescribeFindingsRequest(), 0)).Findings
            .Any(static finding => finding.Kind == "failingWork" && finding.Details[0].Contains("load of __consumer_offsets-0"));

        async Task<ErrorCode> FetchOffsetsAsync() => (await client.CallAsync(new OffsetFetchRequest { GroupId = "g" }, 5)).ErrorCode;
    }

    [Fact]
    public async Task A_loading_coordinator_tells_a_member_that_syncs_to_join_again()
    {
        await using TestBroker node = await TestBroker.StartAsync(
            new Dictionary<string, string> { ["offsets.topic.num.partitions"] = "1", ["offsets.topic.replication.factor"] = "1" });
        ThrowAt(node, "load of a shard");
        using TestClient client = await node.ConnectAsync();
        await client.CallAsync(new FindCoordinatorRequest { Key = "g" }, 2);
        await UntilAsync(
            () => client.CallAsync(new OffsetFetchRequest { GroupId = "g" }, 5),
            static response => response.ErrorCode == ErrorCode.CoordinatorLoadInProgress);

        SyncGroupRequest sync = new() { GroupId = "g", MemberId = "m", GenerationId = 1, ProtocolType = "consumer", ProtocolName = "p" };
        for (short version = 0; version <= 5; version++)
        {
            Assert.Equal(ErrorCode.RebalanceInProgress, (await client.CallAsync(sync, version)).ErrorCode);
        }
    }

    private static void ThrowAt(TestBroker node, string wanted) => node.Server.Supervisor.Injector = point =>
    {
        if (point == wanted) throw new InjectedFailure(point);
    };

    private static async Task<long?> TryProduceAsync(TestBroker node, byte[] batch)
    {
        try
        {
            using TestClient client = await node.ConnectAsync();
            ProduceResponse response = await client.CallAsync(TestRequests.Produce("t", 0, batch), 9);
            return response.Responses[0].PartitionResponses[0] is { ErrorCode: ErrorCode.None } result ? result.BaseOffset : null;
        }
        catch (Exception cause) when (cause is IOException or System.Net.Sockets.SocketException)
        {
            return null;
        }
    }
}
