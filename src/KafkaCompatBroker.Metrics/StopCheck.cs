using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Metrics;

/// <summary>
/// Says whether this node may be stopped now: each partition that it holds keeps a leader and min.insync.replicas, and the quorum of
/// controllers a majority.
/// </summary>
/// <param name="cluster">The newest image.</param>
/// <param name="quorum">The quorum as this node sees it.</param>
/// <param name="describeQuorum">Sends DescribeQuorum to the active controller, as this node.</param>
internal sealed class StopCheck(ClusterView cluster, IQuorumView quorum, Func<Task<DescribeQuorumResponse>> describeQuorum)
{
    // A voter that follows is caught up twice a second; one that has just stopped must not count for long.
    private const long VoterLagMsMax = 2_000;

    /// <summary>The partitions that would go offline or below min.insync.replicas, in no order.</summary>
    /// <param name="acceptsUnavoidable">
    /// Leaves out those that have no replica to spare: whenever one of theirs stops they are hurt, and waiting does not help.
    /// </param>
    public IReadOnlyList<TopicPartition> FindPartitionsAtRisk(bool acceptsUnavoidable)
    {
        MetadataImage image = cluster.Image;
        TopicSettingsSource settings = new(cluster.Configs, cluster.NodeId);
        List<TopicPartition> atRisk = [];
        foreach (TopicImage topic in image.TopicsByName.Values)
        {
            int inSyncMin = 0;
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (!partition.Replicas.Contains(cluster.NodeId)) continue;

                inSyncMin = inSyncMin > 0 ? inSyncMin : settings.Of(image, topic.Name).MinInSyncReplicas;
                int needed = Math.Min(inSyncMin, partition.Replicas.Length);
                bool isUnavoidable = partition.Replicas.Length - 1 < needed;
                if (partition.Isr.Count(id => id != cluster.NodeId) < needed && !(isUnavoidable && acceptsUnavoidable))
                {
                    atRisk.Add(new(topic.Name, index));
                }
            }
        }

        return atRisk;
    }

    /// <summary>Why the quorum needs this node; null when it does not.</summary>
    /// <param name="acceptsUnavoidable">A quorum that has no controller to spare is no reason.</param>
    public async Task<string?> WhyQuorumNeedsItAsync(bool acceptsUnavoidable)
    {
        (int Id, long CaughtUpMs)[] voters;
        if (quorum.Describe() is { } described)
        {
            voters = [.. described.Voters.Select(static voter => (voter.Key.Id, voter.LastCaughtUpMs))];
        }
        else
        {
            try
            {
                DescribeQuorumResponse response = await describeQuorum().WithoutHostPool();
                DescribeQuorumResponse.PartitionData? found = response.Topics.FirstOrDefault()?.Partitions.FirstOrDefault();
                if (found is not { ErrorCode: ErrorCode.None })
                {
                    return $"the active controller does not describe the quorum: {found?.ErrorCode ?? response.ErrorCode}";
                }

                voters = [.. found.CurrentVoters.Select(static voter => (voter.ReplicaId, voter.LastCaughtUpTimestamp))];
            }
            catch (TimeoutException)
            {
                return "no active controller responds";
            }
        }

        if (!voters.Any(voter => voter.Id == cluster.NodeId)) return null;

        // The times are those of the leader's clock, and the leader is always caught up.
        long nowMs = voters.Max(static voter => voter.CaughtUpMs);
        int others = voters.Count(voter => voter.Id != cluster.NodeId && nowMs - voter.CaughtUpMs <= VoterLagMsMax);
        int majority = (voters.Length / 2) + 1;
        return others >= majority || (acceptsUnavoidable && voters.Length - 1 < majority)
            ? null : $"of {voters.Length} controllers {majority} are needed, and {others} others have all metadata";
    }
}
