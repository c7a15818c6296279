using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>Lists, creates and deletes ACLs.</summary>
public static class AclRequests
{
    public static DescribeAclsRequest Describe(AclFilter filter) => new()
    {
        ResourceTypeFilter = (sbyte)filter.ResourceType,
        ResourceNameFilter = filter.ResourceName,
        PatternTypeFilter = (sbyte)filter.PatternType,
        PrincipalFilter = filter.Principal,
        HostFilter = filter.Host,
        Operation = (sbyte)filter.Operation,
        PermissionType = (sbyte)filter.Permission,
    };

    public static IEnumerable<Acl> Read(DescribeAclsResponse response) =>
        from resource in response.Resources
        from acl in resource.Acls
        select new Acl(
            (AclResourceType)resource.ResourceType, resource.ResourceName, (AclPatternType)resource.PatternType, acl.Principal, acl.Host,
            (AclOperation)acl.Operation, (AclPermission)acl.PermissionType);

    public static CreateAclsRequest Create(IEnumerable<Acl> acls) => new()
    {
        Creations = acls.ToArray(static acl => new CreateAclsRequest.AclCreation
        {
            ResourceType = (sbyte)acl.ResourceType,
            ResourceName = acl.ResourceName,
            ResourcePatternType = (sbyte)acl.PatternType,
            Principal = acl.Principal,
            Host = acl.Host,
            Operation = (sbyte)acl.Operation,
            PermissionType = (sbyte)acl.Permission,
        }),
    };

    public static DeleteAclsRequest Delete(IEnumerable<AclFilter> filters) => new()
    {
        Filters = filters.ToArray(static filter => new DeleteAclsRequest.DeleteAclsFilter
        {
            ResourceTypeFilter = (sbyte)filter.ResourceType,
            ResourceNameFilter = filter.ResourceName,
            PatternTypeFilter = (sbyte)filter.PatternType,
            PrincipalFilter = filter.Principal,
            HostFilter = filter.Host,
            Operation = (sbyte)filter.Operation,
            PermissionType = (sbyte)filter.Permission,
        }),
    };
}
