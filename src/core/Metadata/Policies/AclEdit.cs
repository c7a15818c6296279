using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>Why a change of an ACL needs a confirmation.</summary>
public enum AclRisk
{
    None,

    /// <summary>It is the first of a resource that everybody may use.</summary>
    LocksOutOthers,

    /// <summary>The requester could no longer change ACLs.</summary>
    LocksOutRequester,
}

/// <summary>
/// One change of ACLs by kafka-broker user, apply or the console: what they all refuse, what they ask about, and what they add so that a
/// removal grants nothing. Kafka's own tools and requests have none of these guards.
/// </summary>
public sealed class AclEdit
{
    private readonly Acl[] _before;
    private readonly HashSet<Acl> _removed;
    private readonly Acl[] _after;
    private readonly Lazy<bool> _mayBeOpen;
    private readonly Lazy<Requester?> _requester;

    /// <param name="before">All ACLs of the cluster.</param>
    /// <param name="mayBeOpen">Whether everybody may perhaps use a resource without ACLs.</param>
    /// <param name="requester">Null if it is unknown, and so may be anybody.</param>
    public AclEdit(Acl[] before, IEnumerable<Acl> added, IEnumerable<Acl> removed, Lazy<bool> mayBeOpen, Lazy<Requester?> requester)
    {
        (_before, _removed, _mayBeOpen, _requester) = (before, [.. removed.Intersect(before)], mayBeOpen, requester);
        Added = [.. added.Except(before)];
        _after = [.. before.Except(_removed), .. Added];
        Placeholders = _removed.Count == 0 || !mayBeOpen.Value ? []
            : [.. _removed.Select(AclPlaceholders.For).Distinct().Where(acl => IsUnprotected(acl, _after))];
    }

    /// <summary>Those that the cluster lacks.</summary>
    public Acl[] Added { get; }

    /// <summary>They must be created before anything is removed.</summary>
    public Acl[] Placeholders { get; }

    /// <summary>Why the change must not be made; null if it may.</summary>
    public string? FindRefusal() => Added.Concat(_removed).Select(FindRefusal).FirstOrDefault(static refusal => refusal is not null);

    /// <param name="acl">One that is added or removed.</param>
    public string? FindRefusal(Acl acl)
    {
        if (_removed.Contains(acl))
        {
            return !Placeholders.Contains(acl) ? null : $"Without this ACL, {StaticSecurity.AllowEveryone} would open {NameOf(acl)} to "
                + "everybody. If that is meant, remove it with kafka-acls.sh.";
        }

        if ((RuleMistakes.Find(acl) ?? RuleMistakes.FindInType(acl, _before, Added)) is { } mistake) return mistake;
        return acl.Operation != AclOperation.All || !acl.IsWildcard() || !Closes(acl) ? null
            : $"The brokers may have {StaticSecurity.AllowEveryone}=true. Then All on *, as an administrator has it, would lock out all "
                + $"clients that have no ACL. Remove that property, or put the user into {StaticSecurity.SuperUsers} instead.";
    }

    /// <param name="acl">One that is added or removed.</param>
    public AclRisk FindRisk(Acl acl) =>
        !_removed.Contains(acl) && Closes(acl) ? AclRisk.LocksOutOthers : LocksOutRequester(acl) ? AclRisk.LocksOutRequester : AclRisk.None;

    /// <summary>What the requester has to confirm; null if nothing.</summary>
    public string? FindWarning()
    {
        ILookup<AclRisk, string> names = Added.Concat(_removed).ToLookup(FindRisk, NameOf);
        List<string> warnings = [];
        if (names.Contains(AclRisk.LocksOutOthers))
        {
            string closed = string.Join(", ", names[AclRisk.LocksOutOthers].Distinct());
            warnings.Add($"With {StaticSecurity.AllowEveryone}, the first ACL of {closed} may lock out all who have no ACL.");
        }

        if (names.Contains(AclRisk.LocksOutRequester))
        {
            warnings.Add("This may take away your own permission to change ACLs, and you may be the last administrator.");
        }

        return warnings is [] ? null : string.Join(' ', warnings);
    }

    private static bool IsUnprotected(Acl acl, Acl[] acls) => !RuleMistakes.NamesNoTopic(acl) && !Array.Exists(acls, any => any.Spans(acl));

    private static string NameOf(Acl acl) =>
        $"{acl.ResourceType} {acl.ResourceName}{(acl.PatternType == AclPatternType.Prefixed ? "*" : "")}";

    private bool Closes(Acl acl) => _mayBeOpen.Value && IsUnprotected(acl, _before);

    private bool LocksOutRequester(Acl acl)
    {
        // Every front end lists the ACLs before it changes them. A grant of Alter implies Describe, so only a denial takes that away.
        bool mayHideAcls = acl is { Operation: AclOperation.Describe, Permission: AclPermission.Deny } && !_removed.Contains(acl);
        bool mayMatter = mayHideAcls || acl.Operation is AclOperation.Alter or AclOperation.All;
        if (acl.ResourceType != AclResourceType.Cluster || !mayMatter) return false;
        if (_requester.Value is not { Identity: var own } requester) return _removed.Contains(acl);
        if (requester.IsSuperUser || !own.Matches(acl.Principal)) return false;

        // Placeholders keep the cluster closed, so only the ACLs count.
        (AclTrial now, AclTrial then) = (new(_before, isOpen: false), new(_after, isOpen: false));
        return AclTrial.HostsOf(_before.Concat(Added)).Any(host => now.AllowsOnCluster(own, host, AclOperation.Alter)
            && !(then.AllowsOnCluster(own, host, AclOperation.Alter) && then.AllowsOnCluster(own, host, AclOperation.Describe)));
    }
}
