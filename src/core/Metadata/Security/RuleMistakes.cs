using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Metadata.Security.AclOperation;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>
/// The ACLs and quotas that Kafka's API accepts, and that look right in a list, but can match nothing. Our own front ends do not save them.
/// </summary>
public static class RuleMistakes
{
    public const string NameRule = "a name without User: and without blanks around it";

    private static readonly string[] OwnTypes = [Principal.UserType, "Group"];

    /// <summary>Whether a user, a group or a client id is likely to have this name.</summary>
    public static bool IsName(string text) => text != "" && text == Plain(text);

    /// <summary>The operations that kafka-acls.sh accepts for a type, beside ALL.</summary>
    public static AclOperation[] OperationsOn(AclResourceType type) => type switch
    {
        AclResourceType.Topic => [Read, Write, Create, Describe, Delete, Alter, DescribeConfigs, AlterConfigs],
        AclResourceType.Group => [Read, Describe, Delete, DescribeConfigs, AlterConfigs],
        AclResourceType.Cluster => [Create, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, Alter, Describe],
        AclResourceType.TransactionalId => [Describe, Write, TwoPhaseCommit],
        AclResourceType.User => [CreateTokens, DescribeTokens],
        _ => [Describe],
    };

    /// <summary>What is wrong, and what to write instead; null if nothing is.</summary>
    public static string? Find(Acl acl) =>
        FindInPrincipal(acl.Principal) ?? FindInHost(acl.Host) ?? FindInName(acl) ?? FindInOperation(acl);

    /// <summary>
    /// A principal of a type that no client of the cluster seems to have. Only ACLs show which further types there are. A grant to a new
    /// type passes unless it is the plural of ours, because its client notices at once if it is wrong. Nobody notices a wrong denial.
    /// </summary>
    /// <param name="existing">The ACLs of the cluster.</param>
    /// <param name="added">Those that are added with this one, and this one.</param>
    public static string? FindInType(Acl acl, IEnumerable<Acl> existing, IEnumerable<Acl> added)
    {
        if (acl.Principal.Split(':', 2) is not [var type, var name] || OwnTypes.Contains(type)) return null;
        string? meant = Array.Find(OwnTypes, own => type.Equals($"{own}s", StringComparison.OrdinalIgnoreCase));
        bool isUsed = meant is null ? existing.Any(HasType) || added.Any(IsGrant) : existing.Any(IsGrant);
        return isUsed ? null : $"The principal {acl.Principal} would match nobody, because no ACL allows anything to the type {type}. "
            + $"Write {meant ?? Principal.UserType}:{name}, or use kafka-acls.sh if your clients do have that type.";

        bool HasType(Acl other) => other.Principal.StartsWith($"{type}:", StringComparison.Ordinal);

        bool IsGrant(Acl other) => other.Permission == AclPermission.Allow && HasType(other);
    }

    /// <param name="type">The type of one part of the quota's entity.</param>
    /// <param name="name">Null for the default.</param>
    public static string? FindInQuota(string type, string? name) => name is null || (IsName(name) && name != AclNames.Wildcard) ? null
        : $"A quota for the {type} '{name}' would match nobody. "
            + $"Write {(Plain(name) is "" or AclNames.Wildcard ? "<default>" : Plain(name))}.";

    /// <summary>Whether no resource can have a name that the ACL matches. A topic resource with a slash is a subject.</summary>
    internal static bool NamesNoTopic(Acl acl) => acl.ResourceType == AclResourceType.Topic && !acl.IsWildcard()
        && acl.ResourceName.Split('/')[0] is var topic && !TopicName.IsValid(topic)
        && !(acl.PatternType == AclPatternType.Prefixed && acl.ResourceName is "." or "..");

    private static string Plain(string name) => name.Trim() is var trimmed
        && trimmed.StartsWith(UserRules.PrincipalOf(""), StringComparison.OrdinalIgnoreCase) ? trimmed.Split(':', 2)[1].Trim() : trimmed;

    // A cluster may have further types, and the name of a certificate has commas.
    private static string? FindInPrincipal(string principal)
    {
        if (principal.Split(':', 2) is not [var given, var name]) return null;
        string? known = Array.Find(OwnTypes, type => type.Equals(given.Trim(), StringComparison.OrdinalIgnoreCase));
        if (given == (known ?? given) && IsName(name))
        {
            return principal == AclNames.AnyUser || !IsPattern(name) ? null
                : $"The principal {principal} would match nobody, because a * in a principal is no wildcard. "
                    + $"Name each one, or write {AclNames.AnyUser} for all users.";
        }

        return $"The principal {principal} would match nobody. Write {known ?? given}:{(Plain(name) is [_, ..] plain ? plain : "NAME")}.";
    }

    // A certificate's name may have a *, as in CN=*.example.com, of which a mapping rule may leave only *.example.com.
    private static bool IsPattern(string name) => name.Contains('*', StringComparison.Ordinal)
        && !name.Contains('=', StringComparison.Ordinal)
        && !(name is ['*', '.', .. var domain] && domain.Contains('.', StringComparison.Ordinal) && !IsPattern(domain));

    private static string? FindInHost(string host) =>
        host == AclNames.Wildcard || ClientAddress.Of(host).IsAddress || HostPattern.IsRange(host) ? null
            : $"The host {host} would match no client. Write an IP address, a range such as 10.0.0.0/8, or *.";

    private static string? FindInName(Acl acl) =>
        acl is { PatternType: AclPatternType.Prefixed, ResourceName: AclNames.Wildcard }
            ? "The prefix * would match only names that begin with a *. For every name, use the literal *."
        : NamesNoTopic(acl) ? $"'{acl.ResourceName}' would match no topic. Name one topic or prefix, of letters, digits and . _ -"
        : HasInnerWildcard(acl) ? $"'{acl.ResourceName}' would match only names that contain a *. Give a whole name, or a prefix."
        : null;

    // Every front end takes a final * for a prefix, so a literal name that ends with one was meant that way.
    private static bool HasInnerWildcard(Acl acl) =>
        (acl is { PatternType: AclPatternType.Literal, ResourceName: [.. var stem, '*'] } ? stem : acl.ResourceName) is var name
        && (acl.ResourceType == AclResourceType.User ? IsPattern(Plain(name)) : name.Contains('*', StringComparison.Ordinal));

    // kafka-acls.sh refuses DELETE on the cluster, although it allows deleting every topic.
    private static string? FindInOperation(Acl acl) => acl.Operation == All || OperationsOn(acl.ResourceType).Contains(acl.Operation)
        || acl is { ResourceType: AclResourceType.Cluster, Operation: Delete } ? null
        : $"{acl.Operation} on a {acl.ResourceType} would match no request. "
            + $"Choose {string.Join(", ", OperationsOn(acl.ResourceType))} or All.";
}
