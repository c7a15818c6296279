using KafkaCompatBroker.Broker.Handlers.Cluster;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Handlers.Balancing;

/// <summary>
/// Makes a running controller a voter, given only its id: the active controller knows its directory id from its fetches, and its listeners
/// from its registration. A voter with the same id and another directory is that node's lost disk, and is removed first.
/// </summary>
internal static class VoterAddition
{
    // A voter that runs fetches twice a second.
    private const long ReplacedAfterMs = 5_000;

    /// <returns>NOT_ENOUGH_REPLICAS if the command is to be repeated.</returns>
    public static async Task<AlterBalanceResponse> RunAsync(MetadataLog log, ClusterView cluster, int id, CancellationToken token)
    {
        QuorumDescription quorum = log.Describe() ?? throw new NotLeaderException("This node is not the active controller.");
        ReplicaProgress? voter = quorum.Voters.FirstOrDefault(node => node.Key.Id == id);
        ReplicaProgress? running = quorum.Observers.Where(node => node.Key.Id == id).MaxBy(static node => node.LastFetchMs);
        long latestMs = quorum.Voters.Max(static node => node.LastFetchMs);
        bool hasObserver = running is not null && running.Key != voter?.Key && latestMs - running.LastFetchMs < ReplacedAfterMs;
        if (voter is not null && !hasObserver) return new();
        if (running is null || !cluster.Image.Controllers.TryGetValue(id, out var registration)) return NotYet("it does not fetch.");
        if (voter is not null)
        {
            if (voter.LastFetchMs >= 0 && latestMs - voter.LastFetchMs < ReplacedAfterMs)
            {
                return NotYet("a voter with this node.id and another directory was running a moment ago. Only one of them may run.");
            }

            RemoveRaftVoterResponse removed = await VoterChange.RemoveAsync(
                log, cluster, new() { ClusterId = null, VoterId = id, VoterDirectoryId = VoterRecords.ToUuid(voter.Key.DirectoryId) },
                    token)
                .WithoutHostPool();
            if (removed.ErrorCode != ErrorCode.None) return Failed(removed.ErrorCode, removed.ErrorMessage);
        }

        AddRaftVoterRequest request = new()
        {
            ClusterId = null,
            VoterId = id,
            VoterDirectoryId = VoterRecords.ToUuid(running.Key.DirectoryId),
            Listeners = registration.Endpoints.ToArray(static endpoint =>
                new AddRaftVoterRequest.Listener { Name = endpoint.Listener, Host = endpoint.Host, Port = endpoint.Port }),
        };
        AddRaftVoterResponse added = await VoterChange.AddAsync(log, cluster, request, token).WithoutHostPool();
        return added.ErrorCode is ErrorCode.None or ErrorCode.DuplicateVoter ? new() : Failed(added.ErrorCode, added.ErrorMessage);

        AlterBalanceResponse NotYet(string? reason) =>
            new() { ErrorCode = ErrorCode.NotEnoughReplicas, ErrorMessage = $"Node {id} cannot become a voter yet: {reason}" };

        AlterBalanceResponse Failed(ErrorCode error, string? message) =>
            error is ErrorCode.RequestTimedOut or ErrorCode.NotLeaderOrFollower or ErrorCode.BrokerNotAvailable or ErrorCode.VoterNotFound
                ? NotYet($"{message} The active controller must reach the address that the node advertises for its controller listener.")
                : new() { ErrorCode = error, ErrorMessage = message };
    }
}
