using System.Reflection;
using KafkaCompatBroker.Broker.Tests.Transactions;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>Broker 1 coordinates transactions that write one record to debit, which it leads, and one to credit on broker 2.</summary>
public sealed class WholeTransactionTests : IAsyncLifetime
{
    private const string Id = "bank";

    private TestCluster _cluster = null!;
    private TestClient _first = null!;
    private TestClient _second = null!;
    private InitProducerIdResponse _producer = null!;
    private int _roundsWithAllLeases;
    private long _commits;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(brokers: 2);
        (_first, _second) = (await _cluster.Brokers[0].ConnectAsync(), await _cluster.Brokers[1].ConnectAsync());
        await _cluster.CreateTopicAsync(TopicName.TransactionState, [[1]]);
        await _cluster.CreateTopicAsync("debit", [[1]]);
        await _cluster.CreateTopicAsync("credit", [[2]]);
        _producer = await UntilAsync(() => _first.InitAsync(Id), static response => response.ErrorCode == ErrorCode.None);
    }

    public async Task DisposeAsync()
    {
        _first.Dispose();
        _second.Dispose();
        await _cluster.DisposeAsync();
    }

    /// <summary>The ends are first listed for the wait for markers, and then once for each try.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Group", "Slow")]
    public async Task Ends_between_which_a_transaction_was_committed_are_listed_again(int commits)
    {
        (Point point, string? failure) = await ReadAsync(commits);

        Assert.Equal([2 * commits, 2 * commits], point.Topics.Select(static topic => topic.Partitions[0].End));
        Assert.Null(failure);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task After_three_tries_the_point_is_taken_as_it_is()
    {
        (Point point, string? failure) = await ReadAsync(commits: int.MaxValue);

        // On a slow machine a broker may still be resting from the last lease, and such a round is listed but is no try.
        Assert.Equal(3, _roundsWithAllLeases);
        Assert.Equal([2 * (_commits - 1), 2 * _commits], point.Topics.Select(static topic => topic.Partitions[0].End));
        Assert.True(point.IsComplete());
        Assert.Contains("did not all pause", failure);
    }

    [Fact]
    public async Task A_cluster_with_a_broker_that_cannot_pause_is_listed_once_without_a_warning()
    {
        (Point point, string? failure) = await ReadAsync(commits: int.MaxValue, hasOlderBroker: true);

        Assert.Equal([2, 4], point.Topics.Select(static topic => topic.Partitions[0].End));
        Assert.Null(failure);
    }

    [Fact]
    public async Task A_commit_that_lacks_a_marker_leaves_its_coordinator_unsettled_and_an_open_transaction_does_not()
    {
        await WriteAsync();
        HoldCommitsResponse open = await _first.CallAsync(new HoldCommitsRequest(), 0);
        await _cluster.Brokers[1].Server.StopAsync();

        Assert.Equal(ErrorCode.None, (await _first.EndAsync(Id, _producer, true, 5)).ErrorCode);

        Assert.Equal((true, 1, 0), (open.IsSettled, open.PartitionCount, Assert.Single(open.Partitions)));
        Assert.False((await _first.CallAsync(new HoldCommitsRequest(), 0)).IsSettled);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_backup_says_so_if_a_coordinator_is_down()
    {
        using ScratchDirectory store = new();
        string backup = $"backup --to {store.Path} --topics credit --bootstrap-server 127.0.0.1:{_cluster.Brokers[1].Port}";
        Assert.DoesNotContain("transaction", (await ToolRun.ToEndAsync(backup)).Succeeded().Errors);
        await _cluster.Brokers[0].Server.StopAsync();

        Assert.Contains("may have only a part of a transaction", (await ToolRun.ToEndAsync(backup)).Succeeded().Errors);
    }

    private static T Intercept<T>(T target, Func<string, object?[], object?> answer) where T : class
    {
        T proxy = DispatchProxy.Create<T, Interceptor>();
        (proxy as Interceptor)!.Call = (method, arguments) => answer(method.Name, arguments) ?? method.Invoke(target, arguments);
        return proxy;
    }

    /// <summary>Reads a point as a backup does. In the first listings, a transaction is committed between the two ends.</summary>
    private Task<(Point, string?)> ReadAsync(int commits, bool hasOlderBroker = false) => Task.Run(() =>
    {
        using ToolContext context = ToolRun.Context(Stream.Null, Stream.Null, Stream.Null);
        using ClusterAccess cluster = new("the cluster", new([new("127.0.0.1", _cluster.Brokers[0].Port)]), [], registry: null);
        ITopicCalls topics = Intercept(cluster.Topics, (name, arguments) => (name, arguments) switch
        {
            (nameof(ITopicCalls.ListCommitHolders), _) when hasOlderBroker => Array.Empty<int>(),
            (nameof(ITopicCalls.ListOffsets), [_, OffsetKind.HighWatermark]) when commits-- > 0 => ListAroundCommit(),
            (nameof(ITopicCalls.HoldCommits), [Dictionary<int, HoldCommitsRequest> requests]) => Hold(requests),
            _ => null,
        });
        ICluster source = Intercept<ICluster>(cluster, (name, _) => name == $"get_{nameof(ICluster.Topics)}" ? topics : null);
        ToolReport report = new(context, isDryRun: false, static () => false);
        PointReader reader = new(source, report, new(new Dictionary<string, string>()), pattern: null) { PausesCommits = true };
        reader.ReadTopics();
        return (reader.Read(), reader.PauseFailure);

        object Hold(Dictionary<int, HoldCommitsRequest> requests)
        {
            Dictionary<int, HoldCommitsResponse> held = cluster.Topics.HoldCommits(requests);
            if (held.All(each => !requests[each.Key].IsRelease && each.Value.LeaseId != 0)) _roundsWithAllLeases++;
            return held;
        }

        object ListAroundCommit()
        {
            var credit = cluster.Topics.ListOffsets([new("credit", 0)], OffsetKind.HighWatermark);
            CommitAsync().GetAwaiter().GetResult();
            return credit.Concat(cluster.Topics.ListOffsets([new("debit", 0)], OffsetKind.HighWatermark)).ToDictionary();
        }
    });

    private async Task WriteAsync()
    {
        Assert.Equal(ErrorCode.None, await _first.ProduceAsync(Id, _producer, "debit", 0, 12, "100"));
        Assert.Equal(ErrorCode.None, await _second.ProduceAsync(Id, _producer, "credit", 0, 12, "100"));
    }

    private async Task CommitAsync()
    {
        await WriteAsync();
        EndTxnResponse ended = await _first.EndAsync(Id, _producer, true, 5);
        Assert.Equal(ErrorCode.None, ended.ErrorCode);
        _producer.ProducerEpoch = ended.ProducerEpoch;
        await _first.UntilMarkedAsync(Id);
        _commits++;
    }

    public class Interceptor : DispatchProxy
    {
        internal Func<MethodInfo, object?[], object?> Call { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args ?? []);
    }
}
