using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>A resource, or a filter for resources.</summary>
internal readonly record struct AclResource(AclResourceType Type, string? Name, AclPatternType Pattern)
{
    public AclFilter Filter => AclFilter.Any with { ResourceType = Type, ResourceName = Name, PatternType = Pattern };

    public override string ToString() =>
        $"ResourcePattern(resourceType={AclNames.Of(Type)}, name={Name ?? "<any>"}, patternType={JavaText.Constant($"{Pattern}")})";
}

/// <summary>An access control entry.</summary>
internal readonly record struct AclLine(string Principal, string Host, AclOperation Operation, AclPermission Permission)
{
    public static AclLine Of(Acl acl) => new(acl.Principal, acl.Host, acl.Operation, acl.Permission);

    /// <summary>The entry on a resource that has a name.</summary>
    public Acl On(AclResource resource) => new(resource.Type, resource.Name!, resource.Pattern, Principal, Host, Operation, Permission);

    public AclFilter Narrow(AclFilter filter) =>
        filter with { Principal = Principal, Host = Host, Operation = Operation, Permission = Permission };

    public override string ToString() =>
        $"(principal={Principal}, host={Host}, operation={AclNames.Of(Operation)}, permissionType={JavaText.Constant($"{Permission}")})";
}
