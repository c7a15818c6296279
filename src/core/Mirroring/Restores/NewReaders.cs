using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Restores;

/// <summary>ACLs go by names, so a copy under another name could give records to those who may not read the original.</summary>
internal static class NewReaders
{
    /// <exception cref="CommandFailure">The copy would gain a reader.</exception>
    public static void RequireNone(ICluster cluster, Point point, string original, string copy)
    {
        if (original == copy || cluster.Settings.ReadAcls() is not { } ours) return;

        // A denial may have been removed together with its topic.
        Acl[] denials = [.. point.Settings.Acls.Where(AclChanges.IsDenial).Where(acl => acl.Concerns(original))];
        Lazy<AccessProperties?> lists = new(() => AccessProperties.Read(cluster));
        string[] gained = Find(
            [.. ours.Where(acl => acl.Concerns(original))], denials, [.. ours.Where(acl => acl.Concerns(copy))],
            AccessProperties.IsOpen(cluster) != false, group => lists.Value?.MembersOf(group) ?? [],
            AclChanges.Administrators(ours, cluster.Mirrors.ReadIdentity));
        if (gained.Length == 0) return;
        throw new CommandFailure(
            $"Nothing is restored, because {CopyReport.Some(gained)} could read {copy}, but may not read {original}. Give {copy} the ACLs "
            + $"of {original} first, choose another name, or add --accept-readers.");
    }

    /// <param name="original">The ACLs of the original's name.</param>
    /// <param name="denials">Those that it had when it was backed up.</param>
    /// <param name="copy">The ACLs of the new name.</param>
    /// <param name="isOpen">Whether everybody may read a topic without ACLs.</param>
    /// <param name="membersOf">The listed members of a group.</param>
    /// <param name="administrators">They gain nothing, because they may change ACLs. The user who restores is one.</param>
    internal static string[] Find(
        Acl[] original, Acl[] denials, Acl[] copy, bool isOpen, Func<string, string[]> membersOf, HashSet<string> administrators)
    {
        Acl[] all = [.. original, .. denials, .. copy];
        string[] hosts = [.. all.Select(static acl => acl.Host).Append(AclNames.Wildcard).Distinct()];
        string[] principals = [.. all.Select(static acl => acl.Principal).Append(AclNames.AnyUser).Distinct().Except(administrators)];
        string[] groups = [.. all.Select(static acl => acl.Principal).Where(GroupSet.IsGroup).Distinct()];
        List<string> gained = [];
        foreach (string principal in principals.Where(static name => name != AclPlaceholders.Principal))
        {
            string[] known = [principal, .. groups.Where(group => membersOf(group).Contains(principal))];
            if (Gains(known))
            {
                gained.Add(principal);
            }
            else if (groups.FirstOrDefault(group => !Gains([group]) && Gains([.. known, group])) is { } group)
            {
                // A token may put anybody into a group.
                gained.Add($"{principal} as a member of {group}");
            }
        }

        return [.. gained];

        bool Gains(string[] names) =>
            hosts.Any(host => MayRead(copy, names, host) && (!MayRead(original, names, host) || Applying(denials, names, host).Any()));

        bool MayRead(Acl[] acls, string[] names, string host) =>
            acls.Length == 0 ? isOpen : Applying(acls, names, host).ToArray() is [_, ..] found && !found.Any(AclChanges.IsDenial);
    }

    private static IEnumerable<Acl> Applying(Acl[] acls, string[] principals, string host) =>
        from acl in acls
        where acl.Operation is AclOperation.Read or AclOperation.All && (acl.Host == host || acl.Host == AclNames.Wildcard)
        where acl.Principal == AclNames.AnyUser || principals.Contains(acl.Principal)
        select acl;
}
