using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>The result of authorizing one operation.</summary>
/// <param name="IsAllowed">Whether it may be done.</param>
/// <param name="Rule">Why: SuperUser, DefaultAllow or DefaultDeny; null when an ACL decided.</param>
/// <param name="Acl">The ACL that decided; null when none did.</param>
public readonly record struct AclVerdict(bool IsAllowed, string? Rule, AccessControlEntryRecord? Acl)
{
    /// <summary>The reason as the audit log has it.</summary>
    public string Reason => Acl is null ? Rule! : $"MatchingAcl(acl={AclNames.Describe(Acl)})";
}
