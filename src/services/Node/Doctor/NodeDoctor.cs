using System.Reflection;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Diagnosis;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metrics;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Security.Listeners;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node.Doctor;

/// <summary>Examines this node and the cluster, for DescribeFindings and for the metric. It does nothing until it is asked.</summary>
/// <param name="cluster">The newest image.</param>
/// <param name="endpoints">Where the voters are.</param>
/// <param name="quorum">Describes the quorum while this node leads it.</param>
/// <param name="controller">Describes it otherwise.</param>
/// <param name="balance">Says why nothing moves.</param>
/// <param name="unusable">Says which stored values are not in force.</param>
internal sealed class NodeDoctor(
    NodeContext node, ClusterView cluster, QuorumEndpoints endpoints, IQuorumView quorum, ActiveController controller,
    BalanceServices balance, UnusableValues unusable) : IMetricsSource
{
    // Every read of one MBean reads all sources of metrics.
    private const long MetricLifeMs = 5_000;

    // Enough digits to tell builds apart.
    private const int CommitLength = 8;

    // The findings matter most when other nodes do not respond.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private (Finding[] Findings, long AtMs)? _measured;

    public static string Release { get; } = typeof(NodeDoctor).Assembly.GetName().Version!.ToString(3);

    /// <summary>Null on a node that is only a controller.</summary>
    public required BrokerRole? Broker { get; init; }

    /// <summary>The Schema Registry is composed after the doctor, if at all.</summary>
    public required Func<NodeRegistry?> Registry { get; init; }

    public bool? IsOfBroker => null;

    public void AddTo(params HandlerTable[] tables)
    {
        foreach (HandlerTable table in tables) table.Add(new DescribeFindingsHandler(DescribeAsync));
        node.Services.Add(StartPhase.Bound, NodeService.Passive("doctor") with { Metrics = [this] });
    }

    /// <summary>Each node reports its own findings. Those of the cluster come from the live broker with the lowest id.</summary>
    public async ValueTask WriteAsync(MetricsWriter writer)
    {
        if (_measured is not { } last || node.Time.MonotonicMs() - last.AtMs >= MetricLifeMs)
        {
            bool isFirst = cluster.Image.Brokers.Values.FirstOrDefault(static each => !each.IsFenced)?.Id == cluster.NodeId;

            // Without a controller, a first broker that has died is never fenced.
            _measured = last = (await FindAsync(isFirst || cluster.ActiveControllerId < 0).WithoutHostPool(), node.Time.MonotonicMs());
        }

        Metric metric = Metric.Gauge("kafka_doctor_finding", "1 while kafka-broker doctor reports this problem.");
        foreach (Finding kind in Findings.All)
        {
            bool isFound = Array.Exists(last.Findings, found => found.Kind == kind.Kind);
            writer.Add(metric, isFound ? 1 : 0, ("finding", kind.Kind), ("severity", kind.Severity));
        }
    }

    // Only the executable is stamped with the commit. A program that embeds a node has a version and a commit of its own.
    private static string ReleaseWithCommit() => Assembly.GetEntryAssembly() is { } program && program.GetName().Name == "kafka-broker"
        && program.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+') is [var version, var commit]
            ? $"{version}+{commit[..Math.Min(commit.Length, CommitLength)]}" : Release;

    private static async Task<T?> UnlessLateAsync<T>(Task<T> call, TimeProvider time, TimeSpan? timeout = null)
        where T : class?
    {
        await call.Observed().WaitAsync(timeout ?? Timeout, time).SuppressThrowing();
        return call.IsCompletedSuccessfully ? call.Result : null;
    }

    private async Task<DescribeFindingsResponse> DescribeAsync(bool includesCluster, bool showsProperties)
    {
        // Clients cannot reach the listeners of nodes that are only controllers.
        Task<DescribeFindingsResponse?[]> ofVoters = Task.WhenAll(
            endpoints.VoterIds.Where(id => includesCluster && id != cluster.NodeId && !cluster.Image.Brokers.ContainsKey(id))
                .ToArray(AskVoterAsync));
        Finding[] own = [.. await FindAsync(includesCluster).WithoutHostPool(), .. await TryRegistryAsync().WithoutHostPool()];
        DescribeFindingsResponse[] others = [.. (await ofVoters.WithoutHostPool()).OfType<DescribeFindingsResponse>()];
        long wallClockMs = node.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return new()
        {
            Nodes =
            [
                new() { NodeId = cluster.NodeId, Release = ReleaseWithCommit(), WallClockMs = wallClockMs },
                .. others.SelectMany(static other => other.Nodes),
            ],
            Findings = [.. own.ToArray(static finding => finding.ToWire()), .. others.SelectMany(static other => other.Findings)],
            Properties = showsProperties ? ComparedFacts.Properties(node.Config, cluster.Image) : [],
            Endpoints = showsProperties ? ComparedFacts.Endpoints(cluster.Image) : [],
            Overrides = showsProperties ? ComparedFacts.Overrides(cluster.Image) : [],
            Settings = showsProperties ? ComparedFacts.Settings(node.Config, cluster.Image) : [],
            Registrations = showsProperties ? ComparedFacts.Registrations(cluster.Image) : [],
            Trust = showsProperties ? await Workers.Run(() => ComparedFacts.Trust(node.Protection)).WithoutHostPool() : [],
            NodeUsers = await Workers.Run(() => NodePasswords.UsersOf(node.Config, cluster.Image)).WithoutHostPool(),
        };
    }

    private async Task<Finding[]> FindAsync(bool includesCluster)
    {
        await Workers.Switch();
        NodeFacts local = LocalFacts.Gather(node, cluster, Broker?.Host, unusable);
        if (Broker is { } broker)
        {
            Task<string[]> state = Task.WhenAll(broker.Host.Bounds.FindReported().Select(static kind => kind.DescribeAsync()));
            Task<IEnumerable<LagFacts>?> lags = UnlessLateAsync(FindLagsAsync(broker), node.Time);
            local = local with
            {
                HangingTransactions = await broker.HangingTransactions.FindAsync().WithoutHostPool(),
                StateNearBounds = await state.WithoutHostPool(),
                Lags = await lags.WithoutHostPool() ?? [],
            };
        }

        if (!includesCluster) return Finding.Merge(NodeChecks.FindAll(local));
        bool hasController = cluster.ActiveControllerId >= 0;
        int[] behind = hasController ? await FindVotersBehindAsync().WithoutHostPool() : [];
        ClusterFacts facts = ImageFacts.Gather(cluster, endpoints.VoterIds, behind, node.Time.GetUtcNow().ToUnixTimeMilliseconds());
        if (hasController && facts.HasBalancer) facts = facts with { Obstacles = await FindObstaclesAsync().WithoutHostPool() };
        return Finding.Merge([.. NodeChecks.FindAll(local), .. new ClusterChecks(facts).FindAll()]);
    }

    // A group without members may have been abandoned on purpose, and so may a topic that a stable group no longer reads.
    private async Task<IEnumerable<LagFacts>> FindLagsAsync(BrokerRole broker)
    {
        var running = (await broker.Lag.ListAsync().WithoutHostPool()).FindAll(static group => group.MemberCount > 0);

        // A share coordinator that does not respond must not hide the lag of the other groups.
        var completed = await Task.WhenAll(running.Select(async group => group.Kind != GroupKind.Share ? group
            : await UnlessLateAsync(broker.ShareProgress.CompleteAsync(group), node.Time, Timeout / 2).WithoutHostPool() ?? group))
            .WithoutHostPool();
        return (await broker.Lag.MeasureAsync(completed, static _ => true).WithoutHostPool())
            .Where(static each => each.Group is not { StateName: "Stable", AssignedTopics.Count: > 0 }
                || each.Group.AssignedTopics.Contains(each.Partition.Topic))
            .Select(static each => new LagFacts(
                each.Group.GroupId, each.Partition, each.SinceAssignment ?? each.Left?.Count ?? 0, each.AgeMs ?? 0));
    }

    // Not for the metric, so that an unused registry opens no connection.
    private async Task<Finding[]> TryRegistryAsync() => node.Observation.State == NodeState.Running && Registry() is { } registry
        && await UnlessLateAsync(registry.FindProblemAsync(), node.Time).WithoutHostPool() is { } problem
            ? [Findings.FailingRegistry with { Nodes = [cluster.NodeId], Details = [$"node {cluster.NodeId}: {problem}"] }] : [];

    private async Task<int[]> FindVotersBehindAsync()
    {
        if (quorum.Describe() is { } own)
        {
            return MemberFacts.VotersBehind(own.Voters.ToArray(static voter => (voter.Key.Id, voter.LastCaughtUpMs)));
        }

        DescribeQuorumResponse? described = await UnlessLateAsync(controller.DescribeQuorumAsync(), node.Time).WithoutHostPool();
        return described?.Topics is [{ Partitions: [{ ErrorCode: ErrorCode.None } found] }] ? MemberFacts.VotersBehind(found) : [];
    }

    private async Task<string[]> FindObstaclesAsync()
    {
        if (!balance.IsInUse || await UnlessLateAsync(balance.DescribeAsync(Timeout), node.Time).WithoutHostPool() is not { } status)
        {
            return [];
        }

        bool hasCommand = status.IsBalancingOnce || status.ChangingTopics.Length > 0 || status.Nodes.Any(
            static each => each.Replicas > 0 && each.Intent is (sbyte)NodeIntent.Drain or (sbyte)NodeIntent.Decommission);
        return hasCommand && status.Moves.Length == 0 && (status.MovesLeft == 0 || status.IsPaused) ? status.Obstacles : [];
    }

    private async Task<DescribeFindingsResponse?> AskVoterAsync(int id)
    {
        if (endpoints.Find(id) is not { } address) return null;
        using NodeConnection connection = new(address, $"broker-{cluster.NodeId}-doctor", endpoints.Security) { Link = endpoints.Link };
        try
        {
            var response = await connection.CallAsync(new DescribeFindingsRequest(), Timeout).WithoutHostPool();

            // An empty release tells the caller that the node has refused.
            return response.ErrorCode == ErrorCode.None ? response : new() { Nodes = [new() { NodeId = id, Release = "" }] };
        }
        catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
        {
            // It is down, which is a finding of its own, or it does not have the API.
            return null;
        }
    }
}
