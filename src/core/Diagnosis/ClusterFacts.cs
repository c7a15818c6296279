using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Diagnosis;

/// <summary>What is known of the cluster as a whole. What could not be found out keeps its default, and causes no finding.</summary>
public sealed record ClusterFacts(IReadOnlyList<MemberFacts> Members, IReadOnlyList<TopicFacts> Topics)
{
    public bool HasController { get; init; } = true;

    /// <summary>Whether kafka-broker nodes and kafka-broker balance work in this cluster.</summary>
    public bool HasBalancer { get; init; }

    /// <summary>Why the balancer moves nothing although it has work.</summary>
    public IReadOnlyList<string> Obstacles { get; init; } = [];

    /// <summary>A sentence for each rule that is invalid or matches no topic.</summary>
    public IReadOnlyList<string> UnusedRules { get; init; } = [];

    /// <summary>The ACLs that deny something to a group, if groups are configured.</summary>
    public IReadOnlyList<string> GroupDenials { get; init; } = [];

    /// <summary>A sentence for each node that knows no groups, and for each invalid list of members.</summary>
    public IReadOnlyList<string> IgnoredGroups { get; init; } = [];

    /// <summary>Null if no backup was recorded.</summary>
    public long? BackupAgeMs { get; init; }
}

/// <summary>A broker or a voter, as the other nodes see it.</summary>
public sealed record MemberFacts(int Id)
{
    public bool IsBroker { get; init; }

    public bool IsFenced { get; init; }

    /// <summary>Null without broker.rack, and for a broker that is being drained.</summary>
    public string? Rack { get; init; }

    public bool IsVoter { get; init; }

    /// <summary>Whether it is a voter that has not had the whole metadata log for some seconds.</summary>
    public bool IsBehind { get; init; }

    public bool IsInMaintenance { get; init; }

    /// <summary>Any text that tells releases apart; null if it is not known.</summary>
    public string? Release { get; init; }

    public static int[] VotersBehind(DescribeQuorumResponse.PartitionData quorum) =>
        VotersBehind(quorum.CurrentVoters.ToArray(static voter => (voter.ReplicaId, voter.LastCaughtUpTimestamp)));

    /// <param name="voters">Each voter, and when it last had the whole log by the leader's clock.</param>
    public static int[] VotersBehind((int Id, long CaughtUpMs)[] voters)
    {
        // Voters fetch twice a second. The leader is always caught up, so the latest time is the present on its clock.
        const long LagMsMax = 5_000;
        long latestMs = voters.Select(static voter => voter.CaughtUpMs).DefaultIfEmpty().Max();
        return voters.Where(voter => latestMs - voter.CaughtUpMs > LagMsMax).ToArray(static voter => voter.Id);
    }
}

/// <param name="Leader">Negative if there is none.</param>
/// <param name="Replicas">Those that are being added, too.</param>
/// <param name="Isr">The in-sync replicas.</param>
/// <param name="Adding">The replicas that a reassignment adds.</param>
public sealed record PartitionFacts(int Leader, int[] Replicas, int[] Isr, int[] Adding)
{
    /// <summary>The number of replicas before a reassignment in progress.</summary>
    public int Factor => Replicas.Length - Adding.Length;
}

public sealed record TopicFacts(string Name, PartitionFacts[] Partitions)
{
    /// <summary>Null if it is not known.</summary>
    public int? MinInSync { get; init; }

    /// <summary>Whether min.insync.replicas is set on the topic itself.</summary>
    public bool HasOwnMinimum { get; init; }

    /// <summary>The time since a mirrored topic was last complete; null for other topics.</summary>
    public long? MirrorAgeMs { get; init; }
}
