namespace KafkaCompatBroker.Coordinators.Groups;

/// <summary>A group has started a rebalance; reported so that operators can see the reason.</summary>
/// <param name="Generation">The generation that ends, or the epoch that begins.</param>
/// <param name="Reason">The reason, which may include text from a client.</param>
public sealed record RebalanceBegan(string GroupId, int Generation, string Reason) : ShardEffect;

/// <summary>A group's membership has been settled for a new generation.</summary>
/// <param name="Generation">The new generation.</param>
public sealed record RebalanceEnded(string GroupId, int Generation, int MemberCount) : ShardEffect;

/// <summary>A member's session has expired.</summary>
/// <param name="MemberId">The member, which is in the group no more.</param>
public sealed record MemberFailed(string GroupId, string MemberId) : ShardEffect;
