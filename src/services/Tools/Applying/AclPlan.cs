using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>The differences between the files' ACLs and the cluster's.</summary>
internal sealed class AclPlan
{
    private readonly ClusterFileSet _files;
    private readonly PlanReport _report;
    private readonly Dictionary<Acl, Place> _wanted = [];

    public AclPlan(ClusterFileSet files, ClusterState state, PlanReport report)
    {
        (_files, _report) = (files, report);
        foreach (WantedAcl each in files.All.Users.SelectMany(static user => user.Acls).Where(static each => !each.IsDeleted))
        {
            _wanted.TryAdd(each.Acl, each.Place);
        }

        Acl[] unlisted = [.. (state.Acls ?? []).Where(acl => !_wanted.ContainsKey(acl))];
        Removed = Array.FindAll(unlisted, files.Revokes);
        Edit = new(state.Acls ?? [], _wanted.Keys, Removed, state.MayBeOpen, state.Caller);
        if (state.Acls is null)
        {
            report.Errors.AddRange(files.All.Users.Where(static user => !user.IsDeleted)
                .Select(static user => new FileError(user.Place, "The cluster has no authorizer, so it can grant nothing.")));
            return;
        }

        report.Errors.AddRange(
            (from acl in Edit.Added.Concat(Removed)
             let refusal = Edit.FindRefusal(acl) ?? FindObstruction(acl, state.Caller)
             where refusal is not null
             select new FileError(PlaceOf(acl), refusal)).DistinctBy(static error => error.Place));
        RemovedFromCaller = Array.FindAll(Removed, acl => state.Caller.Value?.Identity.Matches(acl.Principal) != false);
        MayLockOutCaller = RemovedFromCaller is not [];
        ILookup<string, Acl> added = Edit.Added.ToLookup(static acl => acl.Principal);
        ILookup<string, Acl> removed = Removed.ToLookup(static acl => acl.Principal);
        ILookup<string, Acl> kept = state.Acls.Except(Removed).Concat(Edit.Added).ToLookup(static acl => acl.Principal);
        foreach (string principal in files.All.Users.Select(static user => user.Principal).Union(removed.Select(static own => own.Key)))
        {
            Describe('+', principal, added[principal], kept[principal]);
            Describe('-', principal, removed[principal], kept[principal]);
        }

        FindDrift([.. unlisted.Except(Removed).OrderBy(static acl => acl.Principal, StringComparer.Ordinal)], state.Acls);
    }

    public AclEdit Edit { get; }

    public Acl[] Removed { get; }

    /// <summary>What the caller itself may lose. That is removed last, because the other changes may need it.</summary>
    public Acl[] RemovedFromCaller { get; } = [];

    /// <summary>Whether the caller may be unable to read the cluster afterward.</summary>
    public bool MayLockOutCaller { get; private set; }

    private static string NameOf(string principal) => WantedUser.UserOf(principal) ?? principal;

    // A prefix does not reach every subject whose name begins with it.
    private static bool IsImplied(Acl acl, IEnumerable<Acl> kept) =>
        acl is { Permission: AclPermission.Allow, Operation: AclOperation.Describe or AclOperation.DescribeConfigs }
        && kept.Any(other => other.Permission == AclPermission.Allow && (other.Host == acl.Host || other.Host == AclNames.Wildcard)
            && (other.Operation == AclOperation.All || ImpliedOperations.Implies(other.Operation, acl.Operation))
            && other.Spans(acl) && (!Grants.IsOfSubject(acl) || acl.Spans(other)));

    // No grant beats a denial, so one team's would stop the plans of all.
    private string? FindObstruction(Acl acl, Lazy<Requester?> caller) =>
        acl is { Permission: AclPermission.Deny, ResourceType: AclResourceType.Topic } && _wanted.ContainsKey(acl)
        && (Grants.IsOfSubject(acl) || acl.Operation is not (AclOperation.Read or AclOperation.Write)) && _files.OwnerOf(acl) is not null
        && (acl.Principal == AclNames.AnyUser || caller.Value?.Identity.Matches(acl.Principal) == true)
            ? "This denial would also stop apply. Name other users, or deny only Read and Write on a topic." : null;

    private Place PlaceOf(Acl acl) => _wanted.TryGetValue(acl, out Place place) ? place
        : _files.All.Users.Find(user => user.Principal == acl.Principal)?.Place ?? _files.OwnerOf(acl)!.Place;

    /// <param name="kept">The principal's ACLs after the change.</param>
    private void Describe(char sign, string principal, IEnumerable<Acl> acls, IEnumerable<Acl> kept)
    {
        var kinds = acls.GroupBy(acl => (Risk: Edit.FindRisk(acl), acl.Permission, IsImplied: sign == '-' && IsImplied(acl, kept)));
        foreach (var alike in kinds.OrderBy(static alike => alike.Key))
        {
            bool isDenial = alike.Key.Permission == AclPermission.Deny;
            MayLockOutCaller |= alike.Key.Risk != AclRisk.None || (isDenial && sign == '+');
            string? risk = alike.Key.Risk switch
            {
                AclRisk.LocksOutOthers => "may lock out all who have no ACL",
                AclRisk.LocksOutRequester => "may be your own",
                _ when isDenial => sign == '+' ? "denies access" : "ends a denial",
                _ => sign == '-' && !alike.Key.IsImplied ? "revokes access" : null,
            };
            _report.Changes.AddRange(
                UserRights.Lines(alike).Select(line => new PlannedChange(sign, "user", NameOf(principal), line, risk)));
        }
    }

    /// <param name="staying">The ACLs that no file lists, and that are not removed.</param>
    private void FindDrift(Acl[] staying, Acl[] all)
    {
        HashSet<string> administrators =
        [
            .. from acl in all
               where acl is { ResourceType: AclResourceType.Cluster, Operation: AclOperation.Alter or AclOperation.All }
               where acl.Permission == AclPermission.Allow && acl.Principal != AclNames.AnyUser
               select acl.Principal,
        ];

        // A team's file alone cannot tell whether the platform has meant an ACL on a wider pattern.
        HashSet<string> topics =
            [.. from topic in _files.Platform.Count > 0 ? _files.All.Topics : [] where !topic.IsDeleted select topic.Name];

        // UserPlan reports what these may still do.
        HashSet<string> deleted = [.. from user in _files.All.Users where user.IsDeleted select user.Principal];
        _report.Drift.AddRange(
            from acl in staying
            where !AclPlaceholders.IsOne(acl)
            where _files.IsWhole ? acl.Permission == AclPermission.Deny || !deleted.Contains(acl.Principal)
                : acl.Permission == AclPermission.Deny ? _files.Governs(acl)
                : !administrators.Contains(acl.Principal) && IsOnNamedTopic(acl)
            group acl by acl.Principal into own
            from line in UserRights.Lines(own)
            select $"No file lists this for {own.Key}: {line}");

        bool IsOnNamedTopic(Acl acl) => acl.ResourceType == AclResourceType.Topic
            && (acl.PatternType == AclPatternType.Literal && !acl.IsWildcard()
                ? topics.Contains(acl.ResourceName) : topics.Any(acl.Matches));
    }
}
