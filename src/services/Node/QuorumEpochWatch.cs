using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Stops a broker whose metadata log has a later epoch than the active controller. The quorum was wiped or rolled back then. Raft ignores
/// a leader of an earlier epoch, so the broker would go on with its old metadata for ever.
/// </summary>
internal sealed class QuorumEpochWatch(NodeContext node, MetadataLog log, QuorumEndpoints endpoints) : IDisposable
{
    // Within one and a half fetch timeouts, a leader that has been replaced resigns or no longer counts as followed.
    private const int Confirmations = 3;

    private readonly CancellationTokenSource _stopping = new();

    public NodeService CreateService() =>
        NodeService.Of("watch over the quorum's epoch", () => RunAsync(_stopping.Token).StopNodeOnFailure(), Dispose);

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private async Task RunAsync(CancellationToken token)
    {
        var fetchTimeout = Deadlines.Wait(node.Config.Values.Get(ControllerDefinitions.ControllerQuorumFetchTimeoutMs));
        for (int count = 0; count < Confirmations;)
        {
            await Task.Delay(fetchTimeout, node.Time, token).OnWorker().SuppressThrowing();
            if (token.IsCancellationRequested) return;
            bool isAhead = log.EpochAheadOfVoter is { } epoch && await FindLeaderEpochAsync(fetchTimeout).WithoutHostPool() < epoch;
            count = isAhead ? count + 1 : 0;
        }

        node.Services.Fail(log.StopAheadOfController());
    }

    // This node knows no leader, so it asks every controller. Only a leader describes the quorum.
    private async Task<int?> FindLeaderEpochAsync(TimeSpan timeout)
    {
        IEnumerable<int> ids = endpoints.BootstrapServers.Select(static (_, at) => QuorumEndpoints.BootstrapId(at))
            .Concat(endpoints.VoterIds);
        return (await Task.WhenAll(ids.Select(id => AskAsync(id, timeout))).WithoutHostPool()).Max();
    }

    private async Task<int?> AskAsync(int id, TimeSpan timeout)
    {
        if (endpoints.Find(id) is not { } address) return null;
        using NodeConnection connection = endpoints.Connect(id, address, $"broker-{node.Config.NodeId}-quorum-epoch");
        Task<DescribeQuorumResponse> describing = connection.CallAsync(PartitionRequests.DescribeQuorum(), timeout);
        await describing.SuppressThrowing();
        return describing is { IsCompletedSuccessfully: true, Result.Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } quorum] }] }
            && IsFollowed(quorum, timeout) ? quorum.LeaderEpoch : null;
    }

    /// <summary>Whether a majority has fetched lately. A leader with a slow disk describes the quorum for longer than that.</summary>
    internal static bool IsFollowed(DescribeQuorumResponse.PartitionData quorum, TimeSpan fetchTimeout)
    {
        // A leader gives its current time as its own last fetch.
        long[] fetchedMs = quorum.CurrentVoters.ToArray(static voter => voter.LastFetchTimestamp);
        return 2 * fetchedMs.Count(atMs => fetchedMs.Max() - atMs <= 1.5 * fetchTimeout.TotalMilliseconds) > fetchedMs.Length;
    }
}
