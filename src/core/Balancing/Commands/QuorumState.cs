using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>The controller quorum as its leader sees it.</summary>
/// <param name="Voters">The ids of all voters.</param>
/// <param name="CaughtUp">Those that have recently had the whole log.</param>
/// <param name="IsDynamic">Whether voters can be removed (KIP-853).</param>
public sealed record QuorumState(IReadOnlyList<int> Voters, IReadOnlyList<int> CaughtUp, bool IsDynamic)
{
    /// <summary>A node that follows is caught up twice a second; one that has just stopped counts as caught up for so long.</summary>
    public const long LagMsMax = 2_000;

    /// <summary>The other nodes that have recently had the whole log; null if that is not known.</summary>
    public IReadOnlyList<int>? Observers { get; init; }

    /// <summary>The directory ids of the voters.</summary>
    public IReadOnlyDictionary<int, Uuid> Directories { get; init; } = new Dictionary<int, Uuid>();

    /// <param name="voters">Each voter, and when it last had the whole log by the leader's clock.</param>
    /// <param name="isDynamic">Whether voters can be removed.</param>
    /// <param name="observers">The same for the other nodes.</param>
    public static QuorumState Of(
        IReadOnlyList<(int Id, long CaughtUpMs)> voters, bool isDynamic, IReadOnlyList<(int Id, long CaughtUpMs)>? observers = null)
    {
        // The leader is always caught up, so the latest time is the present on its clock.
        long latestMs = voters.Select(static voter => voter.CaughtUpMs).DefaultIfEmpty().Max();
        return new(voters.ToArray(static voter => voter.Id), Recent(voters), isDynamic)
        {
            Observers = observers is null ? null : Recent(observers),
        };

        int[] Recent(IReadOnlyList<(int Id, long CaughtUpMs)> nodes) =>
            nodes.Where(node => latestMs - node.CaughtUpMs <= LagMsMax).ToArray(static node => node.Id);
    }

    /// <summary>Whether a node is known not to follow the metadata log. That shows long before a broker's session ends.</summary>
    public bool IsSilent(int id) => !CaughtUp.Contains(id) && Observers?.Contains(id) == false;

    /// <summary>Whether a node follows with a new disk, while its vote still belongs to the lost one.</summary>
    public bool HasLostVote(int id) => IsDynamic && Voters.Contains(id) && !CaughtUp.Contains(id) && Observers?.Contains(id) == true;

    /// <summary>Whether a decommissioned voter may be removed now. Others may have failed while it was drained.</summary>
    public bool MayRemove(MetadataImage image, int id) => 2 * CaughtUp.Count(voter => voter != id) > Voters.Count - 1
        && (!OwnNotes.Of(image).ContainsKey(BalanceNotes.Of(BalanceNotes.Spare, id)) || CanSpareOneOf(StayingWithout(image, id)));

    /// <summary>The other voters that are not being decommissioned.</summary>
    internal int[] StayingWithout(MetadataImage image, int id) =>
        [.. Voters.Where(voter => voter != id && image.IntentOf(voter) != NodeIntent.Decommission)];

    /// <summary>Whether a quorum of these voters has a majority that is caught up after one more has failed.</summary>
    internal bool CanSpareOneOf(int[] voters) => 2 * (voters.Count(CaughtUp.Contains) - 1) > voters.Length;
}
