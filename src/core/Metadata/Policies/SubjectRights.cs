using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>
/// The rights of one client in the Schema Registry. Kafka has no resource type for subjects, so a subject is the topic resource
/// <c>TOPIC/SUBJECT</c>. No topic can have that name, so its ACLs grant nothing on the registry's topic. ACLs of that topic count for all
/// subjects, and a DENY on either wins.
/// </summary>
/// <remarks>
/// A principal with the prefixes P and <c>TOPIC/P</c> is meant to have the topics that begin with P, and their schemas. So
/// <c>billing-</c> does not give it <c>billing-value</c>, the subject of the topic <c>billing</c>.
/// </remarks>
/// <param name="authorizer">Null allows everything.</param>
/// <param name="image">Has the ACLs.</param>
/// <param name="topic">The registry's topic.</param>
/// <param name="host">The client's address.</param>
public sealed class SubjectRights(AclAuthorizer? authorizer, MetadataImage image, string topic, Principal principal, ClientAddress host)
{
    /// <summary>In place of a subject: the config and mode of the whole registry.</summary>
    public const string Registry = "";

    private readonly Identity _client = authorizer?.IdentityOf(image, principal) ?? new(principal.Text);

    /// <summary>The topic whose keys or values a subject describes by the default naming; null for another subject.</summary>
    public static string? TopicOf(string subject) => subject.EndsWith("-value", StringComparison.Ordinal)
        || subject.EndsWith("-key", StringComparison.Ordinal) ? subject[..subject.LastIndexOf('-')] : null;

    public bool Allows(AclOperation operation, string subject)
    {
        if (authorizer is null) return true;
        AclVerdict ofTopic = authorizer.Decide(image.AclIndex, _client, host, operation, AclResourceType.Topic, topic);
        AclVerdict ofSubject = authorizer.Decide(image.AclIndex, _client, host, operation, AclResourceType.Topic, ResourceOf(subject));
        if (ofSubject is { IsAllowed: true, Acl: { } allowing } && IsPairedBeyond(allowing, subject) && !HasOtherRight(operation, subject))
        {
            ofSubject = default;
        }

        // Where no ACL matches, allow.everyone.if.no.acl.found must hold for both.
        return (ofTopic.IsAllowed || (ofTopic.Acl is null && ofSubject.Acl is not null))
            && (ofSubject.IsAllowed || (ofSubject.Acl is null && ofTopic.Acl is not null));
    }

    /// <summary>Whether there is a subject for which the operation is allowed.</summary>
    public bool AllowsAny(AclOperation operation) => Allows(operation, Registry) || image.Acls.Values.Any(acl =>
        _client.Matches(acl.Principal) && acl.ResourceName.StartsWith(ResourceOf(Registry), StringComparison.Ordinal)
        && Allows(operation, acl.ResourceName[(topic.Length + 1)..]));

    /// <summary>The message that refuses a request.</summary>
    public string Explain(AclOperation operation, string subject) =>
        $"This needs {operation} on topic {topic} or on the topic resource {ResourceOf(subject)}, which {_client.User} does not have.";

    // Whether an ACL reaches into the suffix of a subject, and its principal has the same prefix for topics.
    private bool IsPairedBeyond(AccessControlEntryRecord acl, string subject)
    {
        int prefixLength = acl.ResourceName.Length - topic.Length - 1;
        if (!IsPrefixed(acl) || prefixLength <= 0 || !(prefixLength > TopicOf(subject)?.Length)) return false;
        string prefix = subject[..prefixLength];
        return image.AclIndex.Find(AclResourceType.Topic, prefix, [acl.Principal])
            .Exists(entry => !entry.IsDeny && IsPrefixed(entry.Record) && entry.Record.ResourceName == prefix);

        static bool IsPrefixed(AccessControlEntryRecord acl) => acl.PatternType == (sbyte)AclPatternType.Prefixed;
    }

    private bool HasOtherRight(AclOperation operation, string subject)
    {
        string[] principals = [_client.User, AclNames.AnyUser, .. _client.OfToken.Principals, .. _client.OfLists.Principals];
        return authorizer!.Decide(image.AclIndex, _client, host, operation, AclResourceType.Topic, TopicOf(subject)!).IsAllowed
            || image.AclIndex.Find(AclResourceType.Topic, ResourceOf(subject), principals)
                .Exists(entry => !entry.IsDeny && entry.Covers(operation, host) && !IsPairedBeyond(entry.Record, subject));
    }

    private string ResourceOf(string subject) => $"{topic}/{subject}";
}
