using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>Finds the row of <see cref="AclRules"/> for an ACL.</summary>
/// <param name="ours">The destination's ACLs, which tell who administers it and who uses its topics.</param>
/// <param name="readIdentity">Reads the command's own user and groups.</param>
internal sealed class AclClassifier(AclTopics topics, IReadOnlyList<Acl> ours, CopyFilter filter, Func<Identity?> readIdentity)
{
    private readonly HashSet<string> _administrators = AclChanges.Administrators(ours, readIdentity);
    private readonly HashSet<string> _promotedUsers = Grantees(ours.Where(acl => topics.Promoted.Any(acl.Concerns)));
    private readonly HashSet<string> _localUsers = Grantees(ours.Where(acl => topics.Local.Any(acl.Concerns) && IsLocal(acl, topics)));

    public AclTopics Topics => topics;

    public AclKind Classify(Acl acl)
    {
        if (Matches(acl, topics.Promoted)) return AclKind.Promoted;
        if (IsLocal(acl, topics)) return AclKind.Local;
        if (_administrators.Contains(acl.Principal)) return AclKind.Administrator;
        if (acl.ResourceType != AclResourceType.Topic)
        {
            if (acl.ResourceType is not (AclResourceType.Group or AclResourceType.TransactionalId)) return AclKind.Other;
            if (MayUsePromotedTopic(acl.Principal)) return AclKind.GroupOfPromotedUser;
            return _localUsers.Contains(acl.Principal) ? AclKind.GroupOfLocalUser : AclKind.Other;
        }

        // The remaining subjects count as the topic of their registry if that is a copy, and else as the topic that they are named after.
        Func<string, bool> isFor = AclTopics.RegistryOf(acl) is { } registry ? topic => topic == registry : acl.Matches;
        if (topics.Live.Any(isFor)) return AclKind.Mirrored;
        if (topics.Hidden.Any(isFor)) return AclKind.Hidden;
        bool isPrefix = acl.PatternType != AclPatternType.Literal;
        if (!isPrefix && !filter.HasTopic(acl.ResourceName)) return AclKind.ExcludedTopic;
        if (Matches(acl, topics.Live)) return AclKind.Mirrored;
        if (Matches(acl, topics.Hidden)) return AclKind.Hidden;
        return isPrefix ? AclKind.FuturePrefix : AclKind.FutureTopic;
    }

    private static bool IsLocal(Acl acl, AclTopics topics)
    {
        // A subject outlives its topic at the source, so the source's ACLs still describe it.
        bool isLocal = Matches(acl, topics.Deleted) ? AclTopics.RegistryOf(acl) is null : Matches(acl, topics.Local);
        return isLocal && !Matches(acl, topics.Live) && !Matches(acl, topics.Hidden);
    }

    private static bool Matches(Acl acl, string[] topics) => AclTopics.Matched(acl, topics).Any();

    private static HashSet<string> Grantees(IEnumerable<Acl> acls) =>
        [.. from acl in acls where !AclChanges.IsDenial(acl) select acl.Principal];

    // Tokens may put anybody into a group of users.
    private bool MayUsePromotedTopic(string principal) =>
        _promotedUsers.Any(user => user == principal || GroupSet.IsGroup(user) || GroupSet.IsGroup(principal));
}
