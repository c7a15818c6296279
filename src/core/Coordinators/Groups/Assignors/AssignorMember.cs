using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Assignors;

/// <summary>What an assignor knows of a member.</summary>
/// <param name="InstanceId">Id of a static member, which outlives its member id; null for a dynamic one.</param>
/// <param name="Topics">Ids of the existing topics to which it subscribes; members with the same subscription may share the set.</param>
/// <param name="Target">The member's previous target assignment.</param>
public sealed record AssignorMember(string MemberId, string? InstanceId, IReadOnlySet<Uuid> Topics, PartitionsByTopic Target);
