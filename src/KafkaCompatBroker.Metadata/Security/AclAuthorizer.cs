namespace KafkaCompatBroker.Metadata.Security;

/// <summary>
/// Authorizes operations as Kafka's StandardAuthorizer does. Super users may do everything; otherwise any matching DENY wins over any
/// matching ALLOW. An ACL matches by literal name, by prefix or by <c>*</c>. It allocates nothing.
/// </summary>
/// <param name="superUsers">Principals such as <c>User:admin</c>.</param>
/// <param name="allowsUnprotected">allow.everyone.if.no.acl.found</param>
public sealed class AclAuthorizer(IReadOnlySet<string> superUsers, bool allowsUnprotected)
{
    private const string SuperUser = "SuperUser";

    // Kafka authorizes a topic of this name to find the result for a resource that has no ACL of its own.
    private const string AnyName = "hardcode";

    public bool IsSuperUser(string principal) => superUsers.Contains(principal);

    /// <summary>Authorizes one operation on one resource.</summary>
    /// <param name="acls">The current ACLs.</param>
    /// <param name="principal">Type and name, as in ACLs.</param>
    /// <param name="host">The client's address.</param>
    public AclVerdict Decide(AclIndex acls, string principal, ClientAddress host, AclOperation operation, AclResourceType type, string name)
    {
        if (superUsers.Contains(principal)) return new AclVerdict(true, SuperUser, null);
        var search = new Search(principal, host, operation);
        AclNode node = acls.Of(type);
        ReadOnlySpan<char> star = AclNames.Wildcard;
        if (name != AclNames.Wildcard && node.Next(ref star) is { } wildcard && star.IsEmpty && search.Look(wildcard.Literal))
        {
            return search.Verdict(allowsUnprotected);
        }

        ReadOnlySpan<char> rest = name;
        for (AclNode? next = node; next is not null; next = next.Next(ref rest))
        {
            if (search.Look(next.Prefixed) || (rest.IsEmpty && search.Look(next.Literal))) break;
        }

        return search.Verdict(allowsUnprotected);
    }

    /// <summary>Whether the principal may perform the operation on at least one resource of the type.</summary>
    public bool IsAllowedForAnyResource(AclIndex acls, string principal, ClientAddress host, AclOperation operation, AclResourceType type)
    {
        if (Decide(acls, principal, host, operation, type, AnyName).IsAllowed) return true;
        AclNode root = acls.Of(type);
        ReadOnlySpan<char> star = AclNames.Wildcard;
        AclSet wildcard = root.Next(ref star) is { } node && star.IsEmpty ? node.Literal : AclSet.Empty;
        if (Has(wildcard, isDeny: true)) return false;
        return Has(wildcard, isDeny: false) || HasPermission(root);

        bool HasPermission(AclNode at)
        {
            // A prefixed DENY covers the whole subtree.
            if (Has(at.Prefixed, isDeny: true)) return false;
            if (Has(at.Prefixed, isDeny: false)) return true;
            if (Has(at.Literal, isDeny: false) && !Has(at.Literal, isDeny: true)) return true;
            foreach (AclNode child in at.Children)
            {
                if (HasPermission(child)) return true;
            }

            return false;
        }

        bool Has(AclSet set, bool isDeny)
        {
            foreach (AclEntry entry in set.Of(principal))
            {
                if (entry.IsDeny == isDeny && entry.Names(operation, host)) return true;
            }

            foreach (AclEntry entry in set.Of(AclNames.AnyUser))
            {
                if (entry.IsDeny == isDeny && entry.Names(operation, host)) return true;
            }

            return false;
        }
    }

    private ref struct Search(string principal, ClientAddress host, AclOperation operation)
    {
        private AclEntry? _allowing;
        private AclEntry? _denying;
        private bool _isProtected;

        /// <summary>Checks the ACLs of one resource pattern; true when a DENY ends the search.</summary>
        public bool Look(AclSet set)
        {
            if (set.IsEmpty) return false;
            _isProtected = true;
            return Look(set.Of(principal)) || Look(set.Of(AclNames.AnyUser));
        }

        public readonly AclVerdict Verdict(bool allowsUnprotected) =>
            _denying is not null ? new AclVerdict(false, null, _denying.Record)
            : _allowing is not null ? new AclVerdict(true, null, _allowing.Record)
            : !_isProtected && allowsUnprotected ? new AclVerdict(true, "DefaultAllow", null)
            : new AclVerdict(false, "DefaultDeny", null);

        private bool Look(ReadOnlySpan<AclEntry> entries)
        {
            foreach (AclEntry entry in entries)
            {
                if (!entry.Covers(operation, host)) continue;
                if (entry.IsDeny)
                {
                    _denying = entry;
                    return true;
                }

                _allowing ??= entry;
            }

            return false;
        }
    }
}
