using KafkaCompatBroker.Broker.Tests.Transactions;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeLogDirsResponse;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>Replicas that move to another log directory of their broker, as kafka-reassign-partitions requests.</summary>
public sealed class ReplicaMoveTests : IAsyncLifetime
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private int _produced;

    public async Task InitializeAsync()
    {
        string directories = Directory.CreateTempSubdirectory("moves-").FullName;
        _broker = await TestBroker.StartAsync(new Dictionary<string, string>
        {
            ["log.dirs"] = $"{directories}/one,{directories}/two",
            ["log.segment.bytes"] = "1048576",
            // A throttle that forgets what was copied lets a slow move come to its end.
            ["alter.log.dirs.replication.quota.window.num"] = "3600",
        });
        await _broker.CreateTopicAsync("t");
        _client = await _broker.ConnectAsync();
    }

    public async Task DisposeAsync()
    {
        string directories = Path.GetDirectoryName((await DescribeAsync())[0].LogDir)!;
        _client.Dispose();
        await _broker.DisposeAsync();
        Directory.Delete(directories, recursive: true);
    }

    [Fact]
    public async Task A_replica_moves_while_it_is_written_to_and_keeps_every_record()
    {
        for (int at = 0; at < 50; at++) await ProduceAsync(40_000);
        (DescribeLogDirsResult from, DescribeLogDirsResult to) = await PlacesAsync();
        Assert.Equal(ErrorCode.None, await MoveAsync(to.LogDir));
        while (!await HasMovedAsync(to.LogDir)) await ProduceAsync(10);
        for (int at = 0; at < 5; at++) await ProduceAsync(10);

        Assert.True(Directory.Exists(Path.Combine(to.LogDir, "t-0")));
        Assert.False(Directory.Exists(Path.Combine(from.LogDir, "t-0")));
        Assert.Equal(_produced, await EndOffsetAsync());
        Assert.Equal(_produced, await CountAsync());

        _client.Dispose();
        await _broker.RestartAsync();
        _client = await _broker.ConnectAsync();
        Assert.True(await HasMovedAsync(to.LogDir));
        Assert.Equal(_produced, await CountAsync());
        await ProduceAsync(10);
        Assert.Equal(_produced, await EndOffsetAsync());
    }

    [Fact]
    public async Task A_move_during_the_verification_of_a_transaction_makes_the_producer_retry()
    {
        await ProduceAsync(10);
        await _broker.CreateTopicAsync(TopicName.TransactionState);
        await _client.LoadTransactionsAsync();
        InitProducerIdResponse producer = await _client.InitAsync("x");
        string target = (await PlacesAsync()).To.LogDir;
        using ManualResetEventSlim verifying = new();
        _broker.Server.Supervisor.Injector = point =>
        {
            if (point == "before a write" && Thread.CurrentThread.Name == "replica moves") verifying.Wait(WaitMax);
            if (point != "command of a coordinator") return;
            verifying.Set();
            SpinWait.SpinUntil(() => _broker.Server.Logs!.Find(new("t", 0))!.LogDirectory == target, WaitMax);
        };
        Assert.Equal(ErrorCode.None, await MoveAsync(target));

        Assert.Equal(ErrorCode.NotEnoughReplicas, await _client.ProduceAsync("x", producer, "t", 0, 12, "a"));
        Assert.Equal(ErrorCode.None, await _client.ProduceAsync("x", producer, "t", 0, 12, "a"));
    }

    [Fact]
    public async Task A_slow_move_is_described_survives_a_restart_and_can_be_cancelled()
    {
        for (int at = 0; at < 100; at++) await ProduceAsync(40_000);
        await ThrottleAsync("1000");
        (DescribeLogDirsResult from, DescribeLogDirsResult to) = await PlacesAsync();
        Assert.Equal(ErrorCode.None, await MoveAsync(to.LogDir));
        Assert.True((await FutureAsync(to.LogDir))!.OffsetLag > 0);

        _client.Dispose();
        await _broker.RestartAsync();
        _client = await _broker.ConnectAsync();
        Assert.True((await FutureAsync(to.LogDir))!.OffsetLag > 0);
        Assert.Single(Directory.GetDirectories(to.LogDir, "t-0.*-future"));

        Assert.Equal(ErrorCode.None, await MoveAsync(from.LogDir));
        Assert.Null(await FutureAsync(to.LogDir));
        Assert.Equal(_produced, await CountAsync());
    }

    [Fact]
    public async Task A_future_log_whose_current_log_is_gone_becomes_the_current_log()
    {
        await ProduceAsync(10);
        (DescribeLogDirsResult from, _) = await PlacesAsync();
        _client.Dispose();
        await _broker.Server.StopAsync();
        Directory.Move($"{from.LogDir}/t-0", $"{from.LogDir}/t-0.{Guid.Empty:N}-future");

        await _broker.RunAsync();
        _client = await _broker.ConnectAsync();
        Assert.Empty(Directory.GetDirectories(from.LogDir, "*-future"));
        await UntilAsync(async () => await EndOffsetAsync() == _produced);
    }

    [Fact]
    public async Task A_slow_move_speeds_up_as_soon_as_the_throttle_is_removed()
    {
        for (int at = 0; at < 100; at++) await ProduceAsync(40_000);
        await ThrottleAsync("1");
        (_, DescribeLogDirsResult to) = await PlacesAsync();
        Assert.Equal(ErrorCode.None, await MoveAsync(to.LogDir));
        Assert.False(await HasMovedAsync(to.LogDir));

        await ThrottleAsync("100000000");
        await UntilAsync(() => HasMovedAsync(to.LogDir));

        Assert.Equal(_produced, await CountAsync());
    }

    [Fact]
    public async Task A_replica_that_does_not_exist_yet_is_created_in_the_requested_directory()
    {
        foreach (DescribeLogDirsResult directory in await DescribeAsync())
        {
            string topic = $"in-{Path.GetFileName(directory.LogDir)}";
            Assert.Equal(ErrorCode.UnknownTopicOrPartition, await MoveAsync(directory.LogDir, topic));
            await _broker.CreateTopicAsync(topic);
            Assert.True(Directory.Exists(Path.Combine(directory.LogDir, $"{topic}-0")));
        }

        Assert.Equal(ErrorCode.InvalidTopicException, await MoveAsync((await DescribeAsync())[0].LogDir, new string('n', 249)));
    }

    [Fact]
    public async Task A_cordoned_directory_gets_no_replicas()
    {
        (DescribeLogDirsResult used, DescribeLogDirsResult cordoned) = await PlacesAsync();
        await AlterAsync("cordoned.log.dirs", cordoned.LogDir);
        for (int count = 0; count < 3; count++) await _broker.CreateTopicAsync($"new-{count}");
        Assert.Equal(3, Directory.GetDirectories(used.LogDir, "new-*").Length);
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, await MoveAsync(cordoned.LogDir));
    }

    private async Task<DescribeLogDirsResult[]> DescribeAsync() =>
        (await _client.CallAsync(new DescribeLogDirsRequest { Topics = null }, 4)).Results;

    private async Task<(DescribeLogDirsResult From, DescribeLogDirsResult To)> PlacesAsync()
    {
        DescribeLogDirsResult[] directories = await DescribeAsync();
        Assert.Equal(2, directories.Length);
        return directories[0].Topics.Any(topic => topic.Name == "t") ? (directories[0], directories[1]) : (directories[1], directories[0]);
    }

    private async Task<bool> HasMovedAsync(string directory) =>
        (await ReplicasAsync()).All(replica => replica.Directory == directory && !replica.Replica.IsFutureKey);

    private async Task<DescribeLogDirsPartition?> FutureAsync(string directory) =>
        (await ReplicasAsync()).SingleOrDefault(replica => replica.Directory == directory && replica.Replica.IsFutureKey).Replica;

    private async Task<IEnumerable<(string Directory, DescribeLogDirsPartition Replica)>> ReplicasAsync() =>
        (await DescribeAsync())
            .SelectMany(directory =>
                directory.Topics.Where(topic => topic.Name == "t").Select(topic => (directory.LogDir, topic.Partitions[0])));

    private async Task<ErrorCode> MoveAsync(string directory, string topic = "t") =>
        (await _client.CallAsync(
            new AlterReplicaLogDirsRequest { Dirs = [new() { Path = directory, Topics = [new() { Name = topic, Partitions = [0] }] }] },
            2)).Results[0].Partitions[0].ErrorCode;

    private Task ThrottleAsync(string bytesPerSecond) => AlterAsync("replica.alter.log.dirs.io.max.bytes.per.second", bytesPerSecond);

    private async Task AlterAsync(string name, string value)
    {
        IncrementalAlterConfigsResponse response = await _client.CallAsync(
            ConfigRequests.Alter(ConfigResourceType.Broker, "1", [(name, value)]), 1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    private async Task ProduceAsync(int valueBytes)
    {
        ProduceResponse response = await _client.CallAsync(TestRequests.Produce("t", 0, Batches.Of(new string('v', valueBytes))), 9);
        Assert.Equal(
            (ErrorCode.None, _produced),
            (response.Responses[0].PartitionResponses[0].ErrorCode, response.Responses[0].PartitionResponses[0].BaseOffset));
        _produced++;
    }

    private async Task<long> EndOffsetAsync() =>
        (await _client.CallAsync(
            new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = "t", Partitions = [new() { Timestamp = -1 }] }] },
            5)).Topics[0].Partitions[0].Offset;

    private async Task<int> CountAsync()
    {
        int count = 0;
        using CancellationTokenSource timeout = new(WaitMax);
        while (count < _produced)
        {
            timeout.Token.ThrowIfCancellationRequested();
            FetchResponse response = await _client.CallAsync(
                new FetchRequest
                {
                    MaxBytes = 1 << 20,
                    MinBytes = 1,
                    MaxWaitMs = 500,
                    Topics = [new() { Topic = "t", Partitions = [new() { FetchOffset = count, PartitionMaxBytes = 1 << 20 }] }],
                }, 11);
            ReadOnlyMemory<byte> records = response.Responses[0].Partitions[0].Records ?? default;
            while (Protocol.Records.RecordBatchView.TryRead(records.Span, out var batch) == Protocol.Records.RecordBatchStatus.Ok)
            {
                Assert.Equal((long)count, batch.BaseOffset);
                count += batch.RecordCount;
                records = records[batch.SizeInBytes..];
            }
        }

        return count;
    }
}
