using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>Gathers what <see cref="StopSafety"/> needs to say whether this node may be stopped now.</summary>
/// <param name="cluster">The newest image.</param>
/// <param name="quorum">The quorum as this node sees it.</param>
/// <param name="describeQuorum">Sends DescribeQuorum to the active controller, as this node.</param>
internal sealed class StopCheck(ClusterView cluster, IQuorumView quorum, Func<Task<DescribeQuorumResponse>> describeQuorum)
{
    /// <summary>Null when the node may stop.</summary>
    /// <param name="acceptsUnavoidable">Leaves out the harm against which waiting does not help.</param>
    public async Task<StopHarm?> FindHarmAsync(bool acceptsUnavoidable)
    {
        (QuorumState? state, string? failure) = await DescribeQuorumAsync().WithoutHostPool();
        MetadataImage image = cluster.Image;
        TopicSettingsSource settings = new(cluster.Configs, cluster.NodeId);
        StopSafety safety =
            new(image, topic => settings.Of(image, topic.Name).MinInSyncReplicas, state ?? new([], [], false), cluster.NodeId);
        StopHarm? harm = safety.FindAvoidable() ?? (acceptsUnavoidable ? null : safety.FindUnavoidable());
        return harm ?? (failure is null ? null : new([], failure));
    }

    private async Task<(QuorumState? State, string? Failure)> DescribeQuorumAsync()
    {
        if (quorum.Describe() is { } own) return Found(own.Voters.ToArray(static voter => (voter.Key.Id, voter.LastCaughtUpMs)));
        try
        {
            DescribeQuorumResponse response = await describeQuorum().WithoutHostPool();
            DescribeQuorumResponse.PartitionData? found = response.Topics.FirstOrDefault()?.Partitions.FirstOrDefault();
            return found is { ErrorCode: ErrorCode.None }
                ? Found(found.CurrentVoters.ToArray(static voter => (voter.ReplicaId, voter.LastCaughtUpTimestamp)))
                : (null, $"the active controller does not describe the quorum: {found?.ErrorCode ?? response.ErrorCode}");
        }
        catch (TimeoutException)
        {
            return (null, "no active controller responds");
        }

        static (QuorumState?, string?) Found((int, long)[] voters) => (QuorumState.Of(voters, isDynamic: false), null);
    }
}
