using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Coordinators.SharedPartitions.Delivery.AcknowledgeType;

namespace KafkaCompatBroker.Broker.Tests.Transactions;

/// <summary>A node whose logs have lost different parts of their ends. It accepts clients only after it has reconciled them.</summary>
public sealed class PowerFailureTests : IAsyncLifetime
{
    private const string Coordinator = TopicName.TransactionState;

    private readonly LineLog _log = new();
    private readonly Dictionary<string, long> _syncedBytes = [];
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private Uuid _topic;

    private string Data => Path.Combine(_broker.Directory, "data");

    private bool HasReconciled => _log.Lines.Any(line => line.Contains("Reconciling", StringComparison.Ordinal));

    public async Task InitializeAsync()
    {
        // The records have old timestamps, so a marker would otherwise begin a new segment.
        Dictionary<string, string> properties = new() { ["log.roll.ms"] = $"{long.MaxValue}" };
        foreach (string topic in (string[])["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"])
        {
            properties[$"{topic}.num.partitions"] = properties[$"{topic}.replication.factor"] = "1";
        }

        _broker = await TestBroker.StartAsync(properties, _log);
        _topic = await _broker.CreateTopicAsync("t");
        _client = await _broker.ConnectAsync();
        await _client.LoadTransactionsAsync();
        await _client.LoadGroupsAsync();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Records_whose_transaction_the_coordinator_has_lost_are_aborted_and_their_producer_is_fenced()
    {
        InitProducerIdResponse producer = await _client.InitAsync("x");
        SyncNow(Coordinator);
        await WriteAsync(producer, version: 12, sequence: 0);

        await CutPowerAsync();

        Assert.Equal(0, Assert.Single(await _client.UntilStableAsync("t", 2)).FirstOffset);
        Assert.Equal(ErrorCode.ProducerFenced, (await _client.EndAsync("x", producer, true, 5)).ErrorCode);
        Assert.Contains(_log.Lines, line => line.Contains("in t-0, from offset 0 to 0", StringComparison.Ordinal));
        Assert.Empty(Directory.GetFiles(Data, "*-pending"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lost_marker_is_written_again_with_the_outcome_that_the_coordinator_has(bool isCommit)
    {
        InitProducerIdResponse producer = await _client.InitAsync("x");
        await WriteAsync(producer, version: 12, sequence: 0);
        SyncNow("t");
        producer.ProducerEpoch = (await _client.EndAsync("x", producer, isCommit, 5)).ProducerEpoch;
        await _client.UntilMarkedAsync("x");

        await CutPowerAsync();

        Assert.Equal(isCommit ? 0 : 1, (await _client.UntilStableAsync("t", 2)).Length);
        await WriteAsync(producer, version: 12, sequence: 0);
    }

    [Fact]
    public async Task A_prepared_commit_of_the_older_protocol_does_not_commit_the_records_of_the_next_transaction()
    {
        InitProducerIdResponse producer = await _client.InitAsync("x");
        await WriteAsync(producer, version: 9, sequence: 0);

        // The decision is told from the start by its timestamp, and is the last record when the marker is about to be written.
        long startedMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await UntilAsync(() => Task.FromResult(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()), nowMs => nowMs > startedMs);
        long beforeBytes = Segment(Coordinator).Length;
        _broker.Server.Supervisor.Injector = _ =>
        {
            if (Segment(Coordinator).Length is var bytes && bytes > beforeBytes) _syncedBytes.TryAdd(Coordinator, bytes);
        };
        await _client.EndAsync("x", producer, true, 3);
        await _client.UntilMarkedAsync("x");
        _broker.Server.Supervisor.Injector = null;
        await WriteAsync(producer, version: 9, sequence: 1);

        await CutPowerAsync();

        Assert.Equal(2, Assert.Single(await _client.UntilStableAsync("t", 4)).FirstOffset);
    }

    [LinuxFact("only Linux can tell a power failure from a kill")]
    public async Task A_commit_fails_if_its_records_may_be_lost_unless_all_its_logs_are_fsynced()
    {
        await _broker.CreateTopicAsync("synced", 1, ("flush.messages", "1"));
        await _client.CallAsync(ConfigRequests.Alter(ConfigResourceType.Topic, Coordinator, [("flush.messages", "1")]), 1);
        InitProducerIdResponse producer = await _client.InitAsync("x");
        InitProducerIdResponse spared = await _client.InitAsync("y");
        SyncNow("t");
        await WriteAsync(producer, version: 9, sequence: 0);
        Assert.Equal(ErrorCode.None, await _client.ProduceAsync("y", spared, "synced", 0, 12, "a"));

        await CutPowerAsync();

        Assert.Equal(ErrorCode.ProducerFenced, (await _client.EndAsync("x", producer, true, 3)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _client.EndAsync("y", spared, true, 5)).ErrorCode);
    }

    [Fact]
    public async Task An_open_transaction_survives_a_clean_restart_a_kill_and_a_kill_that_cannot_be_proven()
    {
        InitProducerIdResponse producer = await _client.InitAsync("x");
        await WriteAsync(producer, version: 12, sequence: 0);

        await _broker.RestartAsync();
        Assert.False(HasReconciled);
        await _broker.Server.KillAsync();
        await _broker.RunAsync();
        await _broker.Server.KillAsync();
        File.WriteAllText(Path.Combine(Data, ".kafka_running"), """{"brokerEpoch":1,"place":"","logs":0,"birth":0}""");
        await StartAsync();

        Assert.True(HasReconciled);
        Assert.Equal(ErrorCode.None, (await _client.EndAsync("x", producer, true, 5)).ErrorCode);
        Assert.Empty(await _client.UntilStableAsync("t", 2));
    }

    [Fact]
    public async Task Offsets_beyond_the_end_are_lowered_and_pending_ones_are_dropped()
    {
        await ProduceAsync("kept", "kept");
        SyncNow("t");
        await ProduceAsync("lost", "lost", "lost");
        await CommitAsync("ahead", 5);
        await CommitAsync("behind", 1);
        InitProducerIdResponse producer = await _client.InitAsync("x");
        SyncNow(Coordinator);
        TxnOffsetCommitResponse pending = await _client.CallAsync(
            new TxnOffsetCommitRequest
            {
                TransactionalId = "x",
                GroupId = "behind",
                ProducerId = producer.ProducerId,
                Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 2, CommittedMetadata = "" }] }],
            },
            5);
        Assert.Equal(ErrorCode.None, pending.Topics[0].Partitions[0].ErrorCode);

        await CutPowerAsync();

        Assert.Equal((ErrorCode.None, 2, -1, "note"), await FetchOffsetAsync("ahead"));
        Assert.Equal((ErrorCode.None, 1, 0, "note"), await FetchOffsetAsync("behind"));
        Assert.Contains(_log.Lines, line => line.Contains("group ahead in t-0 from 5 to 2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_share_group_gets_the_new_records_at_offsets_that_it_has_acknowledged()
    {
        await _client.CallAsync(ConfigRequests.Alter(ConfigResourceType.Group, "g", [("share.auto.offset.reset", "earliest")]), 1);
        await _broker.CreateTopicAsync(TopicName.ShareGroupState);
        await UntilAsync(
            () => _client.CallAsync(
                new InitializeShareGroupStateRequest { GroupId = "g", Topics = [new() { TopicId = _topic, Partitions = [new()] }] }, 0),
            static response => response.Results[0].Partitions[0].ErrorCode == ErrorCode.None);
        await ProduceAsync("released", "accepted");
        SyncNow("t");
        await ProduceAsync("lost", "lost");
        using ShareMember first = new(await _broker.ConnectAsync(), "first", _topic);
        Assert.Equal("0-3x1", await first.FetchAsync());
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync((0, 0, Release), (1, 3, Accept)));

        await CutPowerAsync();
        await ProduceAsync("new", "new", "new");

        using ShareMember second = new(await _broker.ConnectAsync(), "second", _topic);
        Assert.Equal("0-0x2 2-4x1", await second.FetchAsync());
    }

    [Fact]
    public async Task A_startup_that_is_cancelled_leaves_the_reconciliation_to_the_next_one()
    {
        SyncNow("t");
        await ProduceAsync("lost");
        await CommitAsync("ahead", 1);
        await LoseUnsyncedAsync();
        using CancellationTokenSource cancellation = new();
        _log.Writing = line =>
        {
            if (line.Contains("Reconciling", StringComparison.Ordinal)) cancellation.Cancel();
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _broker.RunAsync(cancellation.Token));
        Assert.True(File.Exists(Path.Combine(Data, ".kafka_cleanshutdown")));
        _log.Writing = null;
        await StartAsync();

        Assert.Equal((ErrorCode.None, 0, -1, "note"), await FetchOffsetAsync("ahead"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task If_a_coordinator_cannot_load_the_broker_serves_and_reconciles_at_its_next_start()
    {
        SyncNow("t");
        await ProduceAsync("lost");
        await CommitAsync("ahead", 1);
        await LoseUnsyncedAsync();
        _log.Writing = line =>
        {
            if (!line.Contains("Loaded", StringComparison.Ordinal)) return;
            Supervisor.Current.Injector = point => _ = point == "load of a shard" ? throw new IOException("unreadable") : 0;
        };

        await StartAsync();
        Assert.Contains(_log.Lines, line => line.StartsWith("Error", StringComparison.Ordinal) && line.Contains("not fully reconciled"));
        _log.Writing = null;
        await _broker.Server.StopAsync();

        // The coordinator's ongoing transactions have not been aborted yet.
        Assert.Equal(OperatingSystem.IsLinux(), File.Exists(Path.Combine(Data, "transaction-abort-pending")));
        await StartAsync();

        Assert.Equal((ErrorCode.None, 0, -1, "note"), await FetchOffsetAsync("ahead"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_kill_of_Apache_Kafka_or_of_a_startup_that_was_in_doubt_is_not_taken_for_a_power_failure(bool wasKafka)
    {
        InitProducerIdResponse producer = await _client.InitAsync("x");
        await WriteAsync(producer, version: 12, sequence: 0);
        await _broker.RestartAsync();
        await LoseUnsyncedAsync();
        if (wasKafka) Array.ForEach(Directory.GetFiles(Data, "*.deleted", SearchOption.AllDirectories), File.Delete);
        else File.Create(Path.Combine(Data, "reconciliation-pending")).Dispose();

        await StartAsync();

        Assert.True(HasReconciled);
        Assert.Equal(ErrorCode.None, (await _client.EndAsync("x", producer, true, 5)).ErrorCode);
    }

    [Fact]
    public async Task A_broker_of_a_larger_cluster_does_not_reconcile()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(brokers: 2);
        await cluster.CreateTopicAsync("t", [[1]]);
        await cluster.CreateTopicAsync(TopicName.GroupMetadata, [[1]]);
        TestBroker broker = cluster.Brokers[0];
        using (TestClient client = await broker.ConnectAsync())
        {
            await client.LoadGroupsAsync();
            await CommitAsync("ahead", 5, client);
        }

        await broker.Server.KillAsync();
        File.Delete(Path.Combine(broker.Directory, "data", ".kafka_running"));
        await broker.RunAsync();

        using TestClient again = await broker.ConnectAsync();
        await again.LoadGroupsAsync();
        Assert.Equal(5, (await FetchOffsetAsync("ahead", again)).Offset);
        Assert.Empty(Directory.GetFiles(Path.Combine(broker.Directory, "data"), "*-pending"));
    }

    private FileInfo Segment(string topic) => new(Path.Combine(Data, $"{topic}-0", $"{0:D20}.log"));

    /// <summary>The next power cut takes what this log gets from now on, and nothing from the logs that are not named.</summary>
    private void SyncNow(string topic) => _syncedBytes[topic] = Segment(topic) is { Exists: true } file ? file.Length : 0;

    private async Task CutPowerAsync()
    {
        await LoseUnsyncedAsync();
        await StartAsync();
    }

    private async Task LoseUnsyncedAsync()
    {
        await _broker.Server.KillAsync();
        foreach ((string topic, long bytes) in _syncedBytes)
        {
            using FileStream file = Segment(topic).OpenWrite();
            file.SetLength(bytes);
        }

        File.Delete(Path.Combine(Data, ".kafka_running"));
        foreach (string checkpoint in Directory.GetFiles(Data, "*-offset-checkpoint")) File.Delete(checkpoint);
    }

    private async Task StartAsync()
    {
        _client.Dispose();
        await _broker.RunAsync();
        _client = await _broker.ConnectAsync();
    }

    private async Task WriteAsync(InitProducerIdResponse producer, short version, int sequence)
    {
        if (version < 12) Assert.Equal(ErrorCode.None, await _client.AddAsync("x", producer, "t", 3));
        Assert.Equal(ErrorCode.None, await _client.ProduceAsync("x", producer, "t", sequence, version, "a"));
    }

    private async Task ProduceAsync(params string[] values) => Assert.Equal(
        ErrorCode.None,
        (await _client.CallAsync(TestRequests.Produce("t", 0, Batches.Of(values)), 9)).Responses[0].PartitionResponses[0].ErrorCode);

    private async Task CommitAsync(string group, long offset, TestClient? client = null)
    {
        OffsetCommitRequest request = new() { GroupId = group, Topics = [new() { Name = "t" }] };
        request.Topics[0].Partitions = [new() { CommittedOffset = offset, CommittedLeaderEpoch = 0, CommittedMetadata = "note" }];
        Assert.Equal(ErrorCode.None, (await (client ?? _client).CallAsync(request, 8)).Topics[0].Partitions[0].ErrorCode);
    }

    private async Task<(ErrorCode Error, long Offset, int Epoch, string? Note)> FetchOffsetAsync(string group, TestClient? client = null)
    {
        OffsetFetchRequest request =
            new() { GroupId = group, RequireStable = true, Topics = [new() { Name = "t", PartitionIndexes = [0] }] };
        var found = (await (client ?? _client).CallAsync(request, 7)).Topics[0].Partitions[0];
        return (found.ErrorCode, found.CommittedOffset, found.CommittedLeaderEpoch, found.Metadata);
    }
}
