using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>One request that adds or removes ACLs.</summary>
public sealed record AclStep(bool IsRemoval, IReadOnlyList<Acl> Acls);

/// <summary>
/// The steps from the destination's ACLs to the source's. Each must succeed before the next begins: then no principal has, at any moment,
/// a right that it has neither before nor afterwards.
/// </summary>
public static class AclChanges
{
    /// <summary>
    /// The ACLs of the principals of acls.principals, or all without it. A denial for everyone binds these principals too. It becomes a
    /// denial for each of them, so that it takes nothing from the destination's other users.
    /// </summary>
    public static Acl[] Chosen(IReadOnlyList<Acl> source, CopyFilter filter) => Chosen(source, filter, LeftOut(source, filter).Keys);

    /// <summary>
    /// The grants that are not copied, each with the reason. Anybody may be in a group, so where a grant or a denial is for one, the grant
    /// is safe only together with the denial. So is a grant for everyone.
    /// </summary>
    public static Dictionary<Acl, string> LeftOut(IReadOnlyList<Acl> source, CopyFilter filter)
    {
        Acl[] others = [.. source.Where(acl => filter.HasPrincipals && IsDenial(acl) && !filter.HasPrincipal(acl.Principal))];
        Acl[] ofGroups = Array.FindAll(others, IsOfGroup);
        return (from grant in source.Distinct()
                where !IsDenial(grant) && filter.HasPrincipal(grant.Principal)
                from denial in (MayMeanAnybody(grant) ? others : ofGroups).Where(denial => MayLimit(denial, grant)).Take(1)
                let cause = IsOfGroup(grant) || IsOfGroup(denial) ? "may limit it through a group" : "limits it"
                let wide = IsOfGroup(grant) || IsOfGroup(denial) ? "the ACL of the group" : "the grant"
                select (grant, $"The ACL \"{grant}\" is not added, because \"{denial}\" {cause}. "
                    + $"Add {denial.Principal} to acls.principals, or replace {wide} by ACLs of users.")).ToDictionary();
    }

    /// <summary>The denials for groups that some steps add. A cluster with groups refuses them.</summary>
    public static Acl[] GroupDenials(AclStep[] steps) => [.. Of(steps, isRemoval: false).Where(IsDenial).Where(IsOfGroup)];

    /// <summary>Takes out denials that were refused, and the changes that give a right which one of them may limit.</summary>
    public static (AclStep[] Steps, Acl[] Withheld) Withhold(Acl[] denials, AclStep[] steps)
    {
        Acl[] added = Of(steps, isRemoval: false);
        Acl[] removed = Of(steps, isRemoval: true);
        Acl[] unadded = [.. denials, .. added.Where(static acl => !IsDenial(acl) && !AclPlaceholders.IsOne(acl)).Where(IsLimited)];
        Acl[] kept = [.. removed.Where(IsDenial).Where(IsLimited)];
        AclStep[] rest = Steps([.. added.Except(unadded), .. unadded.Select(AclPlaceholders.For)], [.. removed.Except(kept)]);
        return (rest, [.. unadded, .. kept]);

        bool IsLimited(Acl acl) => denials.Any(denial => MayLimit(denial, acl with { Permission = AclPermission.Allow }));
    }

    /// <summary>A restore removes nothing.</summary>
    public static AclStep[] ForRestore(IEnumerable<Acl> source, IEnumerable<Acl> ours) => Steps([.. source.Except(ours)], []);

    /// <summary>A mirror leaves other principals alone, and the ACLs on the cluster, on which the command itself depends.</summary>
    public static AclStep[] ForMirror(IReadOnlyList<Acl> source, IReadOnlyList<Acl> ours, CopyFilter filter, Action<string>? warn = null)
    {
        Dictionary<Acl, string> leftOut = LeftOut(source, filter);
        foreach (string reason in leftOut.Values) warn?.Invoke(reason);
        Acl[] wanted = [.. Chosen(source, filter, leftOut.Keys).Where(IsMirrored)];

        // A grant that both sides have stays, even if it would not be added now. Then the denials that limit it here must stay too.
        Acl[] unlimited = [.. leftOut.Keys.Intersect(ours)];
        IEnumerable<Acl> removed =
            from acl in ours.Except(wanted).Except(source)
            where IsMirrored(acl) && filter.HasPrincipal(acl.Principal) && !AclPlaceholders.IsOne(acl)
            where !unlimited.Any(grant => MayLimit(acl, grant))
            select acl;
        return Steps([.. wanted.Except(ours)], [.. removed]);

        static bool IsMirrored(Acl acl) => acl.ResourceType != AclResourceType.Cluster;
    }

