using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>One ACL, parsed for matching.</summary>
internal sealed class AclEntry(AccessControlEntryRecord record)
{
    private readonly HostPattern _host = new(record.Host);
    private readonly AclOperation _operation = (AclOperation)record.Operation;

    public AccessControlEntryRecord Record { get; } = record;

    public bool IsDeny { get; } = record.PermissionType == (sbyte)AclPermission.Deny;

    /// <summary>0 for a literal name.</summary>
    public int PrefixLength { get; } = record.PatternType == (sbyte)AclPatternType.Prefixed ? record.ResourceName.Length : 0;

    /// <summary>Whether the ACL names this operation or ALL for this host. Implied operations do not count.</summary>
    public bool Names(AclOperation operation, ClientAddress host) =>
        (_operation == operation || _operation == AclOperation.All) && _host.Matches(host);

    /// <summary>Whether the ACL applies to the operation from this host, including the operations that an ALLOW implies.</summary>
    public bool Covers(AclOperation operation, ClientAddress host) =>
        (_operation == operation || _operation == AclOperation.All || (!IsDeny && ImpliedOperations.Implies(_operation, operation)))
        && _host.Matches(host);
}
