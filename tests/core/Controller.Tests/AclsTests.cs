using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class AclsTests
{
    /// <summary>4.3-IV0, before ranges of addresses.</summary>
    private const short Older = 30;

    [Fact]
    public void An_acl_is_kept_once_and_deleted_by_what_a_filter_selects()
    {
        ControllerFixture fixture = new();
        Create(fixture, "orders", AclPatternType.Literal);
        Create(fixture, "orders", AclPatternType.Literal);
        Create(fixture, "ord", AclPatternType.Prefixed);
        Create(fixture, "*", AclPatternType.Literal);
        Create(fixture, "others", AclPatternType.Literal);
        Assert.Equal(4, fixture.Image.Acls.Count);

        Assert.Empty(Delete(fixture, "orders", AclPatternType.Prefixed));
        Assert.Equal(["*", "ord", "orders"], Delete(fixture, "orders", AclPatternType.Match));
        Assert.Equal("others", Assert.Single(fixture.Image.Acls.Values).ResourceName);
    }

    [Fact]
    public void Ranges_of_addresses_need_their_metadata_version()
    {
        Assert.Equal(ErrorCode.UnsupportedVersion, Create(new ControllerFixture(metadataVersion: Older), "t", host: "10.0.0.0/8"));
        ControllerFixture fixture = new();
        Assert.Equal(ErrorCode.None, Create(fixture, "t", host: "10.0.0.0/8"));
        Assert.Equal(ErrorCode.InvalidRequest, Create(fixture, "t", host: "10.0.0.0/33"));
        Assert.Equal(ErrorCode.InvalidRequest, Create(fixture, "t", host: "10.0/8"));
        Assert.Equal(ErrorCode.InvalidRequest, Create(fixture, "t", host: "somewhere/8"));
    }

    private static ErrorCode Create(
        ControllerFixture fixture, string name, AclPatternType pattern = AclPatternType.Literal, string host = "*") =>
        Assert.Single(fixture.Run(fixture.Controller.CreateAcls(new CreateAclsRequest
        {
            Creations =
            [
                new CreateAclsRequest.AclCreation
                {
                    ResourceType = (sbyte)AclResourceType.Topic,
                    ResourceName = name,
                    ResourcePatternType = (sbyte)pattern,
                    Principal = "User:ann",
                    Host = host,
                    Operation = (sbyte)AclOperation.Read,
                    PermissionType = (sbyte)AclPermission.Allow,
                },
            ],
        })).Results).ErrorCode;

    private static IEnumerable<string> Delete(ControllerFixture fixture, string name, AclPatternType pattern) =>
        Assert.Single(fixture.Run(fixture.Controller.DeleteAcls(new DeleteAclsRequest
        {
            Filters =
            [
                new DeleteAclsRequest.DeleteAclsFilter
                {
                    ResourceTypeFilter = (sbyte)AclResourceType.Topic,
                    ResourceNameFilter = name,
                    PatternTypeFilter = (sbyte)pattern,
                    PrincipalFilter = null,
                    HostFilter = null,
                    Operation = (sbyte)AclOperation.Any,
                    PermissionType = (sbyte)AclPermission.Any,
                },
            ],
        })).FilterResults).MatchingAcls.Select(static acl => acl.ResourceName).Order(StringComparer.Ordinal);
}
