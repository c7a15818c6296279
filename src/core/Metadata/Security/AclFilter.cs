using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>Selects ACLs to describe or delete. A field that is null or ANY matches everything.</summary>
public sealed record AclFilter(
    AclResourceType ResourceType, string? ResourceName, AclPatternType PatternType, string? Principal, string? Host, AclOperation Operation,
    AclPermission Permission)
{
    public static AclFilter Any { get; } =
        new(AclResourceType.Any, null, AclPatternType.Any, null, null, AclOperation.Any, AclPermission.Any);

    public static AclFilter Of(Acl acl) =>
        new(acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation, acl.Permission);

    public static AclFilter Of(DescribeAclsRequest request) => new(
        (AclResourceType)request.ResourceTypeFilter, request.ResourceNameFilter, (AclPatternType)request.PatternTypeFilter,
        request.PrincipalFilter, request.HostFilter, (AclOperation)request.Operation, (AclPermission)request.PermissionType);

    public static AclFilter Of(DeleteAclsRequest.DeleteAclsFilter request) => new(
        (AclResourceType)request.ResourceTypeFilter, request.ResourceNameFilter, (AclPatternType)request.PatternTypeFilter,
        request.PrincipalFilter, request.HostFilter, (AclOperation)request.Operation, (AclPermission)request.PermissionType);

    /// <summary>Whether a field has a value that this release does not know.</summary>
    public bool IsUnknown => !Enum.IsDefined(ResourceType) || ResourceType == AclResourceType.Unknown
        || !Enum.IsDefined(PatternType) || PatternType == AclPatternType.Unknown
        || !Enum.IsDefined(Operation) || Operation == AclOperation.Unknown
        || !Enum.IsDefined(Permission) || Permission == AclPermission.Unknown;

    public bool Matches(AccessControlEntryRecord acl) =>
        (ResourceType == AclResourceType.Any || (sbyte)ResourceType == acl.ResourceType)
        && (Principal is null || Principal == acl.Principal)
        && (Host is null || Host == acl.Host)
        && (Operation == AclOperation.Any || (sbyte)Operation == acl.Operation)
        && (Permission == AclPermission.Any || (sbyte)Permission == acl.PermissionType)
        && MatchesName(acl);

    private bool MatchesName(AccessControlEntryRecord acl)
    {
        AclPatternType pattern = (AclPatternType)acl.PatternType;
        if (PatternType is not (AclPatternType.Any or AclPatternType.Match) && PatternType != pattern) return false;
        if (ResourceName is null) return true;
        if (PatternType != AclPatternType.Match) return ResourceName == acl.ResourceName;
        return pattern == AclPatternType.Prefixed
            ? ResourceName.StartsWith(acl.ResourceName, StringComparison.Ordinal)
            : ResourceName == acl.ResourceName || acl.ResourceName == AclNames.Wildcard;
    }
}
