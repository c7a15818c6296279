namespace KafkaCompatBroker.Metadata.Security;

/// <summary>Whether an ACL allows or denies; numbers as in the protocol and in metadata records.</summary>
public enum AclPermission : sbyte
{
    Unknown = 0,
    Any = 1,
    Deny = 2,
    Allow = 3,
}
