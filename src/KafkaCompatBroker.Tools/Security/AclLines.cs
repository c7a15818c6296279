using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>A resource, or a filter for resources.</summary>
internal readonly record struct AclResource(AclResourceType Type, string? Name, AclPatternType Pattern)
{
    public override string ToString() =>
        $"ResourcePattern(resourceType={AclNames.Of(Type)}, name={Name ?? "<any>"}, patternType={JavaText.Constant($"{Pattern}")})";
}

/// <summary>An access control entry.</summary>
internal readonly record struct AclLine(string Principal, string Host, AclOperation Operation, AclPermission Permission)
{
    public static AclLine Of(DescribeAclsResponse.AclDescription acl) =>
        new(acl.Principal, acl.Host, (AclOperation)acl.Operation, (AclPermission)acl.PermissionType);

    public override string ToString() =>
        $"(principal={Principal}, host={Host}, operation={AclNames.Of(Operation)}, permissionType={JavaText.Constant($"{Permission}")})";
}
