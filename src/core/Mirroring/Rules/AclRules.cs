using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>What an ACL is for. The first kind that fits counts. <see cref="AclRules"/> describes each.</summary>
internal enum AclKind
{
    Promoted,
    Local,
    Administrator,
    Mirrored,
    Hidden,
    FuturePrefix,
    FutureTopic,
    ExcludedTopic,
    GroupOfPromotedUser,
    GroupOfLocalUser,
    Other,
}

/// <summary>Which changes a mirror makes to the ACLs of one kind.</summary>
/// <param name="Scope">Completes "An ACL for", in warnings and in the manual.</param>
internal sealed record AclRule(bool RemovesGrant, bool AddsDenial, bool AddsGrant, bool RemovesDenial, string Scope)
{
    public bool Allows(Acl acl, bool isRemoval) =>
        AclChanges.IsDenial(acl) ? (isRemoval ? RemovesDenial : AddsDenial) : (isRemoval ? RemovesGrant : AddsGrant);
}

/// <summary>Decides which ACLs follow the source. The table in docs/reference/copy-rules.md is generated from this one.</summary>
internal static class AclRules
{
    public static AclRule For(AclKind kind) => kind switch
    {
        // The columns: removes a grant, adds a denial, adds a grant, removes a denial.
        AclKind.Promoted => new(false, false, false, false, "a promoted topic"),
        AclKind.Local => new(false, false, false, false, "local topics only"),

        // The mirror's own user is one, and must not lock itself out.
        AclKind.Administrator => new(false, false, true, false, "an administrator of this cluster"),
        AclKind.Mirrored => new(true, true, true, true, "a mirrored topic"),

        // It may have been deleted, and then the source's grants are not meant for the records of the copy.
        AclKind.Hidden => new(true, true, false, false, "a copy whose topic the source hides from the mirror's user"),

        // An ACL is often added before its topic is created, at either side.
        AclKind.FuturePrefix => new(true, true, true, false, "a prefix that matches no topic here"),
        AclKind.FutureTopic => new(false, true, true, false, "a topic that does not exist here, and would be mirrored"),
        AclKind.ExcludedTopic => new(false, true, false, false, "a topic that does not exist here, and is excluded"),

        // The right to a topic is of no use without these.
        AclKind.GroupOfPromotedUser => new(false, false, true, true, "a group or transactional id of a promoted topic's user"),
        AclKind.GroupOfLocalUser => new(false, true, true, true, "a group or transactional id of a local topic's user"),
        AclKind.Other => new(true, true, true, true, "any other resource"),
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };
}
