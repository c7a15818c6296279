using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Controller;

/// <summary>Computes the leader and ISR changes when a broker joins or leaves.</summary>
internal static class LeadershipChanges
{
    /// <summary>Whether a broker leads any partition.</summary>
    public static bool Leads(ControllerContext context, int broker) =>
        context.Image.TopicsById.Values.Any(topic => topic.Partitions.Any(partition => partition.Leader == broker));

    /// <summary>Removes a broker from every ISR and moves its leaderships.</summary>
    /// <param name="isUncleanShutdown">True after an unclean shutdown, in which the broker may have lost its last writes.</param>
    /// <param name="isRolledBack">True if the broker has run with later metadata than this.</param>
    public static IEnumerable<IMessage> BrokerLeaves(
        ControllerContext context, int broker, bool isUncleanShutdown, bool isRolledBack = false)
    {
        foreach (TopicImage topic in InOrder(context.Image, partition => partition.Replicas.Contains(broker)))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                bool isEligible = partition.EligibleLeaderReplicas.Contains(broker);
                if (partition.Leader != broker && !partition.Isr.Contains(broker) && !(isUncleanShutdown && isEligible)) continue;

                // A member that stays and runs with this metadata shows that the ISR is current.
                bool isOutdated = isRolledBack && !partition.Isr.Any(id => id != broker && context.Sessions.FollowsThisLog(id));
                PartitionChangeRecord? record =
                    isOutdated ? RolledBackMetadata.GiveUpIsr(context.Image, topic, index, RollbackEvidence.MissingRecords) : null;
                record ??= new PartitionTransition(context, topic, index)
                {
                    TargetIsr = [.. partition.Isr.Where(id => id != broker)],
                    LeavingBroker = broker,
                    UncleanShutdownBroker = isUncleanShutdown ? broker : -1,
                    Election = context.ElectionOf(topic.Name),
                }.Build();
                if (record is not null) yield return record;
            }
        }
    }

    /// <summary>Removes a broker from the ISR and leadership of the partitions in its failed log directories (KIP-858).</summary>
    public static IEnumerable<IMessage> DirectoriesFail(ControllerContext context, int broker, Uuid[] directories)
    {
        foreach (TopicImage topic in InOrder(context.Image, partition => partition.Replicas.Contains(broker)))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                int at = Array.IndexOf(partition.Replicas, broker);
                if (at >= 0 && directories.Contains(partition.Directories[at]) && Leave(context, topic, index, broker) is { } record)
                {
                    yield return record;
                }
            }
        }
    }

    /// <summary>Removes a broker from the ISR and leadership of one partition.</summary>
    public static PartitionChangeRecord? Leave(ControllerContext context, TopicImage topic, int index, int broker)
    {
        PartitionImage partition = topic.Partitions[index];
        return partition.Leader != broker && !partition.Isr.Contains(broker)
            ? null
            : new PartitionTransition(context, topic, index)
            {
                TargetIsr = [.. partition.Isr.Where(id => id != broker)],
                LeavingBroker = broker,
                Election = context.ElectionOf(topic.Name),
            }.Build();
    }

    /// <summary>Moves the leaderships in a broker's full or stalled directories to in-sync replicas that write. No ISR changes.</summary>
    public static IEnumerable<IMessage> HandOverFromFaultyDirectories(ControllerContext context, int broker) => Elect(
        context,
        ElectionKind.Online,
        partition => partition.Leader == broker && partition.Isr.Length > 1 && context.Image.ConditionOf(broker, partition).IsFaulty(),
        static _ => true);

    /// <summary>Elects the preferred leader where it is in the ISR, for a limited number of partitions.</summary>
    public static IEnumerable<IMessage> Balance(ControllerContext context, int recordsMax) => Elect(
        context,
        ElectionKind.Preferred,
        static partition => partition.Replicas.Length > 1 && partition.Leader != partition.Replicas[0]
            && partition.Isr.Contains(partition.Replicas[0]),
        static _ => true).Take(recordsMax);

    /// <summary>Runs unclean elections for leaderless partitions whose topic allows them, for a limited number of partitions.</summary>
    public static IEnumerable<IMessage> ElectUnclean(ControllerContext context, int recordsMax) => Elect(
        context,
        ElectionKind.Unclean,
        static partition => partition.Leader == PartitionImage.NoLeader,
        context.AllowsUncleanElection).Take(recordsMax);

    /// <summary>Elects a returning broker as leader of leaderless partitions.</summary>
    public static IEnumerable<IMessage> BrokerReturns(ControllerContext context, int broker)
    {
        foreach (TopicImage topic in InOrder(context.Image, static partition => partition.Leader == PartitionImage.NoLeader))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (partition.Leader != PartitionImage.NoLeader || !partition.Replicas.Contains(broker)) continue;
                PartitionChangeRecord? record = new PartitionTransition(context, topic, index)
                {
                    ReturningBroker = broker,
                    Election = context.ElectionOf(topic.Name),
                }.Build();
                if (record is not null) yield return record;
            }
        }
    }

    private static IEnumerable<IMessage> Elect(
        ControllerContext context, ElectionKind election, Func<PartitionImage, bool> isWanted, Func<string, bool> isAllowed)
    {
        foreach (TopicImage topic in InOrder(context.Image, isWanted))
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (!isWanted(partition) || !isAllowed(topic.Name)) continue;
                PartitionChangeRecord? record = new PartitionTransition(context, topic, index) { Election = election }.Build();
                if (record is { Leader: >= 0 }) yield return record;
            }
        }
    }

    // Filters before sorting: most calls match nothing among a large number of topics.
    private static IEnumerable<TopicImage> InOrder(MetadataImage image, Func<PartitionImage, bool> concerns) =>
        image.TopicsByName.Values.Where(topic => topic.Partitions.Any(concerns))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal);
}
