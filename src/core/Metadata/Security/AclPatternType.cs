namespace KafkaCompatBroker.Metadata.Security;

/// <summary>How the name of an ACL covers names of resources; <see cref="Any"/> and <see cref="Match"/> only in filters.</summary>
public enum AclPatternType : sbyte
{
    Unknown = 0,
    Any = 1,
    Match = 2,
    Literal = 3,
    Prefixed = 4,
}
