using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>Compares what the ACLs of two clusters allow on topics.</summary>
internal static class AclComparison
{
    /// <param name="theirs">The source's ACLs.</param>
    /// <param name="cluster">The destination.</param>
    /// <param name="filter">A right that a principal of acls.principals has only here is a loss. Other users are the operator's.</param>
    public static IEnumerable<Difference> Run(IReadOnlyList<Acl> theirs, ICluster cluster, CopiedTopic[] topics, CopyFilter filter)
    {
        Acl[]? ours = cluster.Settings.ReadAcls();

        // As in Kafka, a broker shows that this property is set, but not its value.
        Lazy<bool> mayBeOpen = new(() => ours is null || cluster.Mirrors.ReadBrokerProperty("allow.everyone.if.no.acl.found") is not null);
        Func<string, Acl[]> there = ByTopic(theirs);
        Func<string, Acl[]> here = ByTopic(ours ?? []);
        HashSet<string> administrators = AclChanges.Administrators(ours ?? []);
        List<(bool IsLoss, string Text, string Topic)> found = [];
        foreach ((string source, string copy) in topics.Select(static topic => (topic.Source.Name, topic.Note.Name)))
        {
            Acl[] old = there(source);
            Acl[] now = here(copy);
            if (old.Length > 0 && now.Length == 0)
            {
                found.Add((filter.HasPrincipals && mayBeOpen.Value, "These topics have ACLs at the source, and none here", copy));
                continue;
            }

            found.AddRange(
                from name in old.Concat(now).Select(static acl => acl.Principal).Where(GroupSet.IsGroup).Distinct()
                select (false, $"The members of {name} were not compared, and decide about rights on these topics", copy));
            found.AddRange(
                from principal in old.Concat(now).Select(static acl => acl.Principal).Except(administrators)
                from operation in (AclOperation[])[AclOperation.Read, AclOperation.Write]
                let isHere = Allows(now, principal, operation)
                where isHere != Allows(old, principal, operation)
                select (isHere && operation == AclOperation.Read && filter.HasPrincipal(principal),
                    $"{principal} has {AclNames.Of(operation)} only {(isHere ? "here" : "at the source")} on these topics", copy));
        }

        return found.GroupBy(static each => (each.IsLoss, each.Text), static each => each.Topic).Select(static same => new Difference(
            same.Key.IsLoss,
            $"{same.Key.Text}: {CopyReport.Some([.. same])}."
                + (same.Key.IsLoss ? " Change the ACLs here, or change acls.principals." : "")));
    }

    private static Func<string, Acl[]> ByTopic(IEnumerable<Acl> acls)
    {
        const string Many = "*";
        ILookup<string, Acl> byName = acls.ToLookup(static acl => acl.PatternType == AclPatternType.Literal ? acl.ResourceName : Many);
        return topic => [.. byName[topic].Concat(byName[Many]).Where(acl => acl.Concerns(topic))];
    }

    /// <summary>Whether it is allowed from any host.</summary>
    private static bool Allows(Acl[] acls, string principal, AclOperation operation)
    {
        ILookup<AclPermission, string> hosts = acls.Where(acl => acl.Principal == principal || acl.Principal == AclNames.AnyUser)
            .Where(acl => acl.Operation == operation || acl.Operation == AclOperation.All)
            .ToLookup(static acl => acl.Permission, static acl => acl.Host);
        return !hosts[AclPermission.Deny].Contains("*") && hosts[AclPermission.Allow].Except(hosts[AclPermission.Deny]).Any();
    }
}
