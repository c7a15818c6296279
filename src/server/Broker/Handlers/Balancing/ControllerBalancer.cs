using System.Collections.Concurrent;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Broker.Controller;
using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>
/// Runs the pure balancer on the active controller. Rounds and commands run one at a time, and plan on a pool thread outside the
/// controller's turn, so a plan never delays a heartbeat or an election.
/// </summary>
public sealed class ControllerBalancer
{
    private const long ReportLifeMs = 100_000;
    private const int PartitionsPerPauseSecond = 20_000;

    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WavePause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UnusedMax = TimeSpan.FromSeconds(30);

    private readonly ControllerShell _controller;
    private readonly MetadataLog _log;
    private readonly ClusterView _cluster;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<AuditedAction> _audit;
    private readonly BalanceLoop _loop;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly ConcurrentDictionary<int, (ReportDisksRequest Report, long AtMs)> _reports = new();
    private (BalanceEngine? Engine, int Epoch, long UsedAtMs) _state;
    private (DiskReports Disks, ReportDisksRequest[] Source)? _disks;
    private volatile BalanceProgress? _progress;

    public ControllerBalancer(
        ControllerShell controller, MetadataLog log, ClusterView cluster, TimeProvider time, ILogger logger, Action<AuditedAction> audit)
    {
        _controller = controller;
        _log = log;
        _cluster = cluster;
        _time = time;
        _logger = logger;
        _audit = audit;
        _loop = new BalanceLoop(cluster, RunRoundAsync, time, logger);
    }

    /// <summary>The result of the latest round; null unless this controller is active and the balancer is in use.</summary>
    public BalanceProgress? Progress => _controller.IsActive && BalanceView.IsInUse(_cluster.Image, _cluster.Configs) ? _progress : null;

    private long NowMs => _time.MonotonicMs();

    public void Start() => _loop.Start();

    public Task StopAsync() => _loop.StopAsync();

    public ReportDisksResponse Receive(ReportDisksRequest report)
    {
        if (!_controller.IsActive) return new ReportDisksResponse { ErrorCode = ErrorCode.NotController };
        if (!_cluster.Image.Brokers.ContainsKey(report.BrokerId)) return new() { ErrorCode = ErrorCode.BrokerIdNotRegistered };
        _reports[report.BrokerId] = (report, NowMs);
        return new ReportDisksResponse();
    }

    public Task<DescribeBalanceResponse> DescribeAsync(CancellationToken token) =>
        InTurnAsync((engine, view, quorum) => Task.FromResult(BalanceReport.Describe(engine, view, Disks(), StateOf(quorum))), token);

    public async Task<AlterBalanceResponse> AlterAsync(RequestContext client, AlterBalanceRequest request, CancellationToken token)
    {
        // Brokers report only while the balancer is in use, so a command brings the sizes that are needed to check it.
        ReportDisksRequest[] given = Array.ConvertAll(request.Disks, static disk =>
        {
            WireReader reader = new(disk.Report);
            return ReportDisksRequest.Read(ref reader, 0);
        });
        AlterBalanceResponse response = await InTurnAsync(
            (engine, view, quorum) =>
            {
                Decision<AlterBalanceResponse> decision =
                    new BalanceCommand(engine, view, StateOf(quorum), request, client.Principal)
                        .Decide(new DiskReports([.. Reports(), .. given]));
                return _controller.ExecuteAsync(client, (_, _) => decision, token);
            },
            token).WithoutHostPool();
        bool addsVoter = request is { Operation: (sbyte)BalanceOperation.AddVoter, ValidateOnly: false };
        return addsVoter && response.ErrorCode == ErrorCode.None
            ? await VoterAddition.RunAsync(_log, _cluster, request.BrokerId, token).WithoutHostPool() : response;
    }

