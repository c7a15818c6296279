using System.Globalization;
using KafkaCompatBroker.Broker.Tests.Security;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.Protocol;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tiering.Tests;

namespace KafkaCompatBroker.Node.Tests.Failures;

/// <summary>
/// Each background work under a lasting fault. Those whose pauses are too long for a whole node are in CompactionProgressTests and
/// TokenHolderTests.
/// </summary>
public sealed class FailingWorkTests : IAsyncLifetime, IDisposable
{
    private readonly LineLog _log = new();
    private readonly TestStore _store = new();
    private readonly TestIssuer _issuer = new();
    private readonly TestCertificates _certificates = new();
    private IAsyncDisposable? _nodes;
    private int _topics;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _nodes!.DisposeAsync();

    public void Dispose()
    {
        _store.Dispose();
        _issuer.Dispose();
        _certificates.Dispose();
        _log.Dispose();
    }

    [Theory]
    [InlineData("copy segments", "tiered-0 (the tiered store refuses the request)", "failed to copy segments")]
    [InlineData("delete remote segments", "tiered-0 (the tiered store refuses the request)", "failed to delete remote segments")]
    [InlineData("read remote segments", "tiered-0 (the tiered store refuses the request)", "failed to read remote segments")]
    [InlineData("writing of the audit log", "audit.log.file", "Audit lines are lost")]
    [InlineData("reload of the keystore", "listener CLIENTS", "The previous store stays in use")]
    [InlineData("refresh of the issuer's keys", "listener CLIENTS", "status 503")]
    [InlineData("metadata snapshot", nameof(DiskFullException), "could not be written and will be retried")]
    [InlineData("replication", nameof(ErrorCode.KafkaStorageError), "cannot append records")]
    [InlineData("transaction markers", "t-0", "markers for t-0 are delayed")]
    public async Task A_lasting_failure_is_logged_once_a_minute_and_is_a_finding_until_it_heals(string work, string detail, string line)
    {
        Fault fault = await PrepareAsync(work);
        FailingWork failing = fault.Node.Server.Supervisor.Failing!;
        FakeTimeProvider clock = new();
        failing.UseClock(clock);
        int linesAtOnce = work == "transaction markers" ? 0 : 1;

        await fault.BeginAsync();
        await UntilAsync(async () => await FindAsync() is null && failing.Has(work) && CountLines() == linesAtOnce);

        clock.Advance(TimeSpan.FromMinutes(1));
        await UntilAsync(FindAsync, found => found?.Contains(detail, StringComparison.Ordinal) == true);
        await UntilAsync(() => CountLines() > linesAtOnce);

        await fault.EndAsync();
        await UntilAsync(FindAsync, static found => found is null);
        Assert.Equal(linesAtOnce + 1, CountLines());

        int CountLines() => _log.Lines.Count(logged => logged.Contains(line, StringComparison.Ordinal));

        async Task<string?> FindAsync()
        {
            await fault.UseAsync();
            return (await CallAsync(fault.Node, new DescribeFindingsRequest(), 0)).Findings
                .Where(static finding => finding.Kind == "failingWork").SelectMany(static finding => finding.Details)
                .FirstOrDefault(found => found.Contains($"{work} ", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_lost_remote_segment_stays_a_finding_while_others_are_read()
    {
        TestBroker node = await StartAsync(_store.PropertiesWith());
        FailingWork failing = node.Server.Supervisor.Failing!;
        FakeTimeProvider clock = new();
        failing.UseClock(clock);
        TestPartition partition = new(node);
        await partition.FillAsync();
        string[] logs = [.. Directory.GetFiles(_store.Path, "*.log", SearchOption.AllDirectories).Order(StringComparer.Ordinal)];
        File.Delete(logs[0]);

        for (int turn = 0; turn < 2; turn++, clock.Advance(TimeSpan.FromMinutes(1)))
        {
            await partition.FetchAsync(0);
            await partition.FetchAsync(long.Parse(Path.GetFileName(logs[1])[..20], CultureInfo.InvariantCulture));
            Assert.Equal(turn, failing.Describe().Count(static line => line.EndsWith("missing or damaged)", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task The_abort_of_a_transaction_that_has_timed_out_is_logged()
    {
        TestBroker node = await StartAsync(OneTransactionShard());
        await node.CreateTopicAsync("t");

        await BeginTransactionAsync(node, timeoutMs: 1);

        await _log.FindAsync("Completed rollback of ongoing transaction for transactionalId x due to timeout");
    }

    private static Dictionary<string, string> OneTransactionShard() => new()
    {
        ["transaction.state.log.num.partitions"] = "1",
        ["transaction.state.log.replication.factor"] = "1",
        ["transaction.state.log.min.isr"] = "1",
    };

    private static async Task<TResponse> CallAsync<TResponse>(TestBroker node, IRequestFor<TResponse> request, short version)
        where TResponse : IMessage<TResponse>
    {
        using TestClient client = await node.ConnectAsync();
        return await client.CallAsync(request, version);
    }

    private static async Task<int> FindCoordinatorAsync(TestBroker node) => (await UntilAsync(
        () => CallAsync(node, new FindCoordinatorRequest { Key = "x", KeyType = 1 }, 2),
        static found => found.ErrorCode == ErrorCode.None)).NodeId;

    private static async Task<EndTxnRequest> BeginTransactionAsync(TestBroker coordinator, int timeoutMs)
    {
        await FindCoordinatorAsync(coordinator);
        InitProducerIdResponse producer = await UntilAsync(
            () => CallAsync(coordinator, new InitProducerIdRequest { TransactionalId = "x", TransactionTimeoutMs = timeoutMs }, 2),
            static response => response.ErrorCode == ErrorCode.None);
        AddPartitionsToTxnRequest add = new()
        {
            V3AndBelowTransactionalId = "x",
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.ProducerEpoch,
            V3AndBelowTopics = [new() { Name = "t", Partitions = [0] }],
        };
        await CallAsync(coordinator, add, 3);
        return new() { TransactionalId = "x", ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, Committed = true };
    }

    private static Func<Task> Do(Action change) => () =>
    {
        change();
        return Task.CompletedTask;
    };

    private static Fault FullDiskAt(TestBroker node, string wanted) => new(
        node,
        Do(() => node.Server.Supervisor.Injector = point =>
        {
            if (point == wanted) throw new DiskFullException(point);
        }),
        Do(() => node.Server.Supervisor.Injector = null));

    private Task<Fault> PrepareAsync(string work) => work switch
    {
        "copy segments" => RefuseRequestsAsync(then: static partition => partition.ProduceAsync(13, 17)),
        "delete remote segments" => RefuseRequestsAsync(then: static partition => partition.AlterAsync(("retention.bytes", "200000"))),
        "read remote segments" => RefuseRequestsAsync(use: static partition => partition.FetchAsync(0)),
        "writing of the audit log" => BlockAuditFileAsync(),
        "reload of the keystore" => DamageKeystoreAsync(),
        "refresh of the issuer's keys" => StopIssuerAsync(),
        "metadata snapshot" => FillMetadataDiskAsync(),
        "replication" => FillFollowersDiskAsync(),
        _ => StopLeaderOfTransactionAsync(),
    };

    private async Task<Fault> RefuseRequestsAsync(Func<TestPartition, Task>? then = null, Func<TestPartition, Task>? use = null)
    {
        TestBroker node = TestBroker.Prepare(
            _store.PropertiesWith(
                ("remote.log.storage.manager.class.name", "s3"), ("rsm.config.storage.s3.bucket.name", "segments"),
                ("rsm.config.storage.s3.region", "eu-central-1")),
            _log);
        _nodes = node;
        RefusingStore bucket = new(new DirectoryStore(_store.Path, createsRoot: false));
        node.UseAsBucket(bucket);
        await node.RunAsync();
        TestPartition partition = new(node);
        await partition.FillAsync();
        return new(node, BeginAsync, Do(() => bucket.IsRefusing = false))
        {
            UseAsync = () => use?.Invoke(partition) ?? Task.CompletedTask,
        };

        Task BeginAsync()
        {
            bucket.IsRefusing = true;
            return then?.Invoke(partition) ?? Task.CompletedTask;
        }
    }

    private async Task<Fault> BlockAuditFileAsync()
    {
        TestBroker node = await StartAsync(new() { ["audit.log.file"] = "{directory}/audit.log", ["audit.events"] = "changes" });
        string file = Path.Combine(node.Directory, "audit.log");
        return new(node, Do(Block), Do(() => Directory.Delete(file))) { UseAsync = () => node.CreateTopicAsync($"t{_topics++}") };

        void Block()
        {
            File.Delete(file);
            Directory.CreateDirectory(file);
        }
    }

    private async Task<Fault> DamageKeystoreAsync()
    {
        string file = _certificates.IssueStore("CN=node");
        TestBroker node = await StartAsync(SecuredBroker.Properties(
            ("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:SSL"), ("ssl.keystore.location", file),
            ("ssl.keystore.password", TestCertificates.Password)));
        return new(node, () => File.WriteAllTextAsync(file, "damaged"), Do(() => _certificates.WriteStore(file, "CN=node")));
    }

    private async Task<Fault> StopIssuerAsync()
    {
        TestBroker node = await StartAsync(SecuredBroker.Properties(
            ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("sasl.oauthbearer.jwks.endpoint.url", _issuer.Address),
            ("sasl.server.callback.handler.class", "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"),
            ("sasl.oauthbearer.expected.issuer", _issuer.Address), ("sasl.oauthbearer.expected.audience", "kafka"),
            ("sasl.oauthbearer.jwks.endpoint.refresh.ms", "1"), ("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "0")));
        return new(node, Do(() => _issuer.Outage = int.MaxValue), Do(() => _issuer.Outage = 0));
    }

    private async Task<Fault> FillMetadataDiskAsync()
    {
        TestBroker node = await StartAsync(new() { ["metadata.log.max.record.bytes.between.snapshots"] = "5000" });
        Fault full = FullDiskAt(node, "metadata snapshot");

        // Enough for one snapshot to be due, and for no second.
        return full with { BeginAsync = BeginAsync };

        async Task BeginAsync()
        {
            await full.BeginAsync();
            FailingWork failing = node.Server.Supervisor.Failing!;
            while (!failing.Has("metadata snapshot")) await node.CreateTopicAsync($"t{_topics++}".PadRight(200, 'x'));
        }
    }

    private async Task<Fault> FillFollowersDiskAsync()
    {
        TestCluster cluster = await StartClusterAsync(new() { ["replica.fetch.backoff.ms"] = "50" });
        await cluster.CreateTopicAsync("t", [.. Enumerable.Repeat<int[]>([1, 2], 5)]);
        return FullDiskAt(cluster.Brokers[1], "step of a follower") with { UseAsync = ProduceAsync };

        Task ProduceAsync() => Task.WhenAll(Enumerable.Range(0, 5)
            .Select(index => CallAsync(cluster.Brokers[0], TestRequests.Produce("t", index, Batches.Of("a"), acks: 1), 9)));
    }

    private async Task<Fault> StopLeaderOfTransactionAsync()
    {
        TestCluster cluster = await StartClusterAsync(OneTransactionShard());
        int coordinatorId = await FindCoordinatorAsync(cluster.Brokers[0]), leaderId = 3 - coordinatorId;
        (TestBroker coordinator, TestBroker leader) = (cluster.Brokers[coordinatorId - 1], cluster.Brokers[leaderId - 1]);
        await cluster.CreateTopicAsync("t", [[leaderId]]);
        EndTxnRequest commit = await BeginTransactionAsync(coordinator, timeoutMs: 600_000);
        return new(coordinator, BeginAsync, leader.RunAsync);

        async Task BeginAsync()
        {
            await leader.Server.StopAsync();
            await UntilAsync(() => coordinator.Server.Metadata.Image.Topic("t")!.Partitions[0].Leader < 0);
            Assert.Equal(ErrorCode.None, (await CallAsync(coordinator, commit, 3)).ErrorCode);
        }
    }

    private async Task<TestBroker> StartAsync(Dictionary<string, string> properties) =>
        (TestBroker)(_nodes = await TestBroker.StartAsync(properties, _log));

    private async Task<TestCluster> StartClusterAsync(Dictionary<string, string> properties) =>
        (TestCluster)(_nodes = await TestCluster.StartAsync(brokers: 2, properties, loggers: _log));

    private sealed record Fault(TestBroker Node, Func<Task> BeginAsync, Func<Task> EndAsync)
    {
        /// <summary>What clients keep doing, for work that only they start.</summary>
        public Func<Task> UseAsync { get; init; } = static () => Task.CompletedTask;
    }
}
