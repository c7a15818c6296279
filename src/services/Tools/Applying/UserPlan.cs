using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>The users that <c>apply</c> deletes, and where a change of ACLs may not have the effect that its author expects.</summary>
internal sealed class UserPlan(ClusterUsers users, PlanReport report)
{
    // One request for all users. Only a caller who may describe the cluster gets here.
    private HashSet<string> WithPassword => field ??= users.ReadUsersWithPassword();

    public List<string> Deleted { get; } = [];

    public void Compare(ClusterFileSet files, ClusterState state, AclPlan acls)
    {
        Acl[] after = [.. (state.Acls ?? []).Except(acls.Removed), .. acls.Edit.Added];
        ILookup<string, Acl> grants =
            after.Where(static acl => acl.Permission == AclPermission.Allow).ToLookup(static acl => acl.Principal);
        ILookup<string, Acl> revoked =
            acls.Removed.Where(static acl => acl.Permission == AclPermission.Allow).ToLookup(static acl => acl.Principal);
        foreach (WantedUser user in files.All.Users.Where(static user => user.IsDeleted).DistinctBy(static user => user.Principal))
        {
            Delete(user, revoked.Contains(user.Principal));
            report.Drift.AddRange(
                UserRights.Lines(grants[user.Principal]).Select(line => $"{user.Name} is deleted, but these files cannot revoke: {line}"));
        }

        foreach (IGrouping<string, Acl> own in revoked) NoteKeptRights(own, grants);
        NoteUnknown(files, state, acls.Edit.Added);
    }

    private void Delete(WantedUser user, bool hasGrants)
    {
        // A user with a certificate or a token has only its ACLs, and its connections.
        if (!hasGrants && !WithPassword.Contains(user.Name)) return;
        if (users.FindObstacleToRemoval(user.Name) is { } obstacle) report.Errors.Add(new(user.Place, obstacle));
        if (WithPassword.Contains(user.Name) && users.WarnOfSilentNodes(user.Name) is { } warning) report.Notes.Add(warning);
        Deleted.Add(user.Name);
        report.Changes.Add(new('-', "user", user.Name, "its passwords, tokens and connections", "deletes the user"));
    }

    private void NoteKeptRights(IGrouping<string, Acl> revoked, ILookup<string, Acl> grants)
    {
        if (WantedUser.UserOf(revoked.Key) is not { } user || Deleted.Contains(user)) return;
        if (users.IsSuperUser(user)) report.Notes.Add($"{user} is a super user, and so keeps all permissions.");
        report.Notes.AddRange(
            from principal in users.GroupsOf(user).Append(AclNames.AnyUser).Append(revoked.Key).Distinct()
            from line in UserRights.Lines(grants[principal].Where(wide => revoked.Any(acl => UserRights.Includes(wide, acl))))
            select $"{user} keeps some of its revoked permissions through {principal}: {line}");
    }

    private void NoteUnknown(ClusterFileSet files, ClusterState state, Acl[] added)
    {
        HashSet<string> principals = [.. (state.Acls ?? []).Select(static acl => acl.Principal)];
        report.Notes.AddRange(
            from user in added.Select(static acl => acl.Principal).Except(principals).Select(WantedUser.UserOf)
            where user is not null && UserRules.CheckUnreserved(user) is null && !WithPassword.Contains(user)
            select $"{user} has no password, and had no permissions. Check the name, or create it with user add.");
        HashSet<string> topics =
            [.. state.Names, .. state.Denied, .. from topic in files.All.Topics where !topic.IsDeleted select topic.Name];
        report.Notes.AddRange(
            from name in ClusterState.TopicsOf(added).Except(topics)
            select $"The topic {name} gets an ACL, but is neither in these files nor in the cluster.");
    }
}
