using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Lists, creates, deletes and evaluates ACLs.</summary>
internal static class AclCalls
{
    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(new DescribeAclsRequest
        {
            ResourceTypeFilter = (sbyte)AclResourceType.Any,
            ResourceNameFilter = null,
            PatternTypeFilter = (sbyte)AclPatternType.Any,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = (sbyte)AclOperation.Any,
            PermissionType = (sbyte)AclPermission.Any,
        }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return call.PageOf(response.Resources.SelectMany(static resource => resource.Acls, static (resource, acl) => Describe(new()
        {
            Principal = acl.Principal,
            PermissionType = acl.PermissionType,
            Operation = acl.Operation,
            Host = acl.Host,
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            PatternType = resource.PatternType,
        })));
    }

    /// <summary>Whether this broker would authorize an operation for a principal, and why.</summary>
    public static async Task<JsonObject> CheckAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().WithoutHostPool();
        Arguments given = call.Given;
        string host = given.TextOrNull("host") ?? "";
        AclAuthorizer rules = call.Node.Authorizer ?? throw RefusedCallException.Invalid(ErrorCode.SecurityDisabled.Message());
        AclVerdict verdict = rules.Decide(
            call.Node.Image.AclIndex, given.Text("principal"),
            IPAddress.TryParse(host, out IPAddress? address) ? ClientAddress.Of(address) : ClientAddress.Of(host),
            given.Choice<AclOperation>("operation"), given.Choice<AclResourceType>("type"), given.Text("name"));
        return new() { ["isAllowed"] = verdict.IsAllowed, ["rule"] = verdict.Rule, ["acl"] = verdict.Acl is { } by ? Describe(by) : null };
    }

    public static async Task<JsonObject> CreateAsync(ConsoleCall call)
    {
        var response = await call.Link.SendAsync(new CreateAclsRequest { Creations = [Read(call.Given)] }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.Results[0].ErrorCode, response.Results[0].ErrorMessage);
        return [];
    }

    public static async Task<JsonObject> DeleteAsync(ConsoleCall call)
    {
        CreateAclsRequest.AclCreation acl = Read(call.Given);
        DeleteAclsRequest.DeleteAclsFilter filter = new()
        {
            PrincipalFilter = acl.Principal,
            PermissionType = acl.PermissionType,
            Operation = acl.Operation,
            HostFilter = acl.Host,
            ResourceTypeFilter = acl.ResourceType,
            ResourceNameFilter = acl.ResourceName,
            PatternTypeFilter = acl.ResourcePatternType,
        };
        var response = await call.Link.SendAsync(new DeleteAclsRequest { Filters = [filter] }).WithoutHostPool();
        RefusedCallException.ThrowIfError(response.FilterResults[0].ErrorCode, response.FilterResults[0].ErrorMessage);
        return [];
    }

    private static CreateAclsRequest.AclCreation Read(Arguments given) => new()
    {
        Principal = given.Text("principal"),
        PermissionType = (sbyte)given.Choice<AclPermission>("permission"),
        Operation = (sbyte)given.Choice<AclOperation>("operation"),
        Host = given.Text("host"),
        ResourceType = (sbyte)given.Choice<AclResourceType>("type"),
        ResourceName = given.Text("name"),
        ResourcePatternType = (sbyte)given.Choice<AclPatternType>("pattern"),
    };

    private static JsonObject Describe(AccessControlEntryRecord acl) => new()
    {
        ["principal"] = acl.Principal,
        ["type"] = ((AclResourceType)acl.ResourceType).ToString(),
        ["name"] = acl.ResourceName,
        ["pattern"] = ((AclPatternType)acl.PatternType).ToString(),
        ["operation"] = ((AclOperation)acl.Operation).ToString(),
        ["permission"] = ((AclPermission)acl.PermissionType).ToString(),
        ["host"] = acl.Host,
    };
}
