using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Replication.Tests;

/// <summary>A leader, and what its followers and the controller send it.</summary>
internal static class LeadingReplicas
{
    public const int Local = 1;
    public const long LagMs = 1000;
    public const long BrokerEpoch = 77;

    public static LocalReplica Leader(int[] replicas, int[] isr)
    {
        LocalReplica leader = new(Local) { LagTimeMaxMs = LagMs };
        leader.Assign(new(Local, 0, 0, replicas, isr), 0);
        return leader;
    }

    public static IsrProposal? Fetch(LocalReplica leader, int replica, long offset, long nowMs)
    {
        Assert.Equal(ErrorCode.None, leader.FollowerFetched(new(replica, offset, 0, nowMs), out IsrProposal? proposal));
        return proposal;
    }

    public static bool Respond(LocalReplica leader, IsrProposal proposal, ErrorCode error, int partitionEpoch, int[] isr) =>
        leader.HandleProposalResponse(proposal, error, new(Local, 0, partitionEpoch, leader.Assignment.Replicas, isr), 0);

    public static IEnumerable<int> Ids(IsrProposal? proposal) => proposal!.Members.Select(static member => member.BrokerId);
}
