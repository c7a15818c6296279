namespace KafkaCompatBroker;

/// <summary>
/// Allows or denies an operation to a principal, from any host. As with kafka-acls.sh, one ACL is created for each resource that is set.
/// </summary>
public sealed class KafkaAcl
{
    /// <summary>The principal, such as <c>User:alice</c>, or <c>User:*</c> for everyone.</summary>
    public required string Principal { get; set; }

    /// <summary>The operation.</summary>
    public required KafkaAclOperation Operation { get; set; }

    /// <summary>A topic's name, or <c>*</c> for all topics.</summary>
    public string? Topic { get; set; }

    /// <summary>A group's id, or <c>*</c> for all groups.</summary>
    public string? Group { get; set; }

    /// <summary>A transactional id, or <c>*</c> for all of them.</summary>
    public string? TransactionalId { get; set; }

    /// <summary>Whether the ACL applies to the cluster resource.</summary>
    public bool Cluster { get; set; }

    /// <summary>Whether the topic, the group and the transactional id are prefixes instead of literal names.</summary>
    public bool Prefixed { get; set; }

    /// <summary>Whether the operation is denied. A denial takes precedence over ACLs that allow the operation.</summary>
    public bool Deny { get; set; }
}
