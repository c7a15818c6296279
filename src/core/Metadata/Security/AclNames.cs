using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>Kafka's names for the parts of an ACL, as its tools and its authorizer log print them.</summary>
public static class AclNames
{
    /// <summary>The only name of the cluster resource.</summary>
    public const string Cluster = "kafka-cluster";

    /// <summary>Every resource of a type, every host.</summary>
    public const string Wildcard = "*";

    /// <summary>Every principal.</summary>
    public const string AnyUser = "User:*";

    /// <summary>Kafka's name for a resource type, such as TOPIC.</summary>
    public static string Of(AclResourceType type) => type switch
    {
        AclResourceType.TransactionalId => "TRANSACTIONAL_ID",
        AclResourceType.DelegationToken => "DELEGATION_TOKEN",
        _ => type.ToString().ToUpperInvariant(),
    };

    /// <summary>Kafka's name for an operation, such as CLUSTER_ACTION.</summary>
    public static string Of(AclOperation operation) => operation switch
    {
        AclOperation.ClusterAction => "CLUSTER_ACTION",
        AclOperation.DescribeConfigs => "DESCRIBE_CONFIGS",
        AclOperation.AlterConfigs => "ALTER_CONFIGS",
        AclOperation.IdempotentWrite => "IDEMPOTENT_WRITE",
        AclOperation.CreateTokens => "CREATE_TOKENS",
        AclOperation.DescribeTokens => "DESCRIBE_TOKENS",
        AclOperation.TwoPhaseCommit => "TWO_PHASE_COMMIT",
        _ => operation.ToString().ToUpperInvariant(),
    };

    /// <summary>An ACL as the authorizer log names it.</summary>
    public static string Describe(AccessControlEntryRecord acl) =>
        $"StandardAcl[resourceType={Of((AclResourceType)acl.ResourceType)}, resourceName={acl.ResourceName}, "
        + $"patternType={Upper((AclPatternType)acl.PatternType)}, principal={acl.Principal}, host={acl.Host}, "
        + $"operation={Of((AclOperation)acl.Operation)}, permissionType={Upper((AclPermission)acl.PermissionType)}]";

    private static string Upper<T>(T value)
        where T : struct, Enum => value.ToString().ToUpperInvariant();
}
