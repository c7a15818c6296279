using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Image;

namespace KafkaCompatBroker.Balancing.Control;

/// <summary>What the balancer has found and planned outside the controller's turn.</summary>
public sealed class BalanceRound
{
    internal BalanceRound(
        BalanceView view, ClusterSurvey survey, DiskReports disks, List<Move> wave, IReadOnlyCollection<int> voters, long nowMs)
    {
        View = view;
        Survey = survey;
        Disks = disks;
        Wave = wave;
        Voters = voters;
        NowMs = nowMs;
    }

    /// <summary>Decommissioned brokers that are empty and still have to leave the quorum.</summary>
    public IEnumerable<int> VotersToRemove => Voters.Where(id => View.Image.IntentOf(id) == NodeIntent.Decommission && IsEmpty(id));

    internal BalanceView View { get; }

    internal ClusterSurvey Survey { get; }

    internal DiskReports Disks { get; }

    internal List<Move> Wave { get; }

    internal IReadOnlyCollection<int> Voters { get; }

    internal long NowMs { get; }

    /// <summary>Whether all goals were planned and nothing is left to move.</summary>
    internal bool IsBalanced { get; init; }

    internal bool HasOperatorPauseEnded { get; init; }

    internal bool IsEmpty(int brokerId) => Survey.Nodes.GetValueOrDefault(brokerId) is null or { Replicas: 0 };
}
