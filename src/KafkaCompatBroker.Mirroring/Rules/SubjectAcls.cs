using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>The rights on a subject of the Schema Registry are ACLs of a topic resource such as _schemas/orders-value.</summary>
internal static class SubjectAcls
{
    /// <summary>The topic of the registry; null if the ACL is not for subjects.</summary>
    public static string? RegistryOf(Acl acl) =>
        acl.ResourceType == AclResourceType.Topic && acl.ResourceName.Split('/', 2) is [var registry, _] ? registry : null;

    /// <summary>Whether it matches the subject of the keys or the values of one of these topics.</summary>
    public static bool IsForAny(Acl acl, string[] topics) => RegistryOf(acl) is { } registry
        && topics.Any(topic => acl.Matches($"{registry}/{topic}-key") || acl.Matches($"{registry}/{topic}-value"));
}
