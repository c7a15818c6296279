using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Types;
using MirrorData = KafkaCompatBroker.Protocol.Messages.DescribeMirrorsResponse.MirrorData;

namespace KafkaCompatBroker.Mirroring.Mirrors;

/// <summary>Copies what a mirror has beside its topics: the schemas of a registry, quotas, properties of groups, ACLs.</summary>
internal sealed class MirrorSettings(MirrorTerms terms, CopyReport report)
{
    private readonly ISettingCalls _source = terms.Source.Settings;
    private readonly SettingsCopy _copy = new(terms.Destination, report);

    /// <summary>Called after the ends of a point have been read, so that every record of the point has its schema.</summary>
    public CopyProblem? CopySchemas() => terms.Source.Registry is not { } registry ? null
        : Attempt("Schemas were not copied.", () => terms.Destination.Registry!.Import(registry.ReadAll(), report.IsDryRun));

    /// <summary>These need rights that a mirror can do without, so a failure is only a warning.</summary>
    /// <param name="point">Has the groups of the topics that are still mirrors.</param>
    /// <param name="isLast">Whether this command copies no more records. A default quota would throttle any mirror.</param>
    public void CopyQuotasAndGroupProperties(Point point, bool isLast)
    {
        MirrorData[] notes = terms.Destination.Mirrors.Describe().Topics;
        isLast = isLast && notes.All(note => note.IsStopped || terms.Includes(note));
        bool IsWanted(Quota quota) => isLast || quota.Entity.Any(static part => part.Name is not null);
        report.Try("Quotas are not copied.", () => _copy.AddQuotas([.. _source.ReadQuotas().Where(IsWanted)]), isOptional: true);

        // Once a topic is promoted, any other group may have moved here.
        bool hasPromoted = notes.Any(note => note.IsStopped && terms.IsOfSource(note));
        bool IsAtSource(NamedProperties group) => !hasPromoted || point.Groups.Any(each => each.Id == group.Name);
        report.Try(
            "Properties of groups are not copied.",
            () => _copy.AddGroupProperties([.. _source.ReadGroupProperties(terms.Filter).Where(IsAtSource)]), isOptional: true);
    }

    public CopyProblem? CopyAcls() => !terms.Filter.HasPrincipals ? null : Attempt("ACLs were not copied.", () =>
    {
        Acl[] acls = ReadAcls()!;
        foreach (string mistake in terms.Filter.FindUnmatchedPrincipals(acls.Select(static acl => acl.Principal))) report.Warn(mistake);
        _copy.ChangeAcls(ours => Plan(acls, ours), () => FindProtecting(acls));
    });

    public Acl[]? ReadAcls() => _source.ReadAcls()
        ?? (terms.Filter.HasPrincipals ? throw new CommandFailure("acls.principals is set, but the source has no authorizer.") : null);

    public AclStep[] Plan(Acl[] source, Acl[] ours)
    {
        if (!terms.Filter.HasPrincipals) return [];
        AclStep[] all = AclChanges.ForMirror(source, ours, terms.Filter, report.Warn);
        if (all.Length == 0) return [];
        SourceTopics topics = SourceTopics.Read(terms);
        string[] mirrored = [.. topics.Live, .. topics.Hidden];
        string[] existing = terms.Destination.Topics.List().ToArray(static topic => topic.Name);

        // A subject outlives its topic at the source, so the source's ACLs still describe it.
        string[] own = [.. existing.Except(topics.Copies)];
        (AclStep[] steps, Acl[] kept) = AclChanges.Spare(
            all, ours, topics.Promoted, terms.Destination.Mirrors.ReadIdentity, IsOwn,
            mayOnlyRestrict: acl => topics.Hidden.Contains(SubjectAcls.RegistryOf(acl))
                || (topics.Hidden.Any(acl.Concerns) && !topics.Live.Any(acl.Concerns)));
        steps = AclPlaceholders.ForSpared(all.ToArray(WithoutOwn), steps, topics.Promoted, mirrored);
        if (kept.All(AclPlaceholders.IsOne)) return steps;
        report.Warn("These ACLs are at only one side, and stay so, because they concern a topic that is not mirrored now, or a user with "
            + $"ALTER on this cluster: {CopyReport.Some(kept)}");
        return steps;

        bool IsOwn(Acl acl) => mirrored.Contains(SubjectAcls.RegistryOf(acl)) ? IsOfOwnSubjects(acl) : IsOfOwnTopics(acl);

        bool IsOfOwnSubjects(Acl acl) => !SubjectAcls.IsForAny(acl, topics.Copies) && SubjectAcls.IsForAny(acl, own);

        bool IsOfOwnTopics(Acl acl) => !mirrored.Any(acl.Concerns)
            && (existing.Any(acl.Concerns) || AclChanges.IsForFutureTopicHere(acl, isHere: ours.Contains(acl), terms.Filter));

        AclStep WithoutOwn(AclStep step) => step with { Acls = [.. step.Acls.Where(acl => !IsOwn(acl))] };
    }

    /// <summary>The ACLs whose resources must stay closed; null for all. An open source opens only the topics that it has.</summary>
    private Acl[]? FindProtecting(Acl[] source)
    {
        if (AccessProperties.IsOpen(terms.Source) != true) return null;
        IEnumerable<string> here = terms.Destination.Topics.List().Select(static topic => topic.Name);
        return [.. source, .. here.Except(SourceTopics.Read(terms).Live).Select(AclPlaceholders.ForTopic)];
    }

    private CopyProblem? Attempt(string failure, Action work) =>
        report.Attempt(work) is { } cause ? new(ProblemKind.Settings, $"{failure} {cause}") : null;
}