    private async Task<T> InTurnAsync<T>(Func<BalanceEngine, BalanceView, QuorumDescription, Task<T>> work, CancellationToken token)
    {
        await Workers.Switch();
        await _turn.EnterAsync(token).WithoutHostPool();
        try
        {
            BalanceView view = await _controller.ExecuteAsync(
                static (active, _) => Decision<BalanceView>.WithoutRecords(BalanceView.Of(active)), token).WithoutHostPool();
            QuorumDescription quorum = _log.Describe() ?? throw new NotLeaderException("This node is not the active controller.");

            // What an engine has observed is valid only if it has kept observing.
            bool isCurrent = _state.Epoch == quorum.Epoch && NowMs - _state.UsedAtMs < UnusedMax.TotalMilliseconds;
            _state = ((isCurrent ? _state.Engine : null) ?? new BalanceEngine(), quorum.Epoch, NowMs);
            return await work(_state.Engine!, view, quorum).WithoutHostPool();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<TimeSpan> RunRoundAsync(CancellationToken token)
    {
        if (!_controller.IsActive) return RoundPause;
        (ReplicaKey[] leaving, int partitions) = await InTurnAsync(DecideRoundAsync, token).WithoutHostPool();
        foreach (ReplicaKey voter in leaving.Take(1))
        {
            RemoveRaftVoterRequest request =
                new() { ClusterId = _cluster.ClusterId, VoterId = voter.Id, VoterDirectoryId = VoterRecords.ToUuid(voter.DirectoryId) };
            RemoveRaftVoterResponse response = await VoterChange.RemoveAsync(_log, _cluster, request, token).ToTask()
                .WaitAsync(UnusedMax, Workers.Time, token).WithoutHostPool();
            BalancerLog.VoterRemoved(_logger, voter.Id, response.ErrorCode == ErrorCode.None ? "done" : $"{response.ErrorCode}");
            if (response.ErrorCode != ErrorCode.None) continue;
            _audit(new("remove-voter", $"controller:{voter.Id}", ("directoryId", request.VoterDirectoryId.ToString())));
        }

        // A round reads every partition, so a large cluster has fewer of them.
        return (_progress?.MovesRunning > 0 ? WavePause : RoundPause) + (RoundPause * partitions / PartitionsPerPauseSecond);
    }

    private async Task<(ReplicaKey[] Leaving, int Partitions)> DecideRoundAsync(
        BalanceEngine engine, BalanceView view, QuorumDescription quorum)
    {
        int factor = engine.RateFactor;
        DiskReports disks = Disks();
        QuorumState state = StateOf(quorum);
        BalanceRound round = engine.Prepare(view, disks, state.Voters, NowMs);
        if (engine.RateFactor > factor) BalancerLog.RateRaised(_logger, engine.RateFactor);
        _progress = BalanceReport.Progress(engine, view, disks);
        IReadOnlyList<string> actions = await _controller.ExecuteAsync(
            (active, _) => engine.Decide(BalanceView.Of(active), round), CancellationToken.None).WithoutHostPool();
        foreach (string action in actions) BalancerLog.Acted(_logger, action);
        int[] leaving = [.. round.VotersToRemove.Where(id => state.MayRemove(view.Image, id))];
        return (
            [.. quorum.Voters.Select(static voter => voter.Key).Where(voter => leaving.Contains(voter.Id))],
            view.Image.TopicsById.Values.Sum(static topic => topic.Partitions.Length));
    }

    private ReportDisksRequest[] Reports() =>
        _reports.Values.Where(received => NowMs - received.AtMs < ReportLifeMs).ToArray(static received => received.Report);

    private DiskReports Disks()
    {
        ReportDisksRequest[] reports = Reports();
        if (_disks is not { } known || !known.Source.SequenceEqual(reports)) _disks = (new DiskReports(reports), reports);
        return _disks.Value.Disks;
    }

    private QuorumState StateOf(QuorumDescription quorum)
    {
        return QuorumState.Of(Times(quorum.Voters), _log.KRaftVersion > 0, Times(quorum.Observers)) with
        {
            Directories =
                quorum.Voters.ToDictionary(static voter => voter.Key.Id, static voter => VoterRecords.ToUuid(voter.Key.DirectoryId)),
        };

        static (int, long)[] Times(IReadOnlyList<ReplicaProgress> nodes) =>
            nodes.ToArray(static node => (node.Key.Id, node.LastCaughtUpMs));
    }
}