    /// <summary>The principals that may change ACLs themselves. A mirror's own user is one of them, or a super user.</summary>
    /// <param name="readIdentity">The command's own user and groups. Of a group's members, only that user counts.</param>
    public static HashSet<string> Administrators(IEnumerable<Acl> acls, Func<Identity?> readIdentity)
    {
        HashSet<string> principals =
        [
            .. from acl in acls
               where acl is { ResourceType: AclResourceType.Cluster, Operation: AclOperation.Alter or AclOperation.All } && !IsDenial(acl)
               select acl.Principal,
        ];
        if (principals.Any(GroupSet.IsGroup) && readIdentity() is { } own && principals.Any(own.IsMemberOf)) principals.Add(own.User);
        return principals;
    }

    internal static Acl[] Of(AclStep[] steps, bool isRemoval) =>
        [.. steps.Where(step => step.IsRemoval == isRemoval).SelectMany(static step => step.Acls)];

    internal static AclStep[] Steps(Acl[] added, Acl[] removed)
    {
        AclStep[] steps =
        [
            new(IsRemoval: false, Array.FindAll(added, IsDenial)),
            new(IsRemoval: false, Array.FindAll(added, acl => !IsDenial(acl))),
            new(IsRemoval: true, Array.FindAll(removed, acl => !IsDenial(acl))),
            new(IsRemoval: true, Array.FindAll(removed, IsDenial)),
        ];
        return Array.FindAll(steps, static step => step.Acls.Count > 0);
    }

    private static Acl[] Chosen(IReadOnlyList<Acl> source, CopyFilter filter, IReadOnlyCollection<Acl> leftOut)
    {
        if (!filter.HasPrincipals) return [.. source];
        Acl[] placeholders = [.. source.Where(AclPlaceholders.IsOne).Union(leftOut.Select(AclPlaceholders.For))];
        Acl[] chosen = [.. source.Where(acl => filter.HasPrincipal(acl.Principal)).Except([.. leftOut, .. placeholders])];
        if (filter.HasPrincipal(AclNames.AnyUser)) return [.. chosen, .. placeholders];
        string[] principals = [.. chosen.Select(static acl => acl.Principal).Where(static name => !GroupSet.IsGroup(name)).Distinct()];
        return
        [
            .. chosen.Union(
                from denial in source
                where IsDenial(denial) && denial.Principal == AclNames.AnyUser
                from principal in principals
                select denial with { Principal = principal }),
            .. placeholders,
        ];
    }

    internal static bool Overlap(Acl one, Acl other) => one.ResourceType == other.ResourceType && (IsDenial(one) || IsDenial(other))
        && (one.Principal == other.Principal || MayMeanAnybody(one) || MayMeanAnybody(other))
        && (one.Matches(other.ResourceName) || other.Matches(one.ResourceName));

    private static bool MayMeanAnybody(Acl acl) => acl.Principal == AclNames.AnyUser || IsOfGroup(acl);

    // Other operations imply the two that describe.
    private static bool MayLimit(Acl denial, Acl grant) => Overlap(denial, grant) && (denial.Operation == grant.Operation
        || grant.Operation == AclOperation.All || denial.Operation is AclOperation.All or AclOperation.Describe
        || (denial.Operation, grant.Operation) is (AclOperation.DescribeConfigs, AclOperation.AlterConfigs));

    private static bool IsOfGroup(Acl acl) => GroupSet.IsGroup(acl.Principal);

    internal static bool IsDenial(Acl acl) => acl.Permission == AclPermission.Deny;
}
