namespace KafkaCompatBroker.Metadata.Security;

/// <summary>The type of an ACL's resource; the numbers are those of the protocol and of metadata records.</summary>
public enum AclResourceType : sbyte
{
    Unknown = 0,
    Any = 1,
    Topic = 2,
    Group = 3,
    Cluster = 4,
    TransactionalId = 5,
    DelegationToken = 6,
    User = 7,
}
